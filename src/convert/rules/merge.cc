// Translates the `patchStrategicMerge` of a classic Kyverno rule, with its anchors, into CEL:
// JSONPatch operations and, where possible, an ApplyConfiguration. `Cases` (cases.h) lists what a
// value can be, such as null or missing, each with a CEL condition.

#include <algorithm>
#include <iterator>

#include "convert/language/patterns.h"
#include "convert/rules/configuration.h"
#include "convert/rules/patches.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "model/field_names.h"
#include "pattern/anchor.h"
#include "pattern/overlay.h"

namespace portcullis::convert {
namespace {

using doc::Value;
using patch::MergePlace;
using pattern::Anchor;
using pattern::ReadAnchor;

bool HasAnchor(const Value& patch, std::initializer_list<Anchor> anchors) {
  if (patch.is_list())
    return std::ranges::any_of(patch.as_list(),
                               [&](const Value& v) { return HasAnchor(v, anchors); });
  return patch.is_map() && std::ranges::any_of(patch.as_map(), [&](const doc::MapEntry& entry) {
           return std::ranges::count(anchors, ReadAnchor(entry.key.as_string()).anchor) != 0 ||
                  HasAnchor(entry.value, anchors);
         });
}

bool HasAnyAnchor(const Value& patch) {
  return HasAnchor(patch, {Anchor::kCondition, Anchor::kGlobal, Anchor::kAddIfMissing});
}

// Makes `name` a condition in the list items that contain anchors (see
// pattern::WithNameAsCondition).
Value WithNamesAsConditions(const Value& patch, base::Arena& arena) {
  if (!HasAnyAnchor(patch)) return patch;
  if (patch.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : patch.as_list()) {
      const Value inner = WithNamesAsConditions(item, arena);
      items.Add(HasAnyAnchor(item) ? pattern::WithNameAsCondition(inner, arena) : inner);
    }
    return items.Build(arena);
  }
  doc::MapBuilder members;
  for (const doc::MapEntry& entry : patch.as_map()) {
    // Leave the value of an anchored key unchanged, as it is a pattern or a value to add, unless it
    // contains `+( )`.
    const bool is_pattern = ReadAnchor(entry.key.as_string()).anchor != Anchor::kNone &&
                            !HasAnchor(entry.value, {Anchor::kAddIfMissing});
    members.Set(entry.key, is_pattern ? entry.value : WithNamesAsConditions(entry.value, arena));
  }
  return members.Build(arena);
}

// Returns true if the patch sets some field that is not under an anchor.
bool HasPlainPart(const Value& patch) {
  if (!HasAnyAnchor(patch)) return true;
  if (patch.is_list()) return std::ranges::any_of(patch.as_list(), HasPlainPart);
  return std::ranges::any_of(patch.as_map(), [](const doc::MapEntry& entry) {
    return ReadAnchor(entry.key.as_string()).anchor == Anchor::kNone && HasPlainPart(entry.value);
  });
}

// The place in the object to which a part of the merge patch applies.
struct Site {
  Cases value;  // the object's current value there, or null if it has none
  Expr path;
  MergePlace place;
  std::string type = "Object";  // the type name of this place in an ApplyConfiguration

  Expr is_present() const { return When(value, State::kValue); }
  bool EndsWith(std::string_view steps) const {
    return (Is(path, Op::kBinary, "+") ? path->args[1] : path)->text.ends_with(steps);
  }
};

// The translation of one part of a merge patch. Its steps take effect only if `applies` is true.
struct Resolved {
  Expr applies = Bool(true);
  Expr fails_globally = Bool(false);  // true if a global anchor cancels the whole patch
  PatchSteps steps;
  // The same change as an ApplyConfiguration, or null if it sets nothing.
  Expr configuration = nullptr;

  void Then(const Resolved& next) {
    fails_globally = Or(fails_globally, And(applies, next.fails_globally));
    applies = And(applies, next.applies);
    steps.insert(steps.end(), next.steps.begin(), next.steps.end());
  }
};

class MergeTranslator {
 public:
  MergeTranslator(const PatchTarget& target, const Scope& scope)
      : target_(target), scope_(scope), job_(scope.job()) {}

