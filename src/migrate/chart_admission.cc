#include "migrate/chart_admission.h"

#include <memory>
#include <string_view>
#include <utility>

#include "doc/literals.h"
#include "engine/manifest.h"
#include "match/match_resources.h"
#include "policy/common/verdict.h"
#include "yaml/yaml.h"

namespace portcullis::migrate {
namespace {

// Returns the chart's objects, and one Pod for each Deployment. It leaves out Helm hooks, because
// they do not run while Kyverno enforces.
base::Result<std::vector<Value>> ChartObjects(const std::vector<std::string>& manifests,
                                              base::Arena& arena) {
  std::vector<Value> out;
  for (const std::string& text : manifests) {
    yaml::Splitter splitter(text);
    for (yaml::Chunk chunk;;) {
      PC_ASSIGN(const bool has_chunk, splitter.Next(&chunk));
      if (!has_chunk) break;
      PC_ASSIGN(const Value object, yaml::Parse(chunk.text, arena));
      if (!object.is_map() || !AnnotationOf(object, "helm.sh/hook").empty()) continue;
      out.push_back(object);
      if (object.StringAt("kind") != "Deployment") continue;
      const Value pod = MapAt(MapAt(object, "spec"), "template");
      doc::MapBuilder metadata(MapAt(pod, "metadata"));
      for (const std::string_view field : {"name", "namespace"})
        metadata.Set(field, FieldAt(object, {"metadata", field}));
      out.push_back(MapWithoutUnset(arena, {{"apiVersion", "v1"},
                                            {"kind", "Pod"},
                                            {"metadata", metadata.Build(arena)},
                                            {"spec", MapAt(pod, "spec")}}));
    }
  }
  return out;
}

// Returns a copy of the cache in which policies find the Namespace `object`, which does not exist
// yet. The result borrows `object`.
std::shared_ptr<const lookup::Cache> CacheWith(const lookup::Cache* cache, const Value& object) {
  auto cached = std::make_shared<lookup::CachedObject>();
  cached->name = NameOf(object);
  cached->value = object;
  auto kind = std::make_shared<lookup::CachedKind>();
  kind->version = "v1";
  kind->resource = "namespaces";
  kind->kind = "Namespace";
  kind->is_synced = true;
  kind->objects.push_back(std::move(cached));
  auto out = std::make_shared<lookup::Cache>(cache == nullptr ? lookup::Cache() : *cache);
  out->look_ups.insert(out->look_ups.begin(), std::move(kind));
  return out;
}

std::string PolicySubject(const policy::PolicyInfo& policy) {
  return policy.kind + " " + (policy.ns.empty() ? "" : policy.ns + "/") + policy.name;
}

// Reports the objects that policies would generate in the namespace of Portcullis, because they
// outlive the migration. A second PodDisruptionBudget, for example, makes each eviction of a
// replica fail.
base::Result<void> CheckGeneratedForChart(background::Evaluator& evaluator,
                                          const match::AdmissionRequest& request,
                                          const std::string& ns, Findings& findings) {
  engine::Options options;
  options.purpose = policy::Purpose::kBackground;
  PC_ASSIGN(const engine::Answer answer, evaluator.Evaluate(request, options));
  for (const policy::ProducedObject& produced : answer.produced) {
    if (produced.kind != policy::ProducedObject::Kind::kGenerated ||
        MetadataField(produced.object, "namespace") != ns)
      continue;
    findings.Attention("chart-triggers", PolicySubject(*produced.policy),
                       "it generates these objects in the namespace of Portcullis, and they stay "
                       "after the migration; unless you want them, add [*/*," +
                           ns + ",*] to Kyverno's resourceFilters before you install Portcullis",
                       Describe(produced.object));
  }
  return {};
}

// Reports if policies would deny the creation of one object of the chart, or generate objects for
// it in the namespace `ns`.
base::Result<void> CheckChartObject(background::Evaluator& evaluator, const Value& object,
                                    const Value& user, const std::string& ns, Findings& findings) {
  base::Arena arena;
  const background::Catalog& catalog = *evaluator.view().catalog;
  engine::ManifestOptions creation;
  creation.facts.user_info = user;
  PC_ASSIGN(const match::AdmissionRequest request,
            engine::RequestOf(catalog.snapshot(), object, {}, arena, creation));
  PC_ASSIGN(const bool is_exempt, evaluator.IsExempt(request));
  if (!is_exempt) PC_TRY(CheckGeneratedForChart(evaluator, request, ns, findings));
  engine::Options options;
  options.hear_all = true;
  options.only = [is_exempt](const policy::PolicyInfo& info) {
    return !is_exempt || info.type->family == policy::Family::kNative;
  };
  PC_ASSIGN(const engine::Answer answer, evaluator.Evaluate(request, options));
  if (answer.allowed) return {};
  bool is_reported = false;
  for (const policy::ResultRow& row : answer.rows) {
    if (row.outcome != policy::Outcome::kFail || !policy::Refuses(row.action)) continue;
    is_reported = true;
    findings.Attention("chart-denied", PolicySubject(*row.policy),
                       "it denies these objects of the chart of Portcullis; change "
                       "my-values.yaml, or exempt them",
                       Describe(object));
  }
  if (!is_reported)
    findings.Note("chart-unchecked", "Chart",
                  "a policy cannot be evaluated for these objects, and may deny them",
                  Describe(object));
  return {};
}

}  // namespace

base::Result<void> CheckChartAdmission(const Survey& survey,
                                       const std::vector<std::string>& manifests,
                                       Findings& findings) {
  base::Arena arena;
  PC_ASSIGN(std::vector<Value> objects, ChartObjects(manifests, arena));
  background::PolicyView view = *survey.view;
  view.excluded_namespaces.clear();
  const std::string& ns = survey.found.portcullis.ns;
  PC_ASSIGN(const Value stored, survey.client.Get("/api/v1/namespaces/" + ns, arena));
  if (stored.is_null()) {
    // These are the labels that `helm --create-namespace` gives the Namespace.
    const Value labels =
        MapWithoutUnset(arena, {{"name", ns}, {"kubernetes.io/metadata.name", ns}});
    objects.push_back(MapWithoutUnset(
        arena, {{"apiVersion", "v1"},
                {"kind", "Namespace"},
                {"metadata", MapWithoutUnset(arena, {{"name", ns}, {"labels", labels}})}}));
    view.cache = CacheWith(view.cache.get(), objects.back());
    // The selector is matched here, because Evaluator::IsExempt would ask the API server for the
    // labels of the missing Namespace.
    Value& selector = view.selectors.namespace_selector;
    if (selector.is_map() && match::LabelSelector::Compile(selector).Matches(labels)) selector = {};
  }
  const Value user = MapWithoutUnset(
      arena, {{"username", "installer"},
              {"groups", doc::MakeStringList(arena, CommaItems("system:authenticated"))}});
  background::Evaluator evaluator(survey.client, view, background::Evaluator::Use::kReport);
  for (const Value& object : objects)
    PC_TRY(CheckChartObject(evaluator, object, user, ns, findings));
  return {};
}

}  // namespace portcullis::migrate
