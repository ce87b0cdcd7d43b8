// Name resolution without type checking (the `disableCheck` cases of the conformance suite).

#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "cel/check/checker.h"
#include "cel/check/checker_impl.h"
#include "cel/lib/format.h"
#include "go/regex_budget.h"

namespace portcullis::cel {

namespace {

// The tag that arguments of a type have; false for types without one.
bool TagOf(const Type& type, doc::Tag& tag) {
  switch (type.kind) {
    case TypeKind::kBool:
      tag = doc::Tag::kBool;
      return true;
    case TypeKind::kInt:
      tag = doc::Tag::kInt;
      return true;
    case TypeKind::kUint:
      tag = doc::Tag::kUint;
      return true;
    case TypeKind::kDouble:
      tag = doc::Tag::kDouble;
      return true;
    case TypeKind::kString:
      tag = doc::Tag::kString;
      return true;
    case TypeKind::kBytes:
      tag = doc::Tag::kBytes;
      return true;
    default:
      return false;
  }
}

class Validator {
 public:
  Validator(const Env& env, const CheckedAst& checked, Issues& issues)
      : options_(env.options), checked_(checked), ast_(checked.ast), issues_(issues) {}

  // `exempt`: below a call whose arguments may be of mixed types.
  void Visit(ExprId id, bool exempt) {
    if (id == kNoExpr) return;
    const Expr& node = ast_.node(id);
    switch (node.kind) {
      case ExprKind::kSelect:
        Visit(node.target, exempt);
        break;
      case ExprKind::kCall:
        VisitCall(id, exempt);
        break;
      case ExprKind::kList:
        if (options_.homogeneous_aggregates && !exempt) CheckList(node);
        VisitChildren(node, exempt);
        break;
      case ExprKind::kMap:
        if (options_.homogeneous_aggregates && !exempt) CheckMap(node);
        VisitChildren(node, exempt);
        break;
      case ExprKind::kStruct:
        VisitChildren(node, exempt);
        break;
      case ExprKind::kComprehension: {
        const Comprehension& loop = ast_.comprehension(node);
        for (const ExprId part : {loop.range, loop.init, loop.condition, loop.step, loop.result}) {
          Visit(part, exempt);
        }
        break;
      }
      default:
        break;
    }
  }

 private:
  void VisitChildren(const Expr& node, bool exempt) {
    for (const Child& child : ast_.children(node)) Visit(child.expr, exempt);
  }

  void VisitCall(ExprId id, bool exempt) {
    const Expr& node = ast_.node(id);
    const std::string_view name = checked_.references[id].name;
    if (options_.duration_literals && name == "duration") CheckConversion(id);
    if (options_.timestamp_literals && name == "timestamp") CheckConversion(id);
    if (options_.regex_literals && name == "matches") CheckRegex(node);
    if (options_.format_literals && name == "format") CheckFormat(id);
    const bool mixed = name == "cel.@block" || (options_.format_literals && name == "format");
    if (!checked_.references[id].namespaced) Visit(node.target, exempt || mixed);
    VisitChildren(node, exempt || mixed);
  }

  // The first argument when it is a literal, else null.
  const Expr* FirstLiteral(const Expr& call) const {
    if (call.count == 0) return nullptr;
    const Expr& argument = ast_.node(ast_.children(call).front().expr);
    return argument.kind == ExprKind::kConst ? &argument : nullptr;
  }

  // Runs the conversion of a literal.
  void CheckConversion(ExprId id) {
    const Expr* literal = FirstLiteral(ast_.node(id));
    if (literal == nullptr) return;
    const Reference& reference = checked_.references[id];
    for (const OverloadDecl* overload : reference.overloads) {
      doc::Tag tag = doc::Tag::kNull;
      if (overload->params.size() != 1 || !TagOf(*overload->params[0], tag)) continue;
      if (tag != literal->value.tag() || overload->spec->call == nullptr) continue;
      base::Arena arena;
      CallContext context{arena};
      context.options = &options_;
      if (!overload->spec->call(context, {&literal->value, 1}).is_error()) return;
      break;
    }
    issues_.Add(literal->position, "invalid " + std::string(reference.name) + " argument");
  }

