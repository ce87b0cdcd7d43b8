// Evaluates a policy's expressions on a Pod of which only one thing is known: it has a debug
// container, and that container lacks the fields that Kubernetes forbids there.

#include "autogen/debug_container_reads.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"

namespace portcullis::autogen {
namespace {

constexpr std::string_view kDebugContainers = "ephemeralContainers";
// `resources` is forbidden too, but an API server sends it as an empty map.
constexpr std::string_view kFieldsForbiddenInDebugging[] = {
    "lifecycle", "livenessProbe", "ports", "readinessProbe", "resizePolicy", "startupProbe"};

// What is known of the value of an expression. An optional that has a value counts as that value.
struct PartialValue {
  // Where an expression may have two values, the later kind wins.
  enum class Kind : std::uint8_t {
    kUnknown,
    kLiteral,   // `constant`, as the author wrote it
    kForced,    // `constant`, which results from the lack of a forbidden field
    kNone,      // optional.none(), which results from such a lack
    kListName,  // the string "ephemeralContainers"
    kRequest,
    kImages,
    kPod,
    kPodSpec,
    kDebugContainer,
  };
  Kind kind = Kind::kUnknown;
  int depth = 0;  // 1 for a list that has such a value among its items, 2 for a list of such lists
  doc::Value constant = {};
  // These say that the lack of a forbidden field can make the value true, or false. An error that
  // it causes sets both.
  bool may_force_true = false;
  bool may_force_false = false;
  // True for a filtered list that can have the debug container because of such a lack.
  bool has_forced_item = false;

  static PartialValue Forced(const doc::Value& value) {
    const bool is_bool = value.is_bool();
    return {Kind::kForced, 0, value, is_bool && value.as_bool(), is_bool && !value.as_bool()};
  }
  static PartialValue Failure() { return {.may_force_true = true, .may_force_false = true}; }

  bool Is(Kind wanted) const { return kind == wanted && depth == 0; }
  bool IsForced(bool wanted) const {
    return Is(Kind::kForced) && constant.is_bool() && constant.as_bool() == wanted;
  }
  bool is_constant() const { return Is(Kind::kLiteral) || Is(Kind::kForced); }
  bool is_empty() const {
    return is_constant() && (constant.is_list() || constant.is_map()) && constant.size() == 0;
  }
  bool may_fail() const { return may_force_true && may_force_false; }
  // Returns the value as the result of a choice that the lack of a field has made.
  PartialValue AsForced() const { return Is(Kind::kLiteral) ? Forced(constant) : *this; }
};

class DebugContainerProbe {
 public:
  explicit DebugContainerProbe(bool has_resources) : has_resources_(has_resources) {}

  bool has_read() const { return has_read_; }
  void Define(std::string_view variable, const cel::Ast& ast) {
    names_["variables." + std::string(variable)] = Evaluate(ast);
  }
  PartialValue Evaluate(const cel::Ast& ast) {
    ast_ = &ast;
    return ast.root == cel::kNoExpr ? PartialValue() : Visit(ast.root);
  }

 private:
  using Kind = PartialValue::Kind;

  // Returns a value that may be either of the two.
  static PartialValue Either(const PartialValue& a, const PartialValue& b) {
    PartialValue out = std::max(a.kind, b.kind) < Kind::kListName ? PartialValue()
                       : a.kind < b.kind                          ? b
                                                                  : a;
    out.may_force_true = a.may_force_true || b.may_force_true;
    out.may_force_false = a.may_force_false || b.may_force_false;
    out.has_forced_item = a.has_forced_item || b.has_forced_item;
    return out;
  }

  static PartialValue Negated(PartialValue value) {
    if (value.Is(Kind::kForced))
      return PartialValue::Forced(doc::Value::Bool(value.IsForced(false)));
    return {.may_force_true = value.may_force_false, .may_force_false = value.may_force_true};
  }

