#include "pipeline/cluster/cluster_kinds.h"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "background/cluster/cluster_client.h"
#include "doc/edit.h"
#include "json/json.h"
#include "pipeline/cluster/cluster_version.h"
#include "pipeline/cluster/kubeconfig.h"
#include "telemetry/log.h"

namespace portcullis::pipeline {
namespace {

ClusterCrd ClusterCrdOf(const doc::Value& object) {
  base::Arena arena;
  const doc::Value* found = doc::Member(object, "spec");
  const doc::Value spec = found == nullptr ? doc::Value::EmptyMap() : *found;
  const doc::Value* names = doc::Member(spec, "names");
  ClusterCrd crd{std::string(spec.StringAt("group")),
                 std::string(names == nullptr ? "" : names->StringAt("kind")),
                 {},
                 json::ToString(doc::WithoutEntry(arena, object, "status"))};
  for (const doc::Value& version : doc::Items(spec, "versions")) {
    const doc::Value* served = version.Find("served");
    if (served != nullptr && served->is_bool() && served->as_bool())
      crd.versions.emplace_back(version.StringAt("name"));
  }
  return crd;
}

base::Result<std::vector<ClusterCrd>> AskCluster(const Options& options, DiagnosticSink& sink) {
  constexpr int kCrdsPerPage = 20;  // a CRD can exceed a megabyte
  PC_ASSIGN(kube::ApiServer server, FindApiServer(options.kubeconfig, options.context));
  telemetry::Log log(sink.console().log_descriptor(), telemetry::LogFormat::kText);
  background::ClusterClient client(std::move(server), log, 0);
  PC_TRY(TargetClusterVersion(options, client, sink));
  const background::ApiResource resource{"apiextensions.k8s.io", "v1", "customresourcedefinitions",
                                         "CustomResourceDefinition"};
  std::vector<ClusterCrd> crds;
  PC_TRY(client.List(resource, {.page_size = kCrdsPerPage}, [&](const doc::Value& object) {
    base::Arena arena;
    crds.push_back(ClusterCrdOf(resource.Typed(object, arena)));
    return true;
  }));
  return crds;
}

}  // namespace

std::vector<ClusterCrd> ReadClusterKinds(const Options& options, DiagnosticSink& sink) {
  if (!options.apply.from_cluster) return {};
  auto crds = AskCluster(options, sink);
  if (crds.ok()) return std::move(crds).value();
  sink.Error({crds.error().code, "--from-cluster: " + crds.error().message});
  return {};
}

}  // namespace portcullis::pipeline
