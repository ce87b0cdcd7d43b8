#ifndef PORTCULLIS_PIPELINE_CLUSTER_KUBECONFIG_H_
#define PORTCULLIS_PIPELINE_CLUSTER_KUBECONFIG_H_

// Finds the cluster's API server as kubectl does.

#include <string>

#include "kube/config.h"

namespace portcullis::pipeline {

// Reads the kubeconfig at `path`. If `path` is empty, it uses $KUBECONFIG, ~/.kube/config or the
// service account of the Pod.
base::Result<kube::ApiServer> FindApiServer(const std::string& path, const std::string& context);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_KUBECONFIG_H_
