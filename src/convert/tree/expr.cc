// Implements the syntax tree of the CEL that `convert` writes: its nodes, constants, and operations
// on whole trees. The builders that fold constants are in fold.cc.

#include "convert/tree/expr.h"

#include <algorithm>
#include <atomic>
#include <cstdlib>

#include "doc/edit.h"
#include "json/json.h"

namespace portcullis::convert {
namespace {

constexpr std::size_t kMostSteps = 10'000'000;  // this many steps take a few seconds
constexpr std::size_t kKeyBytesPerStep = 256;
constexpr std::size_t kLongestKey = 1 << 20;
thread_local std::optional<std::size_t> steps_taken;  // unset while there is no WorkLimit

Expr Leaf(Op op, std::string_view text, std::int64_t number, Type type) {
  Node node;
  node.op = op;
  node.text = text;
  node.number = number;
  node.type = type;
  return MakeNode(std::move(node));
}

Expr Container(Op op, std::string_view text, Exprs args, Type type) {
  Node node;
  node.op = op;
  node.text = text;
  node.args = std::move(args);
  node.type = type;
  return MakeNode(std::move(node));
}

// Replaces a loop variable in `key` with `place`, its nesting position, so that loops that differ
// only in their variable get equal keys.
void Anonymize(std::string& key, const Expr& local, const std::string& place) {
  for (std::size_t at = 0; (at = key.find(local->key, at)) != std::string::npos; at += place.size())
    key.replace(at, local->key.size(), place);
}

// Returns true if the node's `args` are its operands, and not the definitions of variables.
bool HasOwnParts(const Expr& e) { return e->op != Op::kVariable && e->op != Op::kVerbatim; }

}  // namespace

WorkLimit::WorkLimit() { steps_taken = 0; }
WorkLimit::~WorkLimit() { steps_taken.reset(); }
void WorkLimit::Spend(std::size_t steps) {
  if (steps_taken) *steps_taken += steps;
}
bool WorkLimit::IsReached() { return steps_taken.value_or(0) > kMostSteps; }

Expr MakeNode(Node node) {
  // `$` in a policy's text is escaped, so a `$` in a key always marks a loop variable.
  std::string key(1, static_cast<char>('A' + static_cast<int>(node.op)));
  if (node.op == Op::kLocal) {
    key = "$" + std::to_string(node.number) + ";";
  } else {
    if (node.number != 0) key += std::to_string(node.number);
    key += '(';
    for (const char c : node.text) {
      if (c == '$' || c == '\\' || c == '(' || c == ')' || c == ',') key += '\\';
      key += c == '$' ? 'S' : c;
    }
    for (const Expr& arg : node.args) {
      key.append(",").append(arg->key);
      node.loops = std::max(node.loops, arg->loops);
    }
    key += ')';
  }
  if (node.op == Op::kLoop) {
    const std::string depth = std::to_string(++node.loops);
    Anonymize(key, node.args[1], "\\v" + depth);
    if (node.args.size() > 3) Anonymize(key, node.args[3], "\\i" + depth);
  }
  WorkLimit::Spend(key.size() > kLongestKey ? kMostSteps : 1 + (key.size() / kKeyBytesPerStep));
  node.key = std::move(key);
  return std::make_shared<const Node>(std::move(node));
}

bool IsConstant(const Expr& e) {
  return e->op <= Op::kMap && std::ranges::all_of(e->args, IsConstant);
}

Expr Null() { return Leaf(Op::kNull, {}, 0, Type::kAny); }
Expr Bool(bool value) {
  static const Expr kValues[] = {Leaf(Op::kBool, {}, 0, Type::kBool),
                                 Leaf(Op::kBool, {}, 1, Type::kBool)};
  return kValues[value ? 1 : 0];
}
Expr Int(std::int64_t value) { return Leaf(Op::kInt, {}, value, Type::kInt); }
Expr Text(std::string_view text) { return Leaf(Op::kString, text, 0, Type::kString); }
Expr Name(std::string_view name) { return Leaf(Op::kName, name, 0, Type::kAny); }
Expr List(Exprs items) { return Container(Op::kList, {}, std::move(items), Type::kList); }
Expr Map(Exprs keys_and_values) {
  return Container(Op::kMap, {}, std::move(keys_and_values), Type::kMap);
}
Expr Struct(std::string_view type, Exprs names_and_values) {
  return Container(Op::kStruct, type, std::move(names_and_values), Type::kAny);
}
Expr Verbatim(std::string_view text, Exprs variables) {
  return Container(Op::kVerbatim, text, std::move(variables), Type::kAny);
}

Expr NewLocal(std::string_view name, Type type, const Expr& range) {
  static std::atomic<std::int64_t> count = 0;
  Node node = *Leaf(Op::kLocal, name, ++count, type);
  if (range != nullptr) node.range = (range->op == Op::kOrValue ? range->args[0] : range)->key;
  return MakeNode(std::move(node));
}

Expr Variable(std::string_view name, const Expr& definition, int stage) {
  Node node;
  node.op = Op::kVariable;
  node.text = name;
  node.args = {definition};
  node.number = stage;
  node.type = definition->type;
  return MakeNode(std::move(node));
}

Expr Literal(const doc::Value& value) {
  if (value.is_bool()) return Bool(value.as_bool());
  if (value.is_int()) return Int(value.as_int());
  if (value.is_string()) return Text(value.as_string());
  if (value.is_number()) {
    const std::string text = json::ToString(value);
    if (text.find_first_of(".eE") == std::string::npos && text.size() < 19)
      return Int(std::strtoll(text.c_str(), nullptr, 10));
    const bool is_whole = text.find_first_of(".eE") == std::string::npos;
    return Leaf(Op::kDouble, is_whole ? text + ".0" : text, 0, Type::kDouble);
  }
  Exprs parts;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) parts.push_back(Literal(item));
    return List(std::move(parts));
  }
  if (!value.is_map()) return Null();
  for (const doc::MapEntry& entry : value.as_map())
    parts.insert(parts.end(), {Literal(entry.key), Literal(entry.value)});
  return Map(std::move(parts));
}

