#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_CLUSTER_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_CLUSTER_H_

// What `convert --cluster` reads from a cluster. One thread.

#include <string>
#include <vector>

#include "base/arena.h"
#include "cli/args/args.h"
#include "convert/convert.h"
#include "convert/repository/inputs.h"
#include "pipeline/inputs/diagnostics.h"

namespace portcullis::cli {

// The settings under which the classic policies run, which `convert --to native` must build in.
struct ConvertInstallation {
  std::string engine;  // "Kyverno" or "Portcullis"; empty: none was found, so these are defaults
  convert::Exemptions exemptions = {{"kube-system", "kube-node-lease"}};
  std::vector<std::string> exception_namespaces;  // may have `*`
};

// Adds the cluster's policies, exceptions and CRDs to `inputs`. With `--to native`, it returns the
// settings of Kyverno while that runs, and otherwise those of Portcullis. They live in `arena`.
ConvertInstallation ReadClusterToConvert(const Args& args, convert::Inputs& inputs,
                                         DiagnosticSink& sink, base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_CLUSTER_H_
