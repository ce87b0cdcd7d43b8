// Translates the `patchesJson6902` of a classic Kyverno rule into CEL that builds JSONPatch
// operations. `Cases` (cases.h) lists what a value can be, such as null or missing, each with a CEL
// condition. To decline a policy is to leave it unconverted.

#include <algorithm>

#include "base/strings.h"
#include "convert/language/patterns.h"
#include "convert/rules/checks.h"
#include "convert/rules/documents.h"
#include "convert/rules/patches.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "model/field_names.h"
#include "policy/kyverno/classic/mutate.h"
#include "variables/scan.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// Splits a JSON pointer into its steps, which stay escaped. Slashes inside `{{ }}` do not split.
std::vector<std::string> TokensOf(std::string_view pointer) {
  std::vector<std::string> out;
  for (const variables::Piece& piece : variables::ScanText(pointer).pieces) {
    if (!piece.hole.empty() && !out.empty()) out.back() += piece.hole[0].source;
    for (const char c : piece.text) {
      if (c == '/') {
        out.emplace_back();
      } else if (!out.empty()) {
        out.back() += c;
      }
    }
  }
  return out;
}

Shape ShapeOfMember(const Shape& map, const Expr& key) {
  return ShapeOf(Member(Always(Name("new"), map)[0], key));
}

class JsonPatchTranslator {
 public:
  JsonPatchTranslator(const PatchTarget& target, const Scope& scope)
      : target_(target), scope_(scope), job_(scope.job()) {}

  void Add(const Value& operation) {
    const std::string_view op = operation.StringAt("op");
    const std::string_view pointer = operation.StringAt("path");
    const Job::Quote quote(job_, pointer);
    if (op != "add" && op != "replace" && op != "remove")
      job_.Decline("of JSON patches, only add, replace and remove are converted",
                   "write a copy or move as an add with a variable, and a test as a precondition");
    if (!pointer.starts_with('/') || pointer == "/")
      job_.Decline("the path of a patch is computed, or empty");
    if (job_.refusal()) return;
    out_.error = Or(out_.error, WhenUnfilled(operation, scope_));
    Exprs keys;
    for (const std::string& token : TokensOf(pointer)) keys.push_back(KeyOf(token));
    if (op == "add" && Same(keys.back(), Int(-1))) keys.back() = Text("-");
    Cases value = target_.object;
    // The shape follows the schema, so it is known even below a parent that the patch creates.
    Shape shape = ShapeOf(value);
    Expr path = target_.path;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const bool is_index = keys[i]->type == Type::kInt || Is(keys[i], Op::kString, "-");
      if (op == "add" && i != 0) Create(path, value, is_index, keys[i]);
      if (is_index && !Is(keys[i], Op::kString, "-") &&
          std::ranges::count(shifted_, path->key) != 0 && i + 1 != keys.size())
        job_.Decline("a patch uses an index that an earlier one has shifted",
                     "move that operation to a later rule");
      if (is_index && i + 1 == keys.size() && op != "replace" && !Is(keys[i], Op::kString, "-"))
        shifted_.push_back(path->key);
      value = Step(value, keys[i]);
      shape = is_index ? shape.Item() : ShapeOfMember(shape, keys[i]);
      path = Below(path, keys[i]);
      if (const auto known = written_.find(path->key); known != written_.end())
        value = known->second;
    }
    const Expr is_present = When(value, State::kValue);
    if (op == "remove") {
      out_.steps.push_back({OnlyIf(is_present, Operation(op, path)), false});
      if (keys.back()->type != Type::kInt) Remember(path, Always(State::kNull));
      return;
    }
    if (op == "replace") out_.error = Or(out_.error, Not(is_present));
    const Expr filled =
        Filled(doc::FieldAt(operation, "value"), shape.schemas.empty() ? ShapeOf(value) : shape);
    out_.steps.push_back({Operation(op, path, filled), false});
    if (keys.back()->type != Type::kInt) Remember(path, Always(filled));
  }

  Patch Take() { return std::move(out_); }

 private:
  // Translates one step of a JSON pointer into a list index or a map key.
  Expr KeyOf(const std::string& token) const {
    std::int64_t index = 0;
    if (go::ParseInt(token, index) == go::NumberStatus::kOk) return Int(index);
    const std::string text = base::ReplaceAll(base::ReplaceAll(token, "~1", "/"), "~0", "~");
    const Cases filled = scope_.Fill(Value::String(text));
    if (ShapeOf(filled).type == Type::kInt) return ValueOf(filled);
    if (HasVariables(Value::String(text)) &&
        !std::ranges::all_of(variables::ScanText(token).pieces, [&](const variables::Piece& piece) {
          return piece.hole.empty() || ShapeOf(scope_.FillText(piece.hole[0].source)).is_plain;
        }))
      job_.Decline("a variable in the path of a patch could hold several steps");
    return ValueOf(scope_.FillText(text));
  }

  // Records the value that later operations find at `path`, and forgets all that was known below
  // it.
  void Remember(const Expr& path, const Cases& value) {
    if (path->op == Op::kString) {
      const std::string below = Text(path->text + "/")->key;
      std::erase_if(written_, [&](const auto& entry) {
        return entry.first.starts_with(std::string_view(below).substr(0, below.size() - 1));
      });
    }
    written_[path->key] = value;
  }

  // Adds an operation that creates the parent at `path` if it is missing.
  void Create(const Expr& path, Cases& value, bool is_list, const Expr& key) {
    const Expr is_missing = Not(When(value, State::kValue));
    if (IsFalse(is_missing)) return;
    const Expr empty = is_list ? List({}) : Map({});
    // Do not create a missing list item, or an empty list in which the next index would be out of
    // range.
    if (!is_item_ && (!is_list || key->op != Op::kInt || key->number == 0))
      out_.steps.push_back({OnlyIf(is_missing, Operation("add", path, empty))});
    value = Choose(is_missing, Always(empty), value);
    written_[path->key] = value;
  }

  // Returns the member or list item `key` of `value`, which is null if it is missing.
  Cases Step(const Cases& value, const Expr& key) {
    is_item_ = key->type == Type::kInt;
    if (key->op == Op::kInt && key->number < 0)
      job_.Decline("negative indexes in a path are not converted");
    return OrNull(Then(value, [&](const Case& one) -> Cases {
      if (!is_item_ && !Is(key, Op::kString, "-")) return Member(one, key);
      if (one.state != State::kValue) return Always(State::kNull);
      if (one.is(Type::kMap)) return job_.Decline("a number in a path is the key of a map");
      // `-` refers to an item that does not exist yet, so a placeholder with the right shape is
      // enough.
      if (!is_item_) return Always(Name("new"), one.shape.Item());
      for (const Element& element : target_.elements) {
        if (Same(key, element.index) && Same(Simplify(element.list, one.when), one.value))
          return {element.item};
      }
      return Choose(Binary(">", Size(one.value), key),
                    Always(Index(one.value, key), one.shape.Item()), Always(State::kNull));
    }));
  }

  // Translates the `value` of a patch operation. A variable in quotes gives a string. Without
  // quotes, the substituted text is parsed as YAML.
  Expr Filled(const Value& value, const Shape& shape) const {
    if (!HasVariables(value)) return Literal(value);
    if (value.is_string()) {
      if ((value.flags() & Value::kQuoted) != 0) return ValueOf(scope_.FillText(value.as_string()));
      const Job::Quote quote(job_, value.as_string());
      const Cases filled = scope_.Fill(value);
      const Shape own = ShapeOf(filled);
      if (shape.type != Type::kString && !own.is_name && !shape.is_quantity &&
          (own.type == Type::kString || own.type == Type::kAny))
        job_.Decline("without quotes, YAML decides at run time which type the variable has",
                     "put the variable in quotes if it is a string");
      return ValueOf(filled, IsFalse(When(filled, State::kNull)) ? nullptr : Null());
    }
    Exprs parts;
    for (std::size_t i = 0; i < value.size(); ++i) {
      if (value.is_list()) {
        parts.push_back(Filled(value.as_list()[i], shape.Item()));
        continue;
      }
      const doc::MapEntry& entry = value.as_map()[i];
      const Expr key = ValueOf(scope_.FillText(entry.key.as_string()));
      parts.insert(parts.end(), {key, Filled(entry.value, ShapeOfMember(shape, key))});
    }
    return value.is_list() ? List(std::move(parts)) : Map(std::move(parts));
  }

  const PatchTarget& target_;
  const Scope& scope_;
  Job& job_;
  Patch out_;
  // The values that earlier operations wrote, by the Node::key of their path.
  std::map<std::string, Cases> written_;
  std::vector<std::string> shifted_;  // lists that gained or lost an item before their end
  bool is_item_ = false;              // true if the last path step was a list index
};

}  // namespace

