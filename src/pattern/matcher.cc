#include "pattern/matcher.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "base/hash.h"
#include "base/shorten.h"
#include "base/temporary_memory.h"
#include "base/work_meter.h"
#include "doc/go_text.h"
#include "doc/path.h"
#include "patch/merge_parts.h"
#include "pattern/operators.h"
#include "pattern/tree.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

// A step from the root of the resource. The way to the value in hand is a chain of them on the
// stack; only what does not fit copies it.
struct Step {
  std::string_view key;
  std::int64_t index = -1;
};
struct Way {
  const Way* above = nullptr;
  Step step;
  std::size_t length = 0;
};

// Why a value does not fit. Texts are made at the end, of the one fault that is told.
struct Fault {
  enum class Kind : std::uint8_t {
    kValue,
    kNoMap,
    kNoList,
    kNotFound,
    kEmptyPattern,
    kTooShort,
    kTooDeep,
    kNegation,
    kExistence,
    kExistenceResource,
    kExistencePattern,
    kExistenceItem,
    // From here on: the pattern is not about this value.
    kConditionMissing,
    kCondition,
    kGlobal,
    kAllSkipped,
  };
  Kind kind = Kind::kValue;
  std::span<const Step> way;
  Value found;
  Value expected;
  const Fault* cause = nullptr;  // of kAllSkipped the first of several
  Fault* next = nullptr;         // its neighbour in such a list

  bool skips() const { return kind >= Kind::kConditionMissing; }
};

// The faults that skipped a part of a list or map, in order.
struct Skips {
  Fault* first = nullptr;
  Fault* last = nullptr;

  bool empty() const { return first == nullptr; }
  void Add(Fault* fault) {
    if (fault == last) return;  // the one that stands for all while nothing is told
    (last == nullptr ? first : last->next) = fault;
    last = fault;
  }
};

class MatchRun {
 public:
  MatchRun(base::Arena& arena, std::uint32_t anchors, std::span<const Value> exempt)
      : arena_(arena), anchors_(anchors), exempt_(exempt) {
    if (anchors == 0) return;
    seen_ = arena.AllocateArray<Presence>(anchors);
    std::fill_n(seen_, anchors, Presence::kUnseen);
  }

  // Null: it fits.
  Fault* Match(const Node& node, const Value& found, const Way* way) {
    if (!base::CountWork(1 + node.anchored.size() + node.plain.size())) return &quiet_failure_;
    switch (node.kind) {
      case Node::Kind::kMap:
        return MatchMap(node, found, way);
      case Node::Kind::kScalar:
        return MatchScalars(node.scalar, found, way);
      case Node::Kind::kTooDeep:
        return NewFault(Fault::Kind::kTooDeep, way, found, node.pattern);
      default:
        return MatchList(node, found, way);
    }
  }

  // Is there a key with an anchor that no map had which was looked at?
  bool misses_anchor() const {
    return std::find(seen_, seen_ + anchors_, Presence::kAbsent) != seen_ + anchors_;
  }

  bool has_excused() const { return has_excused_; }
  // From now on the pattern is a condition, of which only the verdict counts.
  void OnlySelect() {
    quiet_ = true;
    purpose_ = Purpose::kSelects;
  }

 private:
  enum class Presence : std::uint8_t { kUnseen, kAbsent, kPresent };

  // Null inside an exempt item, unless it skips. So the item's remaining anchors are still asked.
  Fault* NewFault(Fault::Kind kind, const Way* way, const Value& found, const Value& expected,
                  const Fault* cause = nullptr) {
    if (is_in_exempt_item_ && kind < Fault::Kind::kConditionMissing) {
      has_excused_ = true;
      return nullptr;
    }
    if (quiet_ && kind == Fault::Kind::kAllSkipped) return &quiet_all_skipped_;
    if (quiet_) return kind >= Fault::Kind::kConditionMissing ? &quiet_skip_ : &quiet_failure_;
    std::size_t length = way == nullptr ? 0 : way->length;
    Step* steps = arena_.AllocateArray<Step>(length);
    const std::span<const Step> copied(steps, length);
    for (; way != nullptr; way = way->above) steps[--length] = way->step;
    return arena_.New<Fault>(kind, copied, found, expected, cause, nullptr);
  }

