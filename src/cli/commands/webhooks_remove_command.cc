// `webhooks remove`: the first step of uninstalling a server that registers its webhooks itself.

#include <cstdio>

#include "cli/commands/commands.h"
#include "controllers/registration/unregister.h"
#include "kube/config.h"
#include "report/output.h"
#include "webhooks/generate.h"

namespace portcullis::cli {

int RunWebhooksRemove(const Args& args) {
  webhooks::WebhookTarget target;
  if (!webhooks::ReadService(args.service, target)) {
    std::fputs("error: --service: NAMESPACE/NAME is expected\n", stderr);
    return kExitInput;
  }
  if (args.kubeconfig.empty() && !args.serve.in_cluster) {
    std::fputs("error: no cluster given: pass --kubeconfig or --in-cluster\n", stderr);
    return kExitInput;
  }
  const auto remove = [&]() -> base::Result<void> {
    PC_ASSIGN(const kube::ApiServer cluster,
              args.serve.in_cluster ? kube::InClusterServer()
                                    : kube::ReadKubeconfigs({args.kubeconfig}, args.context,
                                                            kube::Attendance::kAttended));
    return controllers::Unregister(
        cluster, target.service_namespace, target.service_name,
        [](std::string_view path) { report::PrintLine("deleted " + std::string(path), stdout); },
        [](std::string_view problem) {
          report::PrintLine("warning: policies may still look ready: " + std::string(problem),
                            stderr);
        });
  };
  const base::Result<void> removed = remove();
  if (removed.ok()) return kExitClean;
  report::PrintLine("error: " + removed.error().message, stderr);
  return kExitInput;
}

}  // namespace portcullis::cli