Expr Operation(std::string_view op, const Expr& path, const Expr& value) {
  Exprs fields{Text("op"), Text(op), Text("path"), path};
  if (value != nullptr) fields.insert(fields.end(), {Text("value"), value});
  return List({Struct("JSONPatch", std::move(fields))});
}

Expr Below(const Expr& path, const Expr& key) {
  const auto escaped = [](const auto& self, const Expr& text) -> Expr {
    if (text->op == Op::kString)
      return Text(base::ReplaceAll(base::ReplaceAll(text->text, "~", "~0"), "/", "~1"));
    if (text->type == Type::kInt) return ToText(text);
    if (Is(text, Op::kBinary, "+"))
      return Plus(self(self, text->args[0]), self(self, text->args[1]));
    if (Is(text, Op::kCall, "string") && text->args[0]->type == Type::kInt) return text;
    return Call("jsonpatch.escapeKey", {text}, Type::kString);
  };
  return Plus(Plus(path, Text("/")), escaped(escaped, key));
}

Expr ForEach(const Element& element, const Expr& body, bool is_reversed) {
  if (Same(body, List({}))) return body;
  const bool is_single = body->op == Op::kList && body->args.size() == 1;
  Expr lists = Loop("map", element.list, element.item.value, is_single ? body->args[0] : body,
                    element.index);
  if (is_reversed) lists = Method(lists, "reverse", {}, Type::kList);
  return is_single ? lists : Method(lists, "flatten", {}, Type::kList);
}

Patch TranslateJsonPatch(std::string_view text, const PatchTarget& target, const Scope& scope) {
  Job& job = scope.job();
  const Job::Place place(job, std::string(model::field::kJsonPatch));
  const Value operations =
      policy::kyverno::classic::PatchText::Compile(text, {}, job.arena()).written();
  if (!operations.is_list() || text.contains("$(")) {
    job.Decline("the patch is computed, or is no list of operations");
    return {};
  }
  JsonPatchTranslator translator(target, scope);
  for (const Value& operation : operations.as_list()) translator.Add(operation);
  return translator.Take();
}

}  // namespace portcullis::convert