  // Evaluates `||` if `decisive` is true, and otherwise `&&`.
  static PartialValue Logical(bool decisive, const PartialValue& a, const PartialValue& b) {
    if (a.IsForced(decisive) || (a.IsForced(!decisive) && b.IsForced(!decisive))) return a;
    return b.IsForced(decisive) ? b : Either(a, b);
  }

  static PartialValue Compared(std::string_view op, const PartialValue& a, const PartialValue& b) {
    const auto result = [](bool holds) { return PartialValue::Forced(doc::Value::Bool(holds)); };
    if (op == "_==_" || op == "_!=_")
      return result(doc::DataEqual(a.constant, b.constant) == (op == "_==_"));
    if (!a.constant.is_number() || !b.constant.is_number()) return {};
    const int order = doc::CompareNumbers(a.constant, b.constant);
    if (op == "_<_" || op == "_>=_") return result((order < 0) == (op == "_<_"));
    if (op == "_>_" || op == "_<=_") return result((order > 0) == (op == "_>_"));
    return {};
  }

  PartialValue Named(const std::string& name) const {
    const auto found = names_.find(name);
    return found == names_.end() ? PartialValue() : found->second;
  }

  // Returns the member as an optional.
  PartialValue Member(const PartialValue& owner, std::string_view name) {
    if (owner.may_fail()) return PartialValue::Failure();
    if (owner.Is(Kind::kNone) || (owner.Is(Kind::kForced) && owner.is_empty()))
      return {Kind::kNone};
    if (owner.Is(Kind::kRequest) && name == "object") return {Kind::kPod};
    if (owner.Is(Kind::kPod) && name == "spec") return {Kind::kPodSpec};
    if ((owner.Is(Kind::kPodSpec) || owner.Is(Kind::kImages)) && name == kDebugContainers) {
      has_read_ = true;
      return owner.Is(Kind::kImages) ? PartialValue() : PartialValue{Kind::kDebugContainer, 1};
    }
    if (!owner.Is(Kind::kDebugContainer)) return {};
    if (name == "resources")
      return has_resources_ ? PartialValue::Forced(doc::Value::EmptyMap())
                            : PartialValue{Kind::kNone};
    return std::ranges::count(kFieldsForbiddenInDebugging, name) != 0 ? PartialValue{Kind::kNone}
                                                                      : PartialValue();
  }

  // Returns the member as `owner.name` gives it, which fails if it is missing.
  PartialValue RequiredMember(const PartialValue& owner, std::string_view name) {
    const PartialValue member = Member(owner, name);
    return member.Is(Kind::kNone) && !owner.Is(Kind::kNone) ? PartialValue::Failure() : member;
  }

  static PartialValue HasValue(const PartialValue& optional) {
    if (optional.Is(Kind::kNone) || optional.Is(Kind::kForced))
      return PartialValue::Forced(doc::Value::Bool(optional.Is(Kind::kForced)));
    return optional.may_fail() ? PartialValue::Failure() : PartialValue();
  }

  static std::string_view TextOf(const PartialValue& key) {
    return key.depth == 0 && key.constant.is_string() ? key.constant.as_string() : "";
  }

  PartialValue Visit(cel::ExprId id) {
    const cel::Expr& node = ast_->node(id);
    switch (node.kind) {
      case cel::ExprKind::kConst: {
        const bool names_list =
            node.value.is_string() && node.value.as_string() == kDebugContainers;
        return {names_list ? Kind::kListName : Kind::kLiteral, 0, node.value};
      }
      case cel::ExprKind::kIdent:
        return Named(std::string(node.name));
      case cel::ExprKind::kSelect:
        if (IsVariables(node.target) && !node.test_only)
          return Named("variables." + std::string(node.name));
        return node.test_only ? HasValue(Member(Visit(node.target), node.name))
                              : RequiredMember(Visit(node.target), node.name);
      case cel::ExprKind::kComprehension:
        return Loop(ast_->comprehension(node));
      case cel::ExprKind::kCall:
        return Call(node);
      default:
        return Collection(node);
    }
  }