  Resolved Resolve(const Value& patch, const Site& site) {
    if (job_.refusal()) return {};
    const Type type = ShapeOf(site.value).type;
    if (patch.is_map() || patch.is_list()) {
      if (type != Type::kAny && type != (patch.is_map() ? Type::kMap : Type::kList))
        job_.Decline("the patch does not fit the type of a field", "correct the patch");
      return patch.is_map() ? ResolveMap(patch, site) : ResolveList(patch, site);
    }
    return Scalar(patch, site);
  }

  const Exprs& errors() const { return errors_; }
  Moved moved() const { return moved_; }
  Moved moved_others() const { return moved_others_; }
  bool adds_in_list() const { return adds_in_list_; }
  bool is_configuration() const { return is_configuration_; }

 private:
  // Records whether an ApplyConfiguration can express the part that was just translated.
  void Configurable(bool can) { is_configuration_ = is_configuration_ && can; }

  // Records whether an ApplyConfiguration can set this field. Inside a `foreach`, it can only set
  // fields of the element itself.
  void Sets(const Site& site, const Cases& value) {
    Configurable(FitsField(ShapeOf(site.value), value) &&
                 (items_ != 0 || target_.elements.empty()));
  }

  Resolved Scalar(const Value& patch, const Site& site) {
    const Job::Quote quote(job_, patch.is_string() ? patch.as_string() : "");
    const Shape old = ShapeOf(site.value);
    if (patch.is_string() && patch.as_string().starts_with("${") &&
        (old.type == Type::kInt || old.type == Type::kBool || old.type == Type::kList))
      job_.Decline(
          "a Flux variable would become a string, which the field cannot hold",
          "write the value in its place, and put the variable into the new policy by hand");
    const Cases current = Each(site.value, [](const Case& one) {
      return one.state == State::kValue ? Always(one.value, one.shape) : Always(State::kMissing);
    });
    const Cases filled = scope_.Fill(patch, &current);
    if (patch.is_string() && patch.as_string().contains('@'))
      errors_.push_back(WhenUnusable(filled));
    const Cases value = Then(filled, [&](const Case& one) {
      if (one.state != State::kValue) return Always(State::kNull);
      const bool may_merge = one.is(Type::kMap) || (one.is(Type::kAny) && !one.shape.is_scalar);
      if ((may_merge && (old.type == Type::kMap || (old.type == Type::kAny && !old.is_scalar))) ||
          (old.type == Type::kList && site.place.list != MergePlace::List::kReplace))
        job_.Decline(
            "a variable in the patch could hold a map or list to merge",
            "name each key in the patch, or pass the CRD with --crd if the field is a scalar");
      // A value that replaces an existing string is converted to a string.
      if (one.is(Type::kString) || (old.type != Type::kString && !old.is_quantity))
        return Always(one.value, one.shape);
      return one.is(Type::kAny)
                 ? Spliced({one})
                 : Choose(site.is_present(), Spliced({one}), Always(one.value, one.shape));
    });
    Sets(site, value);
    return {.steps = {{If(When(value, State::kNull),
                          OnlyIf(site.is_present(), Operation("remove", site.path)),
                          Operation("add", site.path, ValueOf(value)))}},
            .configuration = ValueOf(value)};
  }

  // Returns CEL that is true if `patch` is a variable whose value is null. A merge leaves out such
  // a member.
  Expr IsNull(const Value& patch) const {
    return patch.is_string() ? When(scope_.Fill(patch), State::kNull) : Bool(false);
  }

  // Returns CEL that is true if a list item's merge key is null. A merge leaves out such an item.
  Expr HasNullKey(const Value& item, const MergePlace& list) const {
    if (list.list != MergePlace::List::kByKeys) return Bool(false);
    return IsNull(doc::FieldAt(item, list.keys[0]));
  }

