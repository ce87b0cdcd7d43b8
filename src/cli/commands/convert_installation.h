#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_INSTALLATION_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_INSTALLATION_H_

// The settings under which the classic policies run, which `convert --to native` must build in.

#include <string>
#include <vector>

#include "base/arena.h"
#include "convert/convert.h"

namespace portcullis::background {
class ClusterClient;
}

namespace portcullis::cli {

struct ConvertInstallation {
  std::string engine;  // "Kyverno" or "Portcullis"; empty: none was found, so these are defaults
  convert::Exemptions exemptions = {{"kube-system", "kube-node-lease"}};
  std::vector<std::string> exception_namespaces;  // may have `*`
};

// That of Kyverno while it runs, and otherwise that of Portcullis. Blocks.
base::Result<ConvertInstallation> ReadConvertInstallation(background::ClusterClient& client,
                                                          base::Arena& arena);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_INSTALLATION_H_