  bool IsVariables(cel::ExprId id) const {
    return ast_->node(id).kind == cel::ExprKind::kIdent && ast_->node(id).name == "variables";
  }

  PartialValue Collection(const cel::Expr& node) {
    const bool is_list = node.kind == cel::ExprKind::kList;
    if (node.count == 0)
      return {Kind::kLiteral, 0, is_list ? doc::Value::List({}) : doc::Value::EmptyMap()};
    PartialValue items;
    for (const cel::Child& child : ast_->children(node)) items = Either(items, Visit(child.expr));
    if (!is_list) return {};
    ++items.depth;
    return items;
  }

  // Runs the loop's step once, for the debug container if the list has it.
  PartialValue Loop(const cel::Comprehension& loop) {
    const PartialValue range = Visit(loop.range);
    const PartialValue start = Visit(loop.init);
    PartialValue item;
    if (range.depth > 0) item = {range.kind, range.depth - 1, range.constant};
    item.may_force_true = range.may_force_true;
    item.may_force_false = range.may_force_false;
    const std::string_view item_name = loop.iter_var2.empty() ? loop.iter_var : loop.iter_var2;
    const PartialValue outer_item = std::exchange(names_[std::string(item_name)], item);
    // `all` starts at true and `exists` at false. One item can only turn that into the opposite.
    const bool is_test = start.Is(Kind::kLiteral) && start.constant.is_bool() && !range.is_empty();
    PartialValue& result = names_[std::string(loop.accu_var)];
    const PartialValue outer_result =
        std::exchange(result, range.Is(Kind::kForced) ? start.AsForced() : start);
    if (!range.is_empty()) {
      PartialValue step = Visit(loop.step);
      if (is_test && !step.may_fail())
        (start.constant.as_bool() ? step.may_force_true : step.may_force_false) = false;
      // Other items may change the result too.
      result = is_test && step.IsForced(!start.constant.as_bool()) ? step : Either(step, {});
    }
    const PartialValue out = range.may_fail() ? PartialValue::Failure() : Visit(loop.result);
    result = outer_result;
    names_[std::string(item_name)] = outer_item;
    return out;
  }

  PartialValue Call(const cel::Expr& node) {
    std::vector<PartialValue> args;
    if (node.target != cel::kNoExpr) args.push_back(Visit(node.target));
    for (const cel::Child& child : ast_->children(node)) args.push_back(Visit(child.expr));
    const std::string_view name = node.name;
    if (args.size() == 3 && name == "_?_:_") return Choice(args[0], args[1], args[2]);
    if (args.size() == 2 && (name == "_&&_" || name == "_||_"))
      return Logical(name == "_||_", args[0], args[1]);
    if (std::ranges::any_of(args, &PartialValue::may_fail)) return PartialValue::Failure();
    if (args.size() == 1) return Unary(name, args[0]);
    if (args.size() != 2) return {};
    if (const auto access = cel::AccessOf(*ast_, node)) return Accessed(*access, args[0], args[1]);
    return Binary(name, args[0], args[1]);
  }

  PartialValue Accessed(const cel::Access& access, const PartialValue& owner,
                        const PartialValue& key) {
    if (access.is_required_index() && IsVariables(access.owner))
      return Named("variables." + std::string(TextOf(key)));
    if (access.is_index() && owner.depth > 0) return {owner.kind, owner.depth - 1, owner.constant};
    return access.is_optional ? Member(owner, TextOf(key)) : RequiredMember(owner, TextOf(key));
  }

