// Finds what Portcullis refuses in a CEL policy that compiles: a namespaced policy's use of the
// global context or of another namespace's Secrets.

#include "policy/kyverno/cel/unsupported.h"

#include <string>
#include <string_view>

#include "doc/accessors.h"

namespace portcullis::policy::kyverno {
namespace {

// Adds an error for each Secret in `list` that belongs to another namespace. The items are names,
// or objects with a `name`.
void RefuseForeignSecrets(const doc::Value& owner, const std::string& path, std::string_view list,
                          const std::string& own_namespace, FieldErrors& errors) {
  const auto items = doc::Items(owner, list);
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::string_view name =
        items[i].is_string() ? items[i].as_string() : items[i].StringAt("name");
    const std::size_t slash = name.find('/');
    if (slash == std::string_view::npos || name.substr(0, slash) == own_namespace) continue;
    errors.Forbidden(Index(Child(path, list), i),
                     "a namespaced policy can use only the Secrets of its own namespace");
    errors.HelpWithLast("copy the Secret to " + own_namespace + ", and write only its name");
  }
}

}  // namespace

FieldErrors FindUnsupported(const PolicyCommon& policy, const doc::Value& spec) {
  FieldErrors errors;
  const std::string& ns = policy.info.ns;
  if (ns.empty()) return errors;
  if (policy.reads_global_context) {
    errors.Forbidden("spec", "globalContext.* is not allowed in namespaced policies");
    errors.HelpWithLast("make it a cluster-wide policy, or use resource.Get");
  }
  RefuseForeignSecrets(doc::MapAt(spec, "credentials"), "spec.credentials", "secrets", ns, errors);
  const auto attestors = doc::Items(spec, "attestors");
  for (std::size_t i = 0; i < attestors.size(); ++i) {
    RefuseForeignSecrets(doc::MapAt(attestors[i], {"cosign", "source"}),
                         Index("spec.attestors", i) + ".cosign.source", "PullSecrets", ns, errors);
  }
  return errors;
}

}  // namespace portcullis::policy::kyverno
