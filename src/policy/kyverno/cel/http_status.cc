#include "policy/kyverno/cel/http_status.h"

#include <algorithm>
#include <string>

#include "cel/syntax/access.h"
#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"

namespace portcullis::policy::kyverno {
namespace {

// Returns the value whose field `statusCode` the node selects, or kNoExpr.
cel::ExprId OwnerOfStatusCode(const cel::Ast& ast, const cel::Expr& node) {
  const auto access = cel::AccessOf(ast, node);
  return access && access->key == "statusCode" && !access->is_test ? access->owner : cel::kNoExpr;
}

bool ReadsStatusCode(std::string_view source) {
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(source, ast)) return false;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::ExprId owner = OwnerOfStatusCode(ast, ast.node(id));
    if (owner == cel::kNoExpr) continue;
    // The object may have a field of that name, and a variable may have that name.
    const std::string path = cel::PathOfNode(ast, owner);
    const std::string root = path.substr(0, path.find('.'));
    if (root != "object" && root != "namespaceObject" && path != "variables") return true;
  }
  return false;
}

}  // namespace

void HttpUse::Add(const Expression& expression) {
  if (!expression) return;
  sources_.push_back(expression.source);
  calls_ = calls_ || std::ranges::count(expression.program->variables(), "http") != 0;
}

bool HttpUse::IgnoresStatus() const {
  return calls_ && std::ranges::none_of(sources_, ReadsStatusCode);
}

}  // namespace portcullis::policy::kyverno