  void CheckRegex(const Expr& call) {
    const Expr* literal = FirstLiteral(call);
    if (literal == nullptr) return;
    if (literal->value.is_string() && go::RegexBudget::Compile(literal->value.as_string()).ok()) {
      return;
    }
    issues_.Add(literal->position, "invalid matches argument");
  }

  const Type* TypeOf(const Child& child, bool optional) const {
    const Type* type = checked_.types[child.expr];
    if (optional && type->kind == TypeKind::kOptional) return type->params[0];
    return type;
  }

  // An element marked optional must have an optional type by now; dyn is not enough.
  bool CheckOptional(const Child& child, bool optional) {
    const Type& type = *checked_.types[child.expr];
    if (!optional || type.kind == TypeKind::kOptional) return true;
    Mismatch(child.expr, types::kOptional, type);
    return false;
  }

  void CheckList(const Expr& node) {
    const Type* first = nullptr;
    for (const Child& child : ast_.children(node)) {
      if (!CheckOptional(child, child.optional)) return;
      const Type* type = TypeOf(child, child.optional);
      if (first == nullptr) {
        first = type;
      } else if (!TypesEquivalent(*first, *type)) {
        Mismatch(child.expr, *first, *type);
        return;
      }
    }
  }

  void CheckMap(const Expr& node) {
    const Type* first_key = nullptr;
    const Type* first_value = nullptr;
    const auto children = ast_.children(node);
    for (std::size_t i = 0; i + 1 < children.size(); i += 2) {
      const Child& key = children[i];
      const Child& value = children[i + 1];
      const bool optional = key.optional || value.optional;
      if (!CheckOptional(value, optional)) return;
      const Type* key_type = checked_.types[key.expr];
      const Type* value_type = TypeOf(value, optional);
      if (first_key == nullptr) {
        first_key = key_type;
        first_value = value_type;
        continue;
      }
      if (!TypesEquivalent(*first_key, *key_type)) Mismatch(key.expr, *first_key, *key_type);
      if (!TypesEquivalent(*first_value, *value_type)) {
        Mismatch(value.expr, *first_value, *value_type);
      }
    }
  }

  void CheckFormat(ExprId id) {
    const Expr& node = ast_.node(id);
    if (node.target == kNoExpr || node.count != 1) return;
    const Expr& format = ast_.node(node.target);
    const Expr& list = ast_.node(ast_.children(node).front().expr);
    if (format.kind != ExprKind::kConst || !format.value.is_string()) return;
    if (list.kind != ExprKind::kList) return;
    std::vector<FormatArgument> arguments;
    for (const Child& child : ast_.children(list)) arguments.push_back(Describe(child.expr));
    const std::optional<FormatIssue> issue =
        CheckFormatLiteral(format.value.as_string(), arguments, options_.portable_format);
    if (!issue) return;
    issues_.Add(ast_.node(issue->at_call ? id : issue->node).position, issue->message);
  }

  // An argument of format() with the elements of literals inside it.
  FormatArgument Describe(ExprId id) const {
    const Expr& node = ast_.node(id);
    FormatArgument argument;
    argument.type = checked_.types[id];
    argument.node = id;
    if (node.kind == ExprKind::kList || node.kind == ExprKind::kMap) {
      for (const Child& child : ast_.children(node)) {
        argument.children.push_back(Describe(child.expr));
      }
    }
    return argument;
  }

  void Mismatch(ExprId id, const Type& expected, const Type& found) {
    issues_.Add(ast_.node(id).position, "expected type '" + CheckerName(expected) +
                                            "' but found '" + CheckerName(found) + "'");
  }

  const EnvOptions& options_;
  const CheckedAst& checked_;
  const Ast& ast_;
  Issues& issues_;
};

}  // namespace

void Validate(const Env& env, const CheckedAst& checked, Issues& issues) {
  const EnvOptions& options = env.options;
  if (!options.homogeneous_aggregates && !options.duration_literals &&
      !options.timestamp_literals && !options.regex_literals && !options.format_literals) {
    return;
  }
  Validator(env, checked, issues).Visit(checked.ast.root, false);
}

namespace {

class UncheckedResolver {
 public:
  UncheckedResolver(const Env& env, CheckedAst& checked)
      : checked_(checked), ast_(checked.ast), names_(env, checked.ast, checked.pool) {}