  // Returns the value that the patch creates if the object has none at this place, or null if it
  // creates nothing. A list without merge keys is copied and not merged, so inside one
  // (`is_copied`) null variables are kept.
  Expr CreatedValue(const Value& patch, const MergePlace& place, bool is_copied = false) {
    if (patch.is_null()) return nullptr;
    if (!patch.is_map() && !patch.is_list())
      return ValueOf(scope_.Fill(patch), is_copied && !IsFalse(IsNull(patch)) ? Null() : nullptr);
    Expr made =
        patch.is_map() ? CreatedMap(patch, place, is_copied) : CreatedList(patch, place, is_copied);
    return made->args.empty() && HasAnyAnchor(patch) ? nullptr : made;
  }

  Expr CreatedList(const Value& patch, const MergePlace& place, bool is_copied) {
    is_copied = is_copied || place.list != MergePlace::List::kByKeys;
    Expr items = List({});
    for (const Value& item : patch.as_list()) {
      const Expr value = HasAnyAnchor(item) ? nullptr : CreatedValue(item, place.Item(), is_copied);
      if (value == nullptr) continue;
      items = Plus(items, OnlyIf(Or(Bool(is_copied), Not(HasNullKey(item, place))), List({value})));
    }
    return items;
  }

  Expr CreatedMap(const Value& patch, const MergePlace& place, bool is_copied) {
    Exprs parts;
    for (const doc::MapEntry& entry : patch.as_map()) {
      const pattern::AnchoredKey key = KeyOf(entry);
      if (key.anchor == Anchor::kCondition || key.anchor == Anchor::kGlobal) continue;
      Expr value = CreatedValue(entry.value, place.Member(key.key), is_copied);
      if (value == nullptr) continue;
      if (const Expr is_null = IsNull(entry.value); !is_copied && !IsFalse(is_null))
        value = OptionalField(Not(is_null), Call("dyn", {value}));
      parts.insert(parts.end(), {ValueOf(scope_.FillText(key.key)), value});
    }
    return Map(std::move(parts));
  }

  // Returns true if the patch creates a value when the object has none at this place.
  bool Creates(const Value& patch) const {
    if (patch.is_null()) return false;
    if (!HasAnyAnchor(patch)) return true;
    if (patch.is_list()) return !std::ranges::all_of(patch.as_list(), HasAnyAnchor);
    return std::ranges::any_of(patch.as_map(), [&](const doc::MapEntry& entry) {
      const Anchor anchor = ReadAnchor(entry.key.as_string()).anchor;
      return anchor != Anchor::kCondition && anchor != Anchor::kGlobal &&
             (entry.value.is_null() || Creates(entry.value));
    });
  }

  // Splits a key of the patch into its anchor and name. An anchor that has no meaning in a patch
  // stays part of the name.
  pattern::AnchoredKey KeyOf(const doc::MapEntry& entry) const {
    const std::string_view raw = entry.key.as_string();
    if (raw == "$patch")
      job_.Decline("the directive $patch is not converted", "use patchesJson6902 instead");
    const pattern::AnchoredKey key = ReadAnchor(raw);
    const bool counts = key.anchor == Anchor::kCondition || key.anchor == Anchor::kGlobal ||
                        key.anchor == Anchor::kAddIfMissing;
    return counts ? key : pattern::AnchoredKey{Anchor::kNone, raw};
  }

  Site MemberOf(const Site& site, std::string_view name) const {
    const Expr key = ValueOf(scope_.FillText(name));
    return {OrNull(Then(site.value, [&](const Case& one) { return Member(one, key); })),
            Below(site.path, key), site.place.Member(name), site.type + "." + std::string(name)};
  }

  // Returns CEL that is true if the value at `site` meets `wanted`, the pattern of a conditional or
  // global anchor.
  Expr Holds(const Value& wanted, const Site& site) const {
    if (HasAnchor(wanted, {Anchor::kAddIfMissing})) return site.is_present();
    if (wanted.is_null()) return Bool(false);
    const Value pattern =
        wanted.is_bool() ? Value::String(wanted.as_bool() ? "true" : "false") : wanted;
    return And(site.is_present(), TranslatePattern(pattern, site.value, scope_).Passes());
  }