  static Way Below(const Way* way, const Step& step) {
    return {way, step, way == nullptr ? 1 : way->length + 1};
  }

  Fault* MatchScalars(const ScalarPattern& scalar, const Value& found, const Way* way) {
    const bool fits = found.is_list()
                          ? std::all_of(found.as_list().begin(), found.as_list().end(),
                                        [&](const Value& item) { return scalar.Fits(item); })
                          : scalar.Fits(found);
    return fits ? nullptr : NewFault(Fault::Kind::kValue, way, found, scalar.value);
  }

  Fault* MatchList(const Node& node, const Value& found, const Way* way) {
    if (!found.is_list()) return NewFault(Fault::Kind::kNoList, way, found, node.pattern);
    switch (node.kind) {
      case Node::Kind::kEmptyList:
        return NewFault(Fault::Kind::kEmptyPattern, way, found, node.pattern);
      case Node::Kind::kListOfScalars:
        return MatchScalars(node.items[0]->scalar, found, way);
      case Node::Kind::kListOfLists:
        return MatchInOrder(node, found, way);
      default:
        return MatchItems(node, found, way);
    }
  }

  Fault* MatchInOrder(const Node& node, const Value& found, const Way* way) {
    if (found.size() < node.items.size()) {
      return NewFault(Fault::Kind::kTooShort, way, found, node.pattern);
    }
    for (std::size_t i = 0; i < node.items.size(); ++i) {
      const Way below = Below(way, {{}, static_cast<std::int64_t>(i)});
      Fault* fault = Match(*node.items[i], found.as_list()[i], &below);
      if (fault != nullptr) return fault;
    }
    return nullptr;
  }

  // Items that the pattern is not about do not count, unless that is all of them.
  Fault* MatchItems(const Node& node, const Value& found, const Way* way) {
    // The faults that fill this much memory are more than a message can show.
    constexpr std::size_t kKeptBytes = std::size_t{1} << 20;
    const std::size_t first_byte = arena_.bytes_used();
    Skips skips;
    bool applied = false;
    std::int64_t index = 0;
    for (const Value& item : found.as_list()) {
      std::optional<base::Arena::Mark> mark;
      if (arena_.bytes_used() - first_byte > kKeptBytes) mark = arena_.mark();
      const Way below = Below(way, {{}, index++});
      const bool was_in_exempt_item = is_in_exempt_item_;
      is_in_exempt_item_ = was_in_exempt_item || IsExempt(item);
      Fault* fault = Match(*node.items[0], item, &below);
      is_in_exempt_item_ = was_in_exempt_item;
      if (fault != nullptr && !fault->skips()) return fault;
      applied = applied || fault == nullptr;
      if (mark) {
        base::FreeSince(*mark, arena_);
      } else if (fault != nullptr) {
        skips.Add(fault);
      }
    }
    if (applied || skips.empty()) return nullptr;
    return NewFault(Fault::Kind::kAllSkipped, way, found, node.pattern, skips.first);
  }

  bool IsExempt(const Value& item) const {
    if (exempt_.empty()) return false;
    base::CountWork(exempt_.size());
    return std::ranges::any_of(exempt_,
                               [&](const Value& one) { return one.bits() == item.bits(); });
  }

  Fault* MatchMap(const Node& node, const Value& found, const Way* way) {
    if (!found.is_map()) return NewFault(Fault::Kind::kNoMap, way, found, node.pattern);
    if (node.has_wildcards) return MatchLabels(node, found, way);
    return MatchEntries(node, node.anchored, node.plain, found, way);
  }

  Fault* MatchEntries(const Node& node, std::span<const Entry> anchored,
                      std::span<const Entry> plain, const Value& found, const Way* way) {
    for (const Entry& entry : anchored) NotePresence(entry, found);
    Skips skips;
    bool applied = false;
    bool own = false;  // a condition of this very map, or a global anchor, skips it
    for (const Entry& entry : anchored) {
      Fault* fault = MatchAnchored(entry, found, way);
      if (fault == nullptr) {
        applied = true;
      } else if (fault->skips()) {
        skips.Add(fault);
        own = own || fault->kind != Fault::Kind::kAllSkipped;
      } else if (!own) {
        return fault;
      }
    }
    if (!skips.empty() && (own || !applied)) {
      return NewFault(Fault::Kind::kAllSkipped, way, found, node.pattern, skips.first);
    }
    for (const Entry& entry : plain) {
      if (Fault* fault = MatchPlain(entry, found, way)) return fault;
    }
    return nullptr;
  }

