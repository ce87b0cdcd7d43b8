#ifndef PORTCULLIS_PIPELINE_SESSION_DEPLOYMENT_CHECKS_H_
#define PORTCULLIS_PIPELINE_SESSION_DEPLOYMENT_CHECKS_H_

// Checks a manifest against the target cluster, beyond the rules of its kind: whether the cluster
// serves the API, what the object's Namespace enforces, and what server-side apply rejects.

#include <string>
#include <string_view>
#include <vector>

#include "apiserver/warning.h"
#include "base/arena.h"
#include "engine/manifest.h"
#include "input/document.h"
#include "pipeline/inputs/options.h"
#include "project/repository_reader.h"
#include "provider/providers.h"

namespace portcullis::pipeline {

// Returns true if the rules of server-side apply must be checked for the document. That is always
// so if the user asks for it. With strict validation, it is also so for a built-in kind that breaks
// those rules, if Flux or Argo CD applies the document server-side. Call it only on the thread that
// owns `reader`.
bool IsServerSide(const Options& options, const input::Document& document,
                  project::RepositoryReader& reader);

// The inputs for checking one manifest against the target cluster. This is not the Kubernetes kind.
struct Deployment {
  const input::Document& document;
  const schema::TypeTable& types;
  const provider::Namespaces* namespaces;  // as seen from the document; may be null
  ValidateMode mode;
  bool is_server_side;
  // Receives `PATH: TEXT` for each problem that is only advice in this mode.
  std::vector<apiserver::Warning>& advice;
  // True if --check-pods evaluates the Pod itself, so that no guesses about the Pod are needed.
  bool checks_pod;
};

// Adds errors to the validation result in `result`. With strict validation, it also adds warnings
// to `problems` for anything that the cluster may reject later, or may reject depending on the
// objects that it holds.
void CheckDeployment(const Deployment& deployment, engine::ManifestResult& result,
                     input::Diagnostics& problems, base::Arena& arena);

// Returns the name of the object's Namespace if the object fails a policy and the Namespace
// enforces the level `privileged`. Otherwise returns an empty string.
std::string_view PrivilegedNamespaceOf(const Deployment& deployment,
                                       const engine::ManifestResult& result);
// Turns the failures in `result` into warnings. It is meant for a run that checks the Pod Security
// Standards only because it has no policies.
void ExcusePrivileged(engine::ManifestResult& result, base::Arena& arena);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_DEPLOYMENT_CHECKS_H_