  bool DependsOnElement(const Expr& e) const {
    return std::ranges::any_of(target_.elements, [&](const Element& element) {
      return Count(e, element.item.value) + Count(e, element.index) != 0;
    });
  }

  Resolved ResolveEntry(const doc::MapEntry& entry, const Site& map) {
    const pattern::AnchoredKey key = KeyOf(entry);
    const Site member = MemberOf(map, key.key);
    Resolved out;
    if (key.anchor != Anchor::kAddIfMissing) {
      out = Resolve(entry.value, member);
    } else if (HasAnchor(entry.value, {Anchor::kCondition, Anchor::kGlobal})) {
      job_.Decline("conditions below +( ) are not converted");
    } else if (const Expr value = CreatedValue(entry.value, member.place)) {
      const Expr adds = Not(Or(member.is_present(), IsNull(entry.value)));
      out.steps = {
          {.operations = OnlyIf(adds, Operation("add", member.path, value)), .keeps_first = true}};
      Sets(member, scope_.Fill(entry.value));
      out.configuration = If(member.is_present(), ValueOf(member.value), value);
    }
    if (DependsOnElement(ValueOf(scope_.FillText(key.key)))) {
      for (PatchStep& step : out.steps) step.depends_on_order = false;
    }
    return out;
  }

  // Translates a map of the patch. If the map is a list item, `identity` is the key that identified
  // it, which is neither written nor tested again.
  Resolved ResolveMap(const Value& patch, const Site& site, std::string_view identity = {}) {
    Resolved out;
    for (const Anchor anchor : {Anchor::kGlobal, Anchor::kCondition}) {
      for (const doc::MapEntry& entry : patch.as_map()) {
        const pattern::AnchoredKey key = KeyOf(entry);
        if (key.anchor != anchor || key.key == identity) continue;
        const Expr holds = Holds(entry.value, MemberOf(site, key.key));
        out.Then({holds, anchor == Anchor::kGlobal ? Not(holds) : Bool(false), {}});
      }
    }
    const bool only_removes = std::ranges::all_of(
        patch.as_map(), [](const doc::MapEntry& entry) { return entry.value.is_null(); });
    // Removing from a missing map leaves an empty one, except for the object's annotations.
    if (Creates(patch) && !(only_removes && Is(site.path, Op::kString, "/metadata/annotations")))
      out.steps.push_back({OnlyIf(Not(site.is_present()), Operation("add", site.path, Map({})))});
    Exprs fields;
    for (const doc::MapEntry& entry : patch.as_map()) {
      const pattern::AnchoredKey key = KeyOf(entry);
      const bool only_asks = (key.anchor == Anchor::kCondition || key.anchor == Anchor::kGlobal) &&
                             !HasAnchor(entry.value, {Anchor::kAddIfMissing});
      if (only_asks || key.key == identity) continue;
      const Resolved member = ResolveEntry(entry, site);
      out.Then(member);
      if (member.configuration != nullptr)
        fields.insert(fields.end(), {ValueOf(scope_.FillText(key.key)), member.configuration});
    }
    if (!fields.empty())
      out.configuration = ConfigurationOf(ShapeOf(site.value), site.type, fields);
    Configurable(fields.empty() ? !Creates(patch) : out.configuration != nullptr);
    return out;
  }

  // Sets the ApplyConfiguration of a container list in `out`. It applies the change `one` to each
  // container for which `is_changed` is true.
  void ConfigureItems(const Element& each, const Expr& is_changed, const Resolved& one,
                      const Site& list, Resolved& out) {
    if (one.configuration == nullptr) return;
    Exprs fields = one.configuration->args;
    Configurable(out.configuration == nullptr &&
                 (list.EndsWith("/spec/containers") || list.EndsWith("/spec/initContainers")));
    const Expr& item = each.item.value;
    const Expr name = Select(item, "name", false, Type::kString);
    fields.insert(fields.begin(), {Text("name"), name});
    const Expr changed = Loop("filter", each.list, item, is_changed);
    out.configuration =
        OptionalField(list.is_present(), Loop("map", changed, item, Struct(list.type, fields)));
  }

