#ifndef PORTCULLIS_PIPELINE_SESSION_DEPLOYMENT_CHECKS_H_
#define PORTCULLIS_PIPELINE_SESSION_DEPLOYMENT_CHECKS_H_

// What the target cluster would say about a manifest beyond the rules of its kind: whether it
// serves the API, what the object's Namespace enforces, and what server-side apply rejects.

#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "engine/manifest.h"
#include "input/document.h"
#include "pipeline/inputs/options.h"
#include "project/repository_reader.h"
#include "provider/providers.h"

namespace portcullis::pipeline {

// Whether to apply the rules of server-side apply: on request, and where validation counts also to
// what Flux deploys, or Argo CD with that option. For the thread that owns `reader`.
bool IsServerSide(const Options& options, const input::Document& document,
                  project::RepositoryReader& reader);

struct Deployment {
  const input::Document& document;
  const schema::TypeTable& types;
  const provider::Namespaces* namespaces;  // as seen from the document; may be null
  ValidateMode mode;
  bool is_server_side;
  std::vector<std::string>& advice;  // `PATH: TEXT`, for what is no warning in this mode
  bool checks_pod;                   // --check-pods judges the Pod itself, so nothing is guessed
};

// Adds errors to the validation in `result`. Where validation counts, it also adds to `problems` a
// warning for what the cluster may reject later, or depending on its own objects.
void CheckDeployment(const Deployment& deployment, engine::ManifestResult& result,
                     input::Diagnostics& problems, base::Arena& arena);

// The name of the object's Namespace, if the object fails and that enforces the level `privileged`.
std::string_view PrivilegedNamespaceOf(const Deployment& deployment,
                                       const engine::ManifestResult& result);
// For a run that checks the Pod Security Standards only because it has no policies: turns the
// failures into warnings.
void ExcusePrivileged(engine::ManifestResult& result, base::Arena& arena);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_DEPLOYMENT_CHECKS_H_