  void NotePresence(const Entry& entry, const Value& found) {
    if (entry.track == Entry::kUntracked || seen_[entry.track] == Presence::kPresent) return;
    const bool present = found.FindHashed(entry.key, entry.hash) != nullptr;
    seen_[entry.track] = present ? Presence::kPresent : Presence::kAbsent;
  }

  Fault* MatchAnchored(const Entry& entry, const Value& found, const Way* way) {
    const Way below = Below(way, {entry.key, -1});
    const Value* member = found.FindHashed(entry.key, entry.hash);
    if (member == nullptr) {
      if (entry.anchor != Anchor::kCondition) return nullptr;
      return NewFault(Fault::Kind::kConditionMissing, &below, Value(), entry.node->pattern);
    }
    switch (entry.anchor) {
      case Anchor::kNegation:
        return NewFault(Fault::Kind::kNegation, &below, *member, Value());
      case Anchor::kExistence:
        return MatchExistence(entry, *member, &below);
      case Anchor::kEquality:
        if (entry.is_optional_list && purpose_ == Purpose::kChecks)
          return MatchOptionalList(*entry.node, *member, &below);
        return Match(*entry.node, *member, &below);
      default:
        return MatchCondition(Fault::Kind::kCondition, *entry.node, *member, &below);
    }
  }

  // A list whose items are all skipped counts as absent. The keys that its items lack are then
  // forgotten too, or they would turn a failure elsewhere into an error.
  Fault* MatchOptionalList(const Node& node, const Value& found, const Way* way) {
    const absl::InlinedVector<Presence, 16> seen_before(seen_, seen_ + anchors_);
    Fault* fault = Match(node, found, way);
    if (fault == nullptr || !fault->skips()) return fault;
    std::ranges::copy(seen_before, seen_);
    return nullptr;
  }

  // A condition sees exempt items as they are.
  Fault* MatchCondition(Fault::Kind kind, const Node& node, const Value& found, const Way* way) {
    const std::span<const Value> exempt = std::exchange(exempt_, {});
    const bool was_in_exempt_item = std::exchange(is_in_exempt_item_, false);
    const Purpose outer = std::exchange(purpose_, Purpose::kSelects);
    const Fault* fault = Match(node, found, way);
    purpose_ = outer;
    exempt_ = exempt;
    is_in_exempt_item_ = was_in_exempt_item;
    return fault == nullptr ? nullptr : NewFault(kind, way, Value(), Value(), fault);
  }

  Fault* MatchPlain(const Entry& entry, const Value& found, const Way* way) {
    const Value* member = found.FindHashed(entry.key, entry.hash);
    const Way below = Below(way, {entry.key, -1});
    if (entry.anchor == Anchor::kGlobal) {
      if (member == nullptr) return nullptr;
      return MatchCondition(Fault::Kind::kGlobal, *entry.node, *member, &below);
    }
    if (entry.must_exist) {
      if (member != nullptr && !member->is_null()) return nullptr;
      return NewFault(Fault::Kind::kNotFound, &below, Value(), entry.node->pattern);
    }
    return Match(*entry.node, member == nullptr ? Value() : *member, &below);
  }

  // For each pattern one item of the resource must fit.
  Fault* MatchExistence(const Entry& entry, const Value& found, const Way* way) {
    const Node& node = *entry.node;
    const Value& pattern = node.pattern;
    if (!found.is_list()) {
      return NewFault(Fault::Kind::kExistenceResource, way, found, pattern);
    }
    if (!pattern.is_list()) return NewFault(Fault::Kind::kExistencePattern, way, found, pattern);
    for (const Node* wanted : node.items) {
      if (wanted->kind != Node::Kind::kMap) {
        return NewFault(Fault::Kind::kExistenceItem, way, found, pattern);
      }
      const bool was_quiet = quiet_;
      quiet_ = true;
      const Purpose outer = std::exchange(purpose_, entry.PurposeInside(purpose_));
      std::int64_t index = 0;
      const bool exists =
          std::any_of(found.as_list().begin(), found.as_list().end(), [&](const Value& item) {
            const Way below = Below(way, {{}, index++});
            return Match(*wanted, item, &below) == nullptr;
          });
      quiet_ = was_quiet;
      purpose_ = outer;
      if (!exists) return NewFault(Fault::Kind::kExistence, way, found, wanted->pattern);
    }
    return nullptr;
  }