  Resolved ResolveInItem(const Value& patch, const Site& site, std::string_view identity = {}) {
    ++items_;
    Resolved out = ResolveMap(patch, site, identity);
    --items_;
    return out;
  }

  // Returns the element of an enclosing `foreach` over `list` if the patch's `item` is named after
  // that element, and otherwise null.
  const Element* ElementNamed(const Value& item, const Expr& list) const {
    const Value* name = item.Find("name") != nullptr ? item.Find("name") : item.Find("(name)");
    if (name == nullptr || !HasVariables(*name)) return nullptr;
    const Expr wanted = ValueOf(scope_.Fill(*name));
    for (const Element& element : target_.elements) {
      if (Same(element.list, list) && Same(wanted, Select(element.item.value, "name")))
        return &element;
    }
    return nullptr;
  }

  static Site SiteOf(const Element& element, const Site& list) {
    return {{element.item}, Below(list.path, element.index), list.place.Item(), list.type};
  }

  // Returns CEL that is true if `other`, an item of the object, has the same merge keys as the
  // patch's `item`.
  Expr HasKeys(const Value& item, const Case& other, std::span<const std::string_view> keys) const {
    Exprs tests;
    for (const std::string_view key : keys) {
      if (item.Find(key) == nullptr) continue;
      const Expr wanted = ValueOf(scope_.Fill(doc::FieldAt(item, key)));
      tests.push_back(Not(IsNull(doc::FieldAt(item, key))));
      tests.push_back(Where(OrNull(Member({other}, key)), [&](const Case& one) {
        if (one.state == State::kValue) return Equal(one.value, wanted);
        if (key != keys[0]) return Bool(true);
        // The API server drops an empty name, and a second run must still find the added item.
        return key == "name" ? Equal(wanted, Text("")) : Bool(false);
      }));
    }
    return And(tests);
  }

  // Records whether Kyverno's merge would reorder containers or `env` entries. `if_all` is recorded
  // if `item` changes every container to which it is applied.
  void NoteMove(const Value& item, const Site& list, const Case& container, const Expr& changes,
                Moved if_all) {
    const bool is_init = list.EndsWith("/spec/initContainers");
    if (!is_init && !list.EndsWith("/spec/containers") && !list.EndsWith("/env")) return;
    const auto is_set = [&](std::string_view field) {
      return Not(Equal(Select(container.value, field), Text("")));
    };
    const bool changes_all =
        HasPlainPart(item) && IsTrue(Simplify(changes, And(is_set("name"), is_set("image"))));
    Moved& moved = is_init ? moved_ : moved_others_;
    moved = std::max(moved, changes_all ? if_all : Moved::kSome);
  }

