// `webhooks remove`: the first step of uninstalling a server that registers its webhooks itself.

#include <cstdio>

#include "cli/commands/commands.h"
#include "controllers/registration/unregister.h"
#include "kube/config.h"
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
        [](std::string_view path) {
          std::printf("deleted %.*s\n", static_cast<int>(path.size()), path.data());
        },
        [](std::string_view problem) {
          std::fprintf(stderr, "warning: policies may still look ready: %.*s\n",
                       static_cast<int>(problem.size()), problem.data());
        });
  };
  const base::Result<void> removed = remove();
  if (removed.ok()) return kExitClean;
  std::fprintf(stderr, "error: %s\n", removed.error().message.c_str());
  return kExitInput;
}

}  // namespace portcullis::cli
