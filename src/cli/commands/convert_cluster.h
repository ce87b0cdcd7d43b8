#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_CLUSTER_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_CLUSTER_H_

// Reads the inputs of `convert --cluster` from a cluster. Not thread-safe.

#include <string>
#include <vector>

#include "base/arena.h"
#include "cli/args/args.h"
#include "convert/convert.h"
#include "convert/repository/inputs.h"
#include "pipeline/inputs/diagnostics.h"

namespace portcullis::cli {

// Holds the settings of the installed engine that runs the classic policies. `convert --to native`
// must build these settings into the policies that it writes.
struct ConvertInstallation {
  // "Kyverno" or "Portcullis". If neither was found, this is empty and the other members have their
  // defaults.
  std::string engine;
  convert::Exemptions exemptions = {{"kube-system", "kube-node-lease"}};
  std::vector<std::string> exception_namespaces;  // may contain `*`
};

// Adds the cluster's policies, exceptions and CRDs to `inputs`. With `--to native`, it returns
// Kyverno's settings if Kyverno is running, and otherwise those of Portcullis. The settings are
// allocated in `arena`.
ConvertInstallation ReadClusterToConvert(const Args& args, convert::Inputs& inputs,
                                         DiagnosticSink& sink, base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_CLUSTER_H_