  // Translates merging one list item of the patch into the object's items. Returns CEL that is true
  // if the item must be added as a new one.
  Expr ResolveItem(const Value& item, const Site& site, const Case& list, bool is_ordered,
                   Resolved& out) {
    static constexpr std::string_view kName[] = {"name"};
    const std::span<const std::string_view> keys =
        site.place.keys.empty() ? kName : site.place.keys;
    const bool is_named = item.Find(keys[0]) != nullptr;
    const bool guards = HasAnchor(item, {Anchor::kGlobal});
    if (const Element* own = guards ? nullptr : ElementNamed(item, list.value)) {
      const Resolved one = ResolveInItem(item, SiteOf(*own, site), "name");
      NoteMove(item, site, own->item, one.applies, Moved::kElement);
      ConfigureItems(*own, And(own->applies, one.applies), one, site, out);
      for (const PatchStep& step : one.steps)
        out.steps.push_back(
            {.operations = OnlyIf(one.applies, step.operations), .depends_on_order = false});
      return Bool(false);
    }
    const Element each{list.value, ItemOf(list), NewLocal("i", Type::kInt)};
    const Expr is_meant = is_named ? HasKeys(item, each.item, keys) : Bool(true);
    Resolved one = ResolveInItem(item, SiteOf(each, site), is_named ? keys[0] : "");
    // Simplify with the fact that every container has a name.
    if (site.EndsWith("ontainers"))
      one.applies = Simplify(one.applies, Not(Equal(Select(each.item.value, "name"), Text(""))));
    const bool was_configuration = is_configuration_;
    const auto some = [&](const Expr& test) {
      return Loop("exists", list.value, each.item.value, And(is_meant, test));
    };
    const Resolved alone =
        ResolveInItem(item, {Always(State::kNull), site.path, site.place.Item()});
    is_configuration_ = was_configuration;
    const Expr is_new = Not(some(Bool(true)));
    const bool is_decisive = IsTrue(alone.fails_globally) &&
                             Same(Simplify(one.fails_globally), Simplify(Not(one.applies)));
    const Expr fails = is_decisive ? Not(some(one.applies))
                                   : If(is_new, alone.fails_globally,
                                        And(some(one.fails_globally), Not(some(one.applies))));
    out.Then({Not(fails), fails, {}});
    if (guards) return Bool(false);
    Configurable(!is_named && target_.elements.empty());
    ConfigureItems(each, one.applies, one, site, out);
    Expr operations = List({});
    for (const PatchStep& step : one.steps) operations = Plus(operations, step.operations);
    Expr is_changed = And(is_meant, one.applies);
    // An environment variable may be listed twice, and a merge changes only the first.
    if (is_named && site.EndsWith("/env") && !site.place.keys.empty()) {
      const Expr other = NewLocal("e");
      const Expr names = Loop("map", list.value, other, Select(other, "name"));
      const Expr first =
          Method(names, "indexOf", {ValueOf(scope_.Fill(doc::FieldAt(item, "name")))}, Type::kInt);
      is_changed = And({Not(HasNullKey(item, site.place)), Equal(each.index, first), one.applies});
    }
    if (!is_ordered && (!one.steps.empty() || is_named))
      NoteMove(item, site, each.item, is_changed, Moved::kNoneOrAll);
    if (items_ == 0 && DependsOnElement(operations) && !DependsOnElement(is_changed))
      job_.Decline("several elements of the loop change one item of a list");
    out.steps.push_back(
        {.operations = ForEach(each, OnlyIf(is_changed, operations)), .depends_on_order = false});
    return HasAnyAnchor(item) ? Bool(false) : And(Not(HasNullKey(item, site.place)), is_new);
  }

  // Returns operations that move the object's items that are listed in `named` to the front, in
  // that order.
  Expr MoveOperations(std::span<const Value> named, const Site& site, const Case& list) {
    if (Same(list.value, List({}))) return List({});
    // The current index of each item in `named`, or a negative number if it is new.
    Exprs positions;
    for (const Value& item : named) {
      const Case other = ItemOf(list);
      const Expr is_meant =
          Loop("map", list.value, other.value, HasKeys(item, other, site.place.keys));
      positions.push_back(Method(is_meant, "indexOf", {Bool(true)}, Type::kInt));
    }
    if (items_ == 0 && DependsOnElement(List(positions)))
      job_.Decline("each element of the loop states an order for one list");
    const auto move = [&](const Expr& from, const Expr& to) {
      return Struct("JSONPatch", {Text("op"), Text("move"), Text("from"), Below(site.path, from),
                                  Text("path"), Below(site.path, to)});
    };
    if (positions.size() == 1)
      return OnlyIf(Binary(">", positions[0], Int(0)), List({move(positions[0], Int(0))}));
    const Expr i = NewLocal("i", Type::kInt);
    const Expr found = Method(Loop("filter", List(positions), i, Binary(">=", i, Int(0))),
                              "distinct", {}, Type::kList);
    // An item's index has grown by one for each item that an earlier operation moved from behind it
    // to the front.
    const Expr order = NewLocal("order", Type::kList);
    const Expr from = NewLocal("at", Type::kInt);
    const Expr to = NewLocal("to", Type::kInt);
    const Expr other = NewLocal("other", Type::kInt);
    const Expr has_passed = And(Binary(">", other, from),
                                Binary("<", Method(order, "indexOf", {other}, Type::kInt), to));
    const Expr moves =
        Loop("map", order, from,
             move(Plus(from, Size(Loop("filter", order, other, has_passed))), to), to);
    return Index(Loop("map", List({found}), order, moves), Int(0), Type::kList);
  }