  static PartialValue Choice(const PartialValue& condition, PartialValue then,
                             const PartialValue& otherwise) {
    if (condition.may_fail()) return PartialValue::Failure();
    if (condition.may_force_true && then.depth > 0) then.has_forced_item = true;
    if (condition.Is(Kind::kForced))
      return (condition.IsForced(true) ? then : otherwise).AsForced();
    return Either(condition.may_force_true ? then.AsForced() : then,
                  condition.may_force_false ? otherwise.AsForced() : otherwise);
  }

  static PartialValue Unary(std::string_view name, PartialValue value) {
    if (name == "!_") return Negated(value);
    if (name == "hasValue") return HasValue(value);
    if (name == "value" && value.Is(Kind::kNone)) return PartialValue::Failure();
    if (name == "size" && value.Is(Kind::kForced) &&
        (value.is_empty() || value.constant.is_string()))
      return PartialValue::Forced(
          doc::Value::Int(static_cast<std::int64_t>(value.constant.size())));
    if (name == "size" && value.has_forced_item) return PartialValue::Forced(doc::Value::Int(1));
    if (name == "flatten" && value.depth > 1) --value.depth;
    const bool keeps_value =
        name == "dyn" || name == "value" || name == "flatten" || name == "distinct";
    return keeps_value ? value : PartialValue();
  }

  PartialValue Binary(std::string_view name, const PartialValue& a, const PartialValue& b) {
    if (name == "@in") {
      if (b.Is(Kind::kForced) && b.is_empty()) return PartialValue::Forced(doc::Value::Bool(false));
      return HasValue(Member(b, TextOf(a)));
    }
    if (name == "__orValueCompat__" || name == "or") {
      if (a.Is(Kind::kNone)) return b.AsForced();
      return a.Is(Kind::kForced) ? a : Either(a, b);
    }
    if (name == "of") return b;  // optional.of(b)
    if (name == "_+_") return Either(a, b);
    if (a.is_constant() && b.is_constant() && (a.Is(Kind::kForced) || b.Is(Kind::kForced)))
      return Compared(name, a, b);
    return {};
  }

  const bool has_resources_;
  const cel::Ast* ast_ = nullptr;
  std::map<std::string, PartialValue, std::less<>> names_ = {
      {"object", {Kind::kPod}}, {"request", {Kind::kRequest}}, {"images", {Kind::kImages}}};
  bool has_read_ = false;
};

// Returns the syntax trees of a list of expressions. That of an invalid expression has no root.
std::vector<cel::Ast> TreesOf(std::span<const doc::Value> items) {
  std::vector<cel::Ast> out;
  for (const doc::Value& item : items) {
    cel::Ast& ast = out.emplace_back();
    if (!cel::ParseWithAllMacros(item.StringAt("expression"), ast)) ast.root = cel::kNoExpr;
  }
  return out;
}

}  // namespace

DebugContainerReads FindDebugContainerReads(const doc::Value& spec) {
  const model::CelSpec decoded(spec);
  const std::vector<cel::Ast> variables = TreesOf(decoded.variables());
  const std::vector<cel::Ast> conditions = TreesOf(decoded.match_conditions());
  const std::vector<cel::Ast> validations = TreesOf(decoded.validations());
  DebugContainerReads out;
  // An author who tests `has(c.resources)` demands resources, although a cluster sends an empty
  // map. So the second run leaves that map out, and disregards the errors that this causes.
  for (const bool has_resources : {true, false}) {
    DebugContainerProbe probe(has_resources);
    for (std::size_t i = 0; i < variables.size(); ++i)
      probe.Define(decoded.variables()[i].StringAt("name"), variables[i]);
    for (const cel::Ast& condition : conditions) probe.Evaluate(condition);
    for (const cel::Ast& validation : validations) {
      const PartialValue result = probe.Evaluate(validation);
      if (result.may_force_false && (has_resources || !result.may_fail()))
        out.demands_forbidden_field = true;
    }
    out.reads = probe.has_read();
    if (!out.reads) break;
  }
  return out;
}

}  // namespace portcullis::autogen
