#include "mistakes/look_up_arguments.h"

#include <cstddef>
#include <string>

#include "cel/check/env.h"
#include "cel/kyverno/libraries.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "guide/cel_trees.h"

namespace portcullis::mistakes {
namespace {

// Returns the type that a call on `resource` needs for the argument at `index`. Returns null if a
// string is accepted, or if the call has no overload, which the compiler reports.
const cel::Type* TypeInsteadOfString(const cel::Env& env, const cel::Expr& call,
                                     std::size_t index) {
  const cel::FunctionDecl* function = env.FindFunction(call.name);
  if (function == nullptr) return nullptr;
  const cel::Type* needed = nullptr;
  for (const cel::OverloadDecl& overload : function->overloads) {
    if (overload.params.size() != std::size_t{call.count} + 1 ||
        overload.params.front()->name != env.FindVariable("resource")->name)
      continue;
    needed = overload.params[index + 1];
    if (needed->kind == cel::TypeKind::kString) return nullptr;
  }
  return needed;
}

}  // namespace

std::vector<guide::Mistake> MisplacedStrings(std::string_view source,
                                             const guide::KnownVariables& variables,
                                             bool is_namespaced) {
  cel::Ast ast;
  if (!cel::ParseWithAllMacros(source, ast)) return {};
  // Any kind of policy will do here, because all declare the same `resource` functions.
  const auto env = cel::KyvernoEnvironment(cel::KyvernoPolicyKind::kValidating, is_namespaced);
  const std::vector<guide::Members> members = guide::MembersOfNodes(ast, variables);
  const std::string hint =
      is_namespaced
          ? "a namespaced policy reads only its own namespace, so its lookups take no namespace"
          : "";
  std::vector<guide::Mistake> out;
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::Expr& call = ast.node(id);
    if (call.kind != cel::ExprKind::kCall || call.target == cel::kNoExpr ||
        cel::PathOfNode(ast, call.target) != "resource")
      continue;
    for (std::size_t i = 0; i < call.count; ++i) {
      const cel::ExprId argument = ast.children(call)[i].expr;
      const cel::Type* needed = TypeInsteadOfString(*env, call, i);
      if (needed == nullptr || !members[argument].Is(schema::NodeKind::kString)) continue;
      out.push_back({"argument " + std::to_string(i + 1) + " of `resource." +
                         std::string(call.name) + "` must be a " + cel::CheckerName(*needed) +
                         ", but `" + guide::OneLineOf(ast, argument) + "` is a string",
                     hint, call.position});
    }
  }
  return out;
}

}  // namespace portcullis::mistakes