  // Returns the label that decides for a key with wildcards, or null if the key matches none. A
  // check must hold for all labels, so one that does not fit decides. In a condition, the first in
  // the alphabet decides, which is the order in which an API server sends them.
  const doc::MapEntry* DecidingLabel(const Entry& entry, const Value& labels) const {
    const bool checks_all = entry.ChecksAllMatches(purpose_);
    const doc::MapEntry* first = nullptr;
    for (const doc::MapEntry& label : labels.as_map()) {
      if (!MatchWildcard(entry.key, label.key.as_string())) continue;
      if (checks_all && !entry.node->scalar.Fits(label.value)) return &label;
      if (first == nullptr || label.key.as_string() < first->key.as_string()) first = &label;
    }
    return first;
  }

  // Matches a map of labels or annotations in which some keys have wildcards.
  Fault* MatchLabels(const Node& node, const Value& found, const Way* way) {
    const std::size_t count = node.anchored.size() + node.plain.size();
    Entry* entries = arena_.AllocateArray<Entry>(count);
    std::copy(node.anchored.begin(), node.anchored.end(), entries);
    std::copy(node.plain.begin(), node.plain.end(), entries + node.anchored.size());
    for (Entry& entry : std::span(entries, count)) {
      if (!entry.wildcard) continue;
      if (!base::CountWork(1)) return &quiet_failure_;
      if (const doc::MapEntry* label = DecidingLabel(entry, found)) {
        entry.key = label->key.as_string();
        entry.hash = base::HashBytes(entry.key);
      }
    }
    const std::size_t first = Arrange({entries, count});
    return MatchEntries(node, {entries, first}, {entries + first, count - first}, found, way);
  }

  base::Arena& arena_;
  std::uint32_t anchors_;
  std::span<const Value> exempt_;
  bool is_in_exempt_item_ = false;
  bool has_excused_ = false;
  Purpose purpose_ = Purpose::kChecks;
  Presence* seen_ = nullptr;
  // While only the verdict counts, these stand for every fault.
  bool quiet_ = false;
  Fault quiet_failure_;
  Fault quiet_all_skipped_{Fault::Kind::kAllSkipped, {}, {}, {}, nullptr, nullptr};
  Fault quiet_skip_{Fault::Kind::kConditionMissing, {}, {}, {}, nullptr, nullptr};
};

// ---- texts ----------------------------------------------------------------------------------

std::string PathText(std::span<const Step> way) {
  std::string out = "/";
  for (const Step& step : way) {
    out += step.index < 0 ? std::string(step.key) : std::to_string(step.index);
    out += '/';
  }
  return out;
}

std::string TypeText(const Value& value) {
  return value.is_null() ? "<nil>" : patch::GoTypeName(value);
}

// Kyverno names the map in which a key is missing, not the key.
std::string FaultPath(const Fault& fault) {
  if (fault.kind == Fault::Kind::kTooShort) return "";
  if (fault.kind != Fault::Kind::kNotFound) return PathText(fault.way);
  return PathText(fault.way.first(fault.way.size() - 1));
}

std::string FaultValue(const Value& value) {
  if (doc::Weight(value, base::kLongestText, 1) < base::kLongestText) return PrintValue(value);
  std::string text;
  doc::AppendGoText(text, value, base::kLongestText);
  return text;
}

