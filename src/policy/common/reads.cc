#include "policy/common/reads.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "cel/syntax/access.h"
#include "policy/common/expression.h"

namespace portcullis::policy {
namespace {

// Returns the first part of a variable's name, which may have dots, as `authorizer.requestResource`
// does.
std::string_view FirstName(std::string_view name) {
  if (name.starts_with('.')) name.remove_prefix(1);
  return name.substr(0, name.find('.'));
}

}  // namespace

Reads Reads::WholeRequest() {
  return {.object = true,
          .request = true,
          .kind = true,
          .requester = true,
          .roles = true,
          .old_object = true};
}

Reads& Reads::operator|=(const Reads& other) {
  for (bool Reads::* const field :
       {&Reads::object, &Reads::request, &Reads::kind, &Reads::requester, &Reads::roles,
        &Reads::old_object, &Reads::resource_version, &Reads::clock, &Reads::random})
    this->*field = this->*field || other.*field;
  return *this;
}

Reads ReadsOf(std::span<const std::string_view> path) {
  constexpr std::array<std::string_view, 4> kVersion = {"request", "object", "metadata",
                                                        "resourceVersion"};
  if (path.empty() || (path[0] == "request" && path.size() == 1)) return Reads::WholeRequest();
  const std::string_view variable = path[0];
  const std::string_view field = variable == "request" ? path[1] : std::string_view();
  Reads out;
  out.object = variable == "object" || field == "object";
  const std::span<const std::string_view> below = path.subspan(field.empty() ? 1 : 2);
  // All of `request.object`, or of the metadata, includes the owners. All of CEL's `object` does
  // not count, because ReadsOf(Expression) sees which keys are selected from it later.
  const bool has_kind = below.empty() ? !field.empty()
                                      : below[0] == "kind" || below[0] == "apiVersion" ||
                                            (below[0] == "metadata" &&
                                             (below.size() == 1 || below[1] == "ownerReferences"));
  out.kind = field == "kind" || field == "resource" || field == "requestKind" ||
             field == "requestResource" || (out.object && has_kind);
  out.roles = field == "roles" || field == "clusterRoles";
  out.requester = out.roles || field == "userInfo" || field == "options" || field == "uid" ||
                  variable == "authorizer" || variable == "serviceAccountName" ||
                  variable == "serviceAccountNamespace";
  out.old_object = variable == "oldObject" || field == "oldObject";
  out.resource_version = std::ranges::equal(path, kVersion);
  out.request = out.requester || out.old_object || variable == "request" || variable == "images" ||
                variable == "namespaceObject";
  return out;
}

Reads ReadsOf(const Expression& expression) {
  Reads out;
  if (!expression) return out;
  const cel::CheckedAst& checked = expression.program->checked();
  const cel::Ast& ast = checked.ast;
  // Maps each node to the node that selects a key from it, such as `a` to `a.b`.
  std::vector<cel::ExprId> selected_by(ast.size(), cel::kNoExpr);
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const auto access = cel::AccessOf(ast, ast.node(id));
    if (!access || !access->key) continue;
    selected_by[access->owner] = id;
    // The owner may be a variable that holds the object.
    out.kind = out.kind || access->key == "kind" || access->key == "ownerReferences";
  }
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::Reference& reference = checked.references[id];
    for (const cel::OverloadDecl* overload : reference.overloads) {
      out.clock = out.clock || (overload->spec->flags & cel::kReadsClock) != 0;
      out.random = out.random || (overload->spec->flags & cel::kRandom) != 0;
    }
    if (reference.kind != cel::Reference::Kind::kVariable) continue;
    std::vector<std::string_view> path = {FirstName(reference.name)};
    for (cel::ExprId at = selected_by[id]; at != cel::kNoExpr; at = selected_by[at])
      path.push_back(cel::AccessOf(ast, ast.node(at)).value_or(cel::Access()).key.value_or(""));
    out |= ReadsOf(path);
  }
  return out;
}

Reads ReadsOf(const std::vector<NamedExpression>& expressions) {
  Reads out;
  for (const NamedExpression& one : expressions) out |= ReadsOf(one.expression);
  return out;
}

}  // namespace portcullis::policy
