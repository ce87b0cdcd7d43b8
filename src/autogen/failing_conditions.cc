#include "autogen/failing_conditions.h"

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <set>
#include <string>

#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "model/expressions.h"
#include "schema/schema.h"

namespace portcullis::autogen {
namespace {

// The paths of the fields that are known to exist, such as "object/metadata/name".
using PresentFields = std::set<std::string, std::less<>>;

bool IsOneOf(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::contains(names, name);
}

bool ListsAny(const doc::Value& rule, std::string_view list,
              std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(doc::Items(rule, list), [&](const doc::Value& item) {
    return item.is_string() && IsOneOf(item.as_string(), names);
  });
}

bool IsNamespacedRule(const doc::Value& rule) {
  if (rule.StringAt("scope") == "Namespaced") return true;
  return std::ranges::all_of(doc::Items(rule, "resources"), [&](const doc::Value& resource) {
    const std::string_view name = resource.is_string() ? resource.as_string() : "";
    return std::ranges::any_of(doc::Items(rule, "apiGroups"), [&](const doc::Value& group) {
      const schema::Kind* kind = schema::TypeTable::Builtin().FindResource(
          group.is_string() ? group.as_string() : "", "v1", name.substr(0, name.find('/')));
      return kind != nullptr && kind->namespaced;
    });
  });
}

PresentFields FieldsOfEveryRequest(const doc::Value& policy) {
  bool has_object = true;
  bool has_name = true;
  bool has_namespace = true;
  for (const doc::Value& rule : model::CelSpec::Of(policy).constraints().rules()) {
    has_object = has_object && !ListsAny(rule, "operations", {"*", "DELETE", "CONNECT"});
    has_namespace = has_namespace && IsNamespacedRule(rule);
    // Pods and Jobs may have no name during mutation: controllers use `generateName` for them, and
    // the API server fills in the name afterwards.
    has_name = has_name && !(policy.StringAt("kind") == "MutatingPolicy" &&
                             ListsAny(rule, "resources", {"*", "*/*", "pods", "jobs"}));
  }
  PresentFields out = {"request/operation",         "request/kind",     "request/kind/group",
                       "request/kind/kind",         "request/resource", "request/resource/group",
                       "request/resource/resource", "request/userInfo", "request/userInfo/username",
                       "request/userInfo/groups"};
  if (has_name) out.emplace("request/name");
  if (has_namespace) out.emplace("request/namespace");
  if (!has_object) return out;
  out.insert({"object", "object/apiVersion", "object/kind", "object/metadata"});
  if (has_name) out.emplace("object/metadata/name");
  if (has_namespace) out.emplace("object/metadata/namespace");
  return out;
}

class FailureSearch {
 public:
  explicit FailureSearch(const cel::Ast& ast) : ast_(ast) {}

  bool IsSafe(cel::ExprId id, const PresentFields& present) const {
    const cel::Expr& node = ast_.node(id);
    switch (node.kind) {
      case cel::ExprKind::kConst:
        return true;
      case cel::ExprKind::kIdent:
        return present.contains(node.name) ||
               !IsOneOf(node.name, {"object", "oldObject", "namespaceObject"});
      case cel::ExprKind::kSelect:
        return node.test_only ? IsSafe(node.target, present) : present.contains(FieldOf(id));
      case cel::ExprKind::kList:
        return AreOperandsSafe(node, present);
      case cel::ExprKind::kCall:
        if (const auto access = cel::AccessOf(ast_, node))
          return access->is_optional ? AreOperandsSafe(node, present)
                                     : present.contains(FieldOf(id));
        return IsCallSafe(node, present);
      case cel::ExprKind::kComprehension: {
        const cel::Comprehension& loop = ast_.comprehension(node);
        return IsSafe(loop.range, present) && IsSafe(loop.step, present);
      }
      default:
        return false;
    }
  }

 private:
  bool AreOperandsSafe(const cel::Expr& node, const PresentFields& present) const {
    return (node.target == cel::kNoExpr || IsSafe(node.target, present)) &&
           std::ranges::all_of(ast_.children(node), [&](const cel::Child& child) {
             return IsSafe(child.expr, present);
           });
  }

  bool IsCallSafe(const cel::Expr& call, const PresentFields& present) const {
    if (!IsOneOf(call.name, {"_&&_", "_||_"})) {
      return IsOneOf(call.name, {"!_", "_==_", "_!=_", "@in", "orValue", "hasValue", "startsWith",
                                 "endsWith", "contains"}) &&
             AreOperandsSafe(call, present);
    }
    // An operand of `&&` or `||` matters only if the earlier ones do not decide, so it can rely on
    // their tests that a field exists, such as has().
    PresentFields guarded = present;
    return std::ranges::all_of(ast_.children(call), [&](const cel::Child& child) {
      const bool is_safe = IsSafe(child.expr, guarded);
      AddGuarded(child.expr, call.name == "_&&_", guarded);
      return is_safe;
    });
  }