void AppendText(const Fault& fault, std::string& out) {
  if (out.size() > base::kLongestText) return;
  const auto join = [&](std::initializer_list<std::string_view> parts) {
    for (const std::string_view part : parts) out += part;
  };
  switch (fault.kind) {
    case Fault::Kind::kValue:
      return join({"resource value '", FaultValue(fault.found), "' does not match '",
                   FaultValue(fault.expected), "' at path ", PathText(fault.way)});
    case Fault::Kind::kNoMap:
      return join({"pattern and resource have different structures. Path: ", PathText(fault.way),
                   ". Expected map[string]interface {}, found ", TypeText(fault.found)});
    case Fault::Kind::kNoList:
      return join({"validation rule failed at path ", PathText(fault.way),
                   ", resource does not satisfy the expected overlay pattern"});
    case Fault::Kind::kNotFound:
      return join({FaultPath(fault), "/", fault.way.back().key, " not found"});
    case Fault::Kind::kEmptyPattern:
      return join({"pattern Array empty"});
    case Fault::Kind::kTooShort:
      return join({"validate Array failed, array length mismatch, resource Array len is ",
                   std::to_string(fault.found.size()), " and pattern Array len is ",
                   std::to_string(fault.expected.size())});
    case Fault::Kind::kTooDeep:
      return join({"the pattern is nested more than ", std::to_string(kMaxNesting), " levels"});
    case Fault::Kind::kNegation:
      return join(
          {"negation anchor matched in resource: ", PathText(fault.way), " is not allowed"});
    case Fault::Kind::kExistence:
      return join({"existence anchor validation failed at path ", PathText(fault.way)});
    case Fault::Kind::kExistenceResource:
      return join({"invalid resource type ", TypeText(fault.found),
                   ": Existence ^ () anchor can be used only on list/array type resource"});
    case Fault::Kind::kExistencePattern:
      return join({"invalid pattern type ", TypeText(fault.expected),
                   ": Pattern has to be of list to compare against resource"});
    case Fault::Kind::kExistenceItem:
      return join({"invalid pattern type ", TypeText(fault.expected),
                   ": Pattern has to be of type map to compare against items in resource"});
    case Fault::Kind::kConditionMissing:
      return join(
          {"conditional anchor mismatch: conditional anchor key doesn't exist in the "
           "resource"});
    case Fault::Kind::kCondition:
    case Fault::Kind::kGlobal:
      join({fault.kind == Fault::Kind::kGlobal ? "global" : "conditional", " anchor mismatch: "});
      return AppendText(*fault.cause, out);
    case Fault::Kind::kAllSkipped:
      for (const Fault* skip = fault.cause; skip != nullptr; skip = skip->next) {
        if (skip != fault.cause) out += "; ";
        AppendText(*skip, out);
      }
      return;
  }
}

void TellDeciding(const Fault& fault, base::Arena& arena, Mismatch& out) {
  const Fault* deciding = &fault;
  while (deciding->cause != nullptr) deciding = deciding->cause;
  std::string member;
  for (const Step& step : deciding->way) {
    doc::AppendStep(
        &member, step.index < 0 ? doc::PathStep(std::string(step.key)) : doc::PathStep(step.index));
  }
  out.member = arena.CopyString(member);
  out.found = deciding->found;
  out.expected = deciding->expected;
}

}  // namespace

const Matcher* Matcher::Compile(const Value& pattern, base::Arena& arena) {
  const CompiledTree tree = CompileTree(pattern, arena);
  return arena.New<Matcher>(tree.root, tree.tracked);
}

bool Matcher::Fits(const Value& resource, base::Arena& arena) const {
  const base::TemporaryMemory temporary(arena);
  MatchRun run(arena, anchors_, {});
  run.OnlySelect();
  return run.Match(*root_, resource, nullptr) == nullptr;
}

Mismatch Matcher::Match(const Value& resource, base::Arena& arena,
                        std::span<const Value> exempt) const {
  MatchRun run(arena, anchors_, exempt);
  Mismatch out;
  const Fault* fault = run.Match(*root_, resource, nullptr);
  out.excuses = run.has_excused();
  if (fault == nullptr) return out;
  out.outcome = fault->skips() ? Outcome::kSkip : Outcome::kFail;
  if (fault->kind == Fault::Kind::kTooDeep) out.outcome = Outcome::kError;
  std::string text;
  AppendText(*fault, text);
  out.error = base::JoinShortened(arena, {text});
  // A failure beside an anchored key that is nowhere in the resource is none that Kyverno locates.
  const bool located = fault->kind == Fault::Kind::kNegation || !run.misses_anchor();
  if (out.outcome == Outcome::kFail && located) out.path = arena.CopyString(FaultPath(*fault));
  TellDeciding(*fault, arena, out);
  return out;
}

}  // namespace portcullis::pattern