std::optional<doc::Value> ConstantOf(const Expr& e, base::Arena& arena) {
  if (!IsConstant(e)) return std::nullopt;
  std::vector<doc::Value> parts;
  for (const Expr& arg : e->args) parts.push_back(*ConstantOf(arg, arena));
  switch (e->op) {
    case Op::kBool:
      return doc::Value::Bool(e->number != 0);
    case Op::kInt:
      return doc::Value::Int(e->number);
    case Op::kDouble:
      return doc::Value::Double(std::strtod(e->text.c_str(), nullptr));
    case Op::kString:
      return doc::MakeString(arena, e->text);
    case Op::kList:
      return doc::MakeList(arena, parts);
    case Op::kMap: {
      doc::MapBuilder map;
      for (std::size_t i = 0; i < parts.size(); i += 2) map.Set(parts[i], parts[i + 1]);
      return map.Build(arena);
    }
    default:
      return doc::Value();
  }
}

Expr ZeroOf(Type type) {
  switch (type) {
    case Type::kBool:
      return Bool(false);
    case Type::kInt:
    case Type::kDouble:
      return Int(0);
    case Type::kString:
      return Text("");
    case Type::kList:
      return List({});
    case Type::kMap:
      return Map({});
    case Type::kAny:
      break;
  }
  return nullptr;
}

Expr OptionalField(const Expr& is_present, const Expr& value) {
  if (IsTrue(is_present)) return value;
  return If(is_present, Call("optional.of", {value}), Call("optional.none", {}));
}

bool IsOptionalField(const Expr& value) {
  if (value->op == Op::kIf) return IsOptionalField(value->args[1]);
  return Is(value, Op::kCall, "optional.of") || Is(value, Op::kCall, "optional.none");
}

Expr Raise(std::string_view message) {
  return Container(Op::kIndex, {}, {Map({}), Text(message)}, Type::kAny);
}

std::string ItemName(const Expr& range) {
  if (range->op == Op::kSelect && range->args[1]->op == Op::kString) {
    const std::string& field = range->args[1]->text;
    if (field.ends_with("ontainers")) return "c";
    if (!field.empty() && field[0] >= 'a' && field[0] <= 'z') return field.substr(0, 1);
  }
  if (range->op == Op::kLoop && range->text != "filter") return ItemName(range->args[2]);
  if (range->op == Op::kIf) return ItemName(range->args[1]);
  return range->args.empty() || range->op == Op::kList ? "x" : ItemName(range->args[0]);
}

Expr MapArgs(const Expr& e, const Body& change) {
  if (!HasOwnParts(e)) return e;
  Exprs args = e->args;
  for (std::size_t i = 0; i < args.size(); ++i) {
    if (e->op != Op::kLoop || i % 2 == 0) args[i] = change(args[i]);
  }
  return args == e->args ? e : WithArgs(e, std::move(args));
}

Expr Replace(const Expr& e, const Expr& part, const Expr& by) {
  if (Same(e, part)) return by;
  if (part->loops == 0 && !e->key.contains(part->key)) return e;
  return MapArgs(e, [&](const Expr& arg) { return Replace(arg, part, by); });
}

std::size_t Count(const Expr& e, const Expr& part) {
  if (Same(e, part)) return 1;
  std::size_t count = 0;
  for (std::size_t i = 0; i < e->args.size() && HasOwnParts(e); ++i) {
    if (e->op != Op::kLoop || i % 2 == 0) count += Count(e->args[i], part);
  }
  return count;
}

bool Contains(const Expr& e, const std::function<bool(const Expr&)>& test) {
  return test(e) ||
         std::ranges::any_of(e->args, [&](const Expr& arg) { return Contains(arg, test); });
}

bool IsClosed(const Expr& e) { return !e->key.contains('$'); }

}  // namespace portcullis::convert
