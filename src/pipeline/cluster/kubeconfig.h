#ifndef PORTCULLIS_CLI_SCAN_KUBECONFIG_H_
#define PORTCULLIS_CLI_SCAN_KUBECONFIG_H_

// Finds the cluster as kubectl does.

#include <string>

#include "kube/config.h"

namespace portcullis::cli {

// Uses `path`, or else $KUBECONFIG, ~/.kube/config or the service account of the Pod.
base::Result<kube::ApiServer> FindApiServer(const std::string& path, const std::string& context);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_SCAN_KUBECONFIG_H_