  Resolved ResolveList(const Value& patch, const Site& site) {
    const Case list{Bool(true), State::kValue, ValueOf(site.value, List({})),
                    Shape::OfList(ShapeOf(site.value).Item())};
    const bool is_keyed = site.place.list == MergePlace::List::kByKeys;
    Configurable(patch.size() != 0);
    if (!is_keyed && !HasAnyAnchor(patch)) {
      Configurable(false);
      Expr items = CreatedValue(patch, site.place);
      if (site.place.list == MergePlace::List::kUnion) {
        const Expr x = NewLocal("x");
        items = Plus(items, Loop("filter", list.value, x, Not(In(x, items))));
      }
      return {.steps = {{Operation("add", site.path, items)}}};
    }
    Resolved out;
    std::vector<Value> named;
    std::ranges::remove_copy_if(patch.as_list(), std::back_inserter(named), HasAnyAnchor);
    const bool is_ordered = is_keyed && patch::StatesOrder(site.place, named);
    PatchSteps insertions;
    std::int64_t position = 0;
    for (const Value& item : patch.as_list()) {
      if (HasAnchor(item, {Anchor::kAddIfMissing})) adds_in_list_ = true;
      const bool is_plain = !HasAnyAnchor(item);
      if (!item.is_map() ||
          (is_plain && (!is_keyed || doc::Member(item, site.place.keys[0]) == nullptr))) {
        job_.Decline("an item of the patch has neither an anchor nor the key of its list");
        return {};
      }
      const Expr is_new = Simplify(ResolveItem(item, site, list, is_ordered && is_plain, out));
      if (!is_plain) continue;
      if (named.size() > 1 && !IsFalse(HasNullKey(item, site.place))) {
        const Job::Quote quote(job_, item.StringAt(site.place.keys[0]));
        job_.Decline("the key of one of several list items could be null",
                     "end the variable with a constant default");
      }
      const Expr path = Below(site.path, Int(position++));
      if (!IsFalse(is_new))
        insertions.push_back(
            {OnlyIf(is_new, Operation("add", path, CreatedValue(item, site.place.Item())))});
    }
    if (is_ordered)
      out.steps.push_back(
          {OnlyIf(Not(target_.has_fixed_positions), MoveOperations(named, site, list))});
    if (!insertions.empty() || patch.size() == 0)
      out.steps.push_back({OnlyIf(Not(site.is_present()), Operation("add", site.path, List({})))});
    out.steps.insert(out.steps.end(), insertions.begin(), insertions.end());
    return out;
  }

  const PatchTarget& target_;
  const Scope& scope_;
  Job& job_;
  Exprs errors_;
  Moved moved_ = Moved::kNoneOrAll;
  Moved moved_others_ = Moved::kNoneOrAll;
  bool adds_in_list_ = false;
  bool is_configuration_ = true;
  int items_ = 0;  // the number of list items that enclose the current place
};

}  // namespace

Patch TranslateMerge(const Value& written, const PatchTarget& target, const Scope& scope) {
  const Job::Place place(scope.job(), std::string(model::field::kMerge));
  if (!written.is_map()) scope.job().Decline("the patch is computed");
  const Value patch =
      WithNamesAsConditions(WithoutReferences(written, scope.job()), scope.job().arena());
  MergeTranslator translator(target, scope);
  Resolved resolved = translator.Resolve(patch, {target.object, target.path, target.place});
  Patch out{{},
            Or(WhenUnfilled(patch, scope), Or(translator.errors())),
            translator.moved(),
            translator.moved_others(),
            translator.adds_in_list(),
            /*merges=*/true};
  if (translator.is_configuration()) out.configuration = resolved.configuration;
  out.applies = resolved.applies;
  for (PatchStep& step : resolved.steps) {
    step.operations = OnlyIf(Simplify(resolved.applies), step.operations);
    out.steps.push_back(std::move(step));
  }
  return out;
}

}  // namespace portcullis::convert