  void Visit(ExprId id) {
    if (id == kNoExpr) return;
    const Expr& node = ast_.node(id);
    switch (node.kind) {
      case ExprKind::kIdent:
        VisitIdent(id);
        break;
      case ExprKind::kSelect:
        VisitSelect(id);
        break;
      case ExprKind::kCall:
        VisitCall(id);
        break;
      case ExprKind::kStruct:
        VisitStruct(id);
        [[fallthrough]];
      case ExprKind::kList:
      case ExprKind::kMap:
        for (const Child& child : ast_.children(node)) Visit(child.expr);
        break;
      case ExprKind::kComprehension:
        VisitComprehension(id);
        break;
      case ExprKind::kNone:
      case ExprKind::kConst:
        break;
    }
  }

 private:
  void Set(ExprId id, const ResolvedName& name) {
    Reference& reference = checked_.references[id];
    reference.kind = name.kind;
    reference.name = name.name;
    reference.type = name.kind == Reference::Kind::kTypeValue ? name.type->params[0] : name.type;
    reference.constant = name.constant;
  }

  void VisitIdent(ExprId id) {
    ResolvedName found = names_.Identifier(ast_.node(id).name);
    if (found.kind == Reference::Kind::kNone) {
      found.kind = Reference::Kind::kVariable;
      found.name = ast_.node(id).name;
      found.type = &types::kDyn;
    }
    Set(id, found);
  }

  void VisitSelect(ExprId id) {
    const Expr& node = ast_.node(id);
    const ResolvedName found = node.test_only ? ResolvedName() : names_.Chain(id);
    if (found.kind != Reference::Kind::kNone) {
      Set(id, found);
      return;
    }
    Visit(node.target);
  }

  void VisitCall(ExprId id) {
    const Expr& node = ast_.node(id);
    for (const Child& child : ast_.children(node)) Visit(child.expr);
    Reference& reference = checked_.references[id];
    reference.kind = Reference::Kind::kCall;
    reference.name = node.name;
    const FunctionDecl* function = nullptr;
    if (node.target != kNoExpr) {
      function = names_.NamespacedFunction(node.target, node.name);
      reference.namespaced = function != nullptr;
      if (!reference.namespaced) Visit(node.target);
    }
    if (function == nullptr) function = names_.Function(node.name);
    if (function == nullptr) return;
    reference.function = function;
    reference.name = function->name;
    const bool member = node.target != kNoExpr && !reference.namespaced;
    for (const OverloadDecl& overload : function->overloads) {
      if (overload.member() == member) reference.overloads.push_back(&overload);
    }
  }

  void VisitStruct(ExprId id) {
    const Expr& node = ast_.node(id);
    const ResolvedName found = names_.TypeIdentifier(node.name);
    Reference& reference = checked_.references[id];
    reference.kind = Reference::Kind::kStruct;
    const bool known = found.kind == Reference::Kind::kTypeValue;
    reference.name = known ? found.name : node.name;
    if (known) reference.type = found.type->params[0];
  }

  void VisitComprehension(ExprId id) {
    const Comprehension loop = ast_.comprehension(ast_.node(id));
    Visit(loop.range);
    Visit(loop.init);
    names_.EnterScope();
    names_.Declare(loop.accu_var, &types::kDyn);
    names_.EnterScope();
    names_.Declare(loop.iter_var, &types::kDyn);
    if (!loop.iter_var2.empty()) names_.Declare(loop.iter_var2, &types::kDyn);
    Visit(loop.condition);
    Visit(loop.step);
    names_.LeaveScope();
    Visit(loop.result);
    names_.LeaveScope();
  }

  CheckedAst& checked_;
  Ast& ast_;
  NameResolver names_;
};

}  // namespace

void ResolveUnchecked(const Env& env, Ast ast, CheckedAst& checked) {
  checked.ast = std::move(ast);
  checked.types.assign(checked.ast.size(), &types::kDyn);
  checked.references.assign(checked.ast.size(), {});
  checked.result_type = &types::kDyn;
  UncheckedResolver(env, checked).Visit(checked.ast.root);
}

}  // namespace portcullis::cel