  // Adds to `present` the fields that must exist if the expression `id` evaluates to `value`.
  void AddGuarded(cel::ExprId id, bool value, PresentFields& present) const {
    const cel::Expr& node = ast_.node(id);
    const auto operands = ast_.children(node);
    std::string field;
    if (node.kind == cel::ExprKind::kSelect && node.test_only && value) field = FieldOf(id);
    if (node.kind == cel::ExprKind::kCall) {
      if (node.name == "@in" && value) field = EntryOf(operands[1].expr, operands[0].expr);
      if (node.name == "!_") AddGuarded(operands[0].expr, !value, present);
      if (node.name == (value ? "_&&_" : "_||_")) {
        for (const cel::Child& operand : operands) AddGuarded(operand.expr, value, present);
      }
    }
    if (!field.empty()) present.insert(std::move(field));
  }

  // Returns the path of the field that the expression selects, or "" if it is not a field.
  std::string FieldOf(cel::ExprId id) const {
    const cel::Expr& node = ast_.node(id);
    if (node.kind == cel::ExprKind::kIdent) return std::string(node.name);
    const auto access = cel::AccessOf(ast_, node);
    return access && access->key && !access->is_optional ? Below(access->owner, *access->key) : "";
  }
  std::string EntryOf(cel::ExprId map, cel::ExprId key) const {
    const auto name = cel::TextOfNode(ast_, key);
    return name ? Below(map, *name) : std::string();
  }
  std::string Below(cel::ExprId parent, std::string_view name) const {
    const std::string field = FieldOf(parent);
    return field.empty() ? field : field + "/" + doc::EscapePointerToken(name);
  }

  const cel::Ast& ast_;
};

class OrValueSearch {
 public:
  explicit OrValueSearch(const doc::Value& spec) {
    for (const doc::Value& variable : model::CelSpec(spec).variables()) {
      cel::Ast ast;
      cel::Issues issues;
      if (cel::Parse(variable.StringAt("expression"), {}, ast, issues) && IsOptional(ast, ast.root))
        optional_variables_.emplace(variable.StringAt("name"));
    }
  }

  // Returns the first expression that may misuse `orValue`. It skips messages, whose errors change
  // no verdict.
  std::string_view Find(const doc::Value& spec) const {
    for (const model::Expression& one : model::ExpressionsOf(spec)) {
      if (one.role != model::Role::kMessage && IsLenient(one.source)) return one.source;
    }
    return {};
  }

 private:
  bool IsLenient(std::string_view expression) const {
    cel::Ast ast;
    cel::Issues issues;
    // The policy loader reports syntax errors.
    if (!cel::Parse(expression, {}, ast, issues)) return false;
    for (cel::ExprId id = 1; id < ast.size(); ++id) {
      const cel::Expr& node = ast.node(id);
      if (node.kind == cel::ExprKind::kCall && node.name == "orValue" &&
          node.target != cel::kNoExpr && !IsOptional(ast, node.target))
        return true;
    }
    return false;
  }

  // Returns true only if the syntax shows that the expression is an optional.
  bool IsOptional(const cel::Ast& ast, cel::ExprId id) const {
    const cel::Expr& node = ast.node(id);
    if (node.kind == cel::ExprKind::kSelect) {
      const cel::Expr& target = ast.node(node.target);
      return target.kind == cel::ExprKind::kIdent && target.name == "variables"
                 ? optional_variables_.contains(node.name)
                 : IsOptional(ast, node.target);
    }
    // optMap and optFlatMap expand to a conditional around a loop.
    if (node.kind == cel::ExprKind::kComprehension)
      return IsOptional(ast, ast.comprehension(node).result);
    if (node.kind != cel::ExprKind::kCall) return false;
    const auto operands = ast.children(node);
    if (const auto access = cel::AccessOf(ast, node))
      return access->is_optional || IsOptional(ast, access->owner);
    if (node.name == "_?_:_")
      return IsOptional(ast, operands[1].expr) && IsOptional(ast, operands[2].expr);
    return IsOneOf(node.name, {"or", "first", "last", "of", "ofNonZeroValue", "none", "optional.of",
                               "optional.none", "extract", "validate"});
  }

  std::set<std::string, std::less<>> optional_variables_;
};

}  // namespace

std::string FindLenientOrValue(const doc::Value& spec) {
  return std::string(OrValueSearch(spec).Find(spec));
}

bool MayFail(std::string_view condition, const doc::Value& policy) {
  cel::Ast ast;
  cel::Issues issues;
  return !cel::Parse(condition, {}, ast, issues) ||
         !FailureSearch(ast).IsSafe(ast.root, FieldsOfEveryRequest(policy));
}

}  // namespace portcullis::autogen
