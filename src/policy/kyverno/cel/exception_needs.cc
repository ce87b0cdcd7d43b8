#include "policy/kyverno/cel/exception_needs.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "doc/accessors.h"

namespace portcullis::policy::kyverno {
namespace {

// Where an expression reads an indexed field: `variable.member`, or `variable.metadata.member`.
struct FieldInCel {
  IndexedField field;
  std::string_view variable;
  bool is_in_metadata;
  std::string_view member;
};
constexpr FieldInCel kFieldsInCel[] = {{kRequestNamespace, "request", false, "namespace"},
                                       {kRequestName, "request", false, "name"},
                                       {kObjectNamespace, "object", true, "namespace"},
                                       {kObjectName, "object", true, "name"}};

// What is known about a condition without evaluating it.
struct ConditionNeeds {
  // The condition is false for a request that does not meet these.
  ExceptionNeeds needs;
  // True if the condition only compares fields with constants. It may then fail, but a false
  // condition after it hides that error. Nothing hides the error of an exceeded cost limit, so a
  // need counts only if all that is evaluated before it is cheap.
  bool is_cheap = true;

  void And(const ConditionNeeds& next) {
    if (is_cheap) needs.And(next.needs);
    is_cheap = is_cheap && next.is_cheap;
  }
};

// Reads one expression. The parser limits the depth of the recursion.
class NeedsReader {
 public:
  explicit NeedsReader(const cel::Ast& ast) : ast_(ast) {}

  ConditionNeeds Read(cel::ExprId id) const {
    const cel::Expr& node = ast_.node(id);
    if (IsConstant(id) || IsField(id)) return {};
    if (node.kind != cel::ExprKind::kCall) return {.needs = {}, .is_cheap = false};
    std::vector<cel::ExprId> operands;
    if (node.target != cel::kNoExpr) operands.push_back(node.target);
    for (const cel::Child& child : ast_.children(node)) operands.push_back(child.expr);
    if (node.name == "!_") return {.needs = {}, .is_cheap = Read(operands.at(0)).is_cheap};
    if (node.name == "_&&_" || node.name == "_||_") return ReadLogic(node.name, operands);
    if (operands.size() != 2) return {.needs = {}, .is_cheap = false};
    if ((node.name == "_==_" || node.name == "_!=_") && IsConstant(operands[0]))
      std::swap(operands[0], operands[1]);
    return ReadComparison(node.name, operands[0], operands[1]);
  }

 private:
  ConditionNeeds ReadLogic(std::string_view name, std::span<const cel::ExprId> operands) const {
    ConditionNeeds out = Read(operands.front());
    for (const cel::ExprId operand : operands.subspan(1)) {
      const ConditionNeeds next = Read(operand);
      if (name == "_&&_") {
        out.And(next);
      } else {
        out.needs.Or(next.needs);
        out.is_cheap = out.is_cheap && next.is_cheap;
      }
    }
    return out;
  }

  ConditionNeeds ReadComparison(std::string_view name, cel::ExprId left, cel::ExprId right) const {
    const bool names_values = name == "_==_" || name == "@in" || name == "startsWith";
    ConditionNeeds out;
    out.is_cheap = (names_values || name == "_!=_") && IsField(left) && IsConstant(right);
    const std::optional<IndexedField> field = IndexedFieldAt(left);
    if (!out.is_cheap || !names_values || !field) return out;
    std::vector<cel::ExprId> values = {right};
    if (name == "@in" && ast_.node(right).kind == cel::ExprKind::kList) {
      values.clear();
      for (const cel::Child& item : ast_.children(ast_.node(right))) values.push_back(item.expr);
    } else if (name == "@in") {
      return out;
    }
    for (const cel::ExprId value : values) {
      const std::optional<std::string_view> text = cel::TextOfNode(ast_, value);
      if (!text) return {};
      out.needs.fields[*field].push_back({std::string(*text), name == "startsWith"});
    }
    return out;
  }

  // Returns true for a literal, or a list of literals.
  bool IsConstant(cel::ExprId id) const {
    const cel::Expr& node = ast_.node(id);
    const auto is_literal = [this](const cel::Child& item) {
      return ast_.node(item.expr).kind == cel::ExprKind::kConst;
    };
    return node.kind == cel::ExprKind::kConst ||
           (node.kind == cel::ExprKind::kList &&
            std::ranges::all_of(ast_.children(node), is_literal));
  }

  // Returns true if the node only reads a part of the request, or tests its presence.
  bool IsField(cel::ExprId id) const {
    const cel::Expr& node = ast_.node(id);
    if (node.kind == cel::ExprKind::kIdent)
      return node.name == "object" || node.name == "oldObject" || node.name == "request";
    if (const auto access = cel::AccessOf(ast_, node))
      return IsField(access->owner) && (!access->is_index() || IsConstant(access->index));
    if (node.kind != cel::ExprKind::kCall) return false;
    const std::span<const cel::Child> arguments = ast_.children(node);
    return node.name == "orValue" && node.target != cel::kNoExpr && arguments.size() == 1 &&
           IsField(node.target) && IsConstant(arguments[0].expr);
  }

  // Returns the operand of `operand.member`, or kNoExpr if the node is something else.
  cel::ExprId ParentOf(cel::ExprId id, std::string_view member) const {
    const cel::Expr& node = ast_.node(id);
    const bool selects = node.kind == cel::ExprKind::kSelect && !node.test_only;
    return selects && node.name == member ? node.target : cel::kNoExpr;
  }

  std::optional<IndexedField> IndexedFieldAt(cel::ExprId id) const {
    for (const FieldInCel& known : kFieldsInCel) {
      cel::ExprId root = ParentOf(id, known.member);
      if (known.is_in_metadata) root = ParentOf(root, "metadata");
      if (ast_.node(root).kind == cel::ExprKind::kIdent && ast_.node(root).name == known.variable)
        return known.field;
    }
    return std::nullopt;
  }

  const cel::Ast& ast_;
};

ExceptionNeeds NeedsOfForm(const Form& form) {
  ConditionNeeds out;
  for (const NamedExpression& condition : form.conditions) {
    if (!condition.expression) break;
    const cel::Ast& ast = condition.expression.program->checked().ast;
    out.And(NeedsReader(ast).Read(ast.root));
  }
  return std::move(out.needs);
}

}  // namespace

ExceptionIndex IndexOfExceptions(std::span<const Attached> exceptions) {
  std::vector<ExceptionIndex::Entry> entries;
  entries.reserve(exceptions.size());
  for (const Attached& attached : exceptions) {
    const PolicyException& exception = *attached.exception;
    ExceptionNeeds needs = NeedsOfForm(attached.form());
    if (attached.with_pod_metadata != nullptr) needs.Or(NeedsOfForm(*attached.with_pod_metadata));
    entries.push_back({&exception.scope, std::move(needs), exception.expires_at_ns});
  }
  return ExceptionIndex(std::move(entries));
}

IndexedValues IndexedValuesOf(PolicyActivation& activation, const ExceptionIndex& index) {
  IndexedValues out;
  for (const FieldInCel& known : kFieldsInCel) {
    doc::Value parent;
    if (!index.Uses(known.field) || !activation.Resolve(known.variable, parent)) continue;
    if (known.is_in_metadata) parent = doc::MapAt(parent, "metadata");
    const doc::Value* value = doc::Member(parent, known.member);
    if (value != nullptr && value->is_string()) out[known.field] = value->as_string();
  }
  return out;
}

}  // namespace portcullis::policy::kyverno
