#include "pipeline/cluster/live_cluster.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "base/count_text.h"
#include "doc/accessors.h"
#include "go/url.h"
#include "json/json.h"
#include "kube/reflector.h"
#include "lookup/blocking_runner.h"
#include "model/exception.h"
#include "pipeline/cluster/cluster_version.h"
#include "pipeline/cluster/kubeconfig.h"
#include "policy/common/kinds.h"
#include "report/findings.h"
#include "report/output.h"
#include "schema/kubernetes_version.h"
#include "schema/openapi_document.h"
#include "server/crd_schemas.h"
#include "server/discovery.h"
#include "server/stored_objects.h"
#include "yaml/yaml.h"

namespace portcullis::pipeline {
namespace {

using background::ApiResource;
using background::PolicyEntry;
using background::ResourcePtr;
using background::RuleType;
using doc::Value;
using kube::MetadataField;

constexpr std::size_t kScanLookupBytes = std::size_t{512} << 20;

// Appends to `rules` the policy's match rules that a stored object can match. Kinds of aggregated
// APIs have no CRD, so classic policies know them only by kind. Their resource names are taken from
// `served`.
void AddScanRules(const PolicyEntry& policy, const policy::IndexEntry& index,
                  const background::ApiResources& served, std::vector<match::Rule>& rules) {
  constexpr unsigned kCreateBit = BitOf(match::Operation::kCreate);
  for (const match::Rule& rule : policy.resources) {
    if ((rule.operations & kCreateBit) != 0) rules.push_back(rule);
  }
  for (const policy::IndexEntry::KindUse& use : index.kinds) {
    if (use.kind.empty() || (use.operations & kCreateBit) == 0) continue;
    match::Rule rule;
    rule.groups = {use.group};
    rule.versions = {use.version};
    for (const ResourcePtr& resource : served.all()) {
      if (resource->kind == use.kind) rule.resources.emplace_back().resource = resource->plural;
    }
    rules.push_back(std::move(rule));
  }
}

// Returns true if the rule may match a resource of `group`, an API group whose discovery failed.
bool MayMatchGroup(const match::Rule& rule, std::string_view group,
                   const background::ApiResources& served) {
  if (std::ranges::count(rule.groups, group) != 0) return true;
  if (!rule.groups.empty() && std::ranges::count(rule.groups, "*") == 0) return false;
  return rule.resources.empty() ||
         std::ranges::any_of(rule.resources, [&](const match::ResourcePattern& pattern) {
           return std::ranges::none_of(served.all(), [&](const ResourcePtr& one) {
             return one->plural == pattern.resource;
           });
         });
}

// Returns the cluster's exception without its references to policies that the run was not given, or
// null if it has no other.
Value ForGivenPolicies(Value exception, const Inputs& inputs, base::Arena& arena) {
  std::set<std::uint64_t> given;  // the addresses of the references
  for (const model::PolicyReference& reference : model::DecodeException(exception).references) {
    const auto is_named = [&reference](const auto& one) {
      return policy::FindPolicyKind(one.first.kind) != nullptr &&
             reference.Names(model::PolicyId::Of(one.first.root));
    };
    if (std::ranges::any_of(inputs.policy_documents(), is_named))
      given.insert(reference.item.bits());
  }
  if (given.empty()) return Value::Null();
  for (const char* list : {"exceptions", "policyRefs"}) {
    doc::ListBuilder kept;
    for (const Value& item : doc::Items(doc::MapAt(exception, "spec"), list)) {
      if (given.contains(item.bits())) kept.Add(item);
    }
    if (!kept.items().empty())
      exception = doc::SetAt(arena, exception, doc::Path{"spec", list}, kept.Build(arena)).value();
  }
  return exception;
}

}  // namespace

std::string StoredYaml(const Value& object) {
  base::Arena arena;
  return yaml::ToString(
      doc::RemoveAt(arena, object, doc::Path{"metadata", "managedFields"}).value_or(object),
      {.sort_keys = true});
}

std::string StoredPath(const ApiResource& resource, const std::string& ns,
                       const std::string& name) {
  return resource.name() + "/" + (ns.empty() ? "" : ns + "/") + name;
}

namespace {

// Fetches an OpenAPI document from the cluster when a mutation first needs it. Find blocks during
// the request, and is thread-safe.
class SchemasOnDemand {
 public:
  explicit SchemasOnDemand(std::weak_ptr<LiveCluster> cluster) : cluster_(std::move(cluster)) {}

  schema::ClusterSchema Find(schema::GroupVersion version, std::string_view kind) {
    const std::string path = schema::OpenApiDocument::PathOf(version);
    const std::lock_guard lock(mutex_);
    if (!documents_.contains(path)) documents_.emplace(path, Read(path));
    const Document& document = documents_.at(path);
    if (!document.ok()) return {.problem = document.error().message};
    return schema::OpenApiDocument::Find(*document, version, kind);
  }

 private:
  using Document = base::Result<std::shared_ptr<const schema::OpenApiDocument>>;

  Document Read(const std::string& path) const {
    const std::shared_ptr<LiveCluster> cluster = cluster_.lock();
    if (cluster == nullptr) return background::Transient("the cluster is no longer connected");
    base::Arena arena;
    const kube::ApiAnswer answer = cluster->client().Call({.target = path}, arena);
    if (!answer.ok()) return background::ErrorOf("read " + path, answer);
    return schema::OpenApiDocument::Read(answer.object);
  }

  const std::weak_ptr<LiveCluster> cluster_;
  std::mutex mutex_;
  std::map<std::string, Document> documents_;  // by path
};

}  // namespace

std::shared_ptr<LiveCluster> LiveCluster::Connect(const Options& options, DiagnosticSink& sink) {
  const auto fail = [&](const base::Error& error) {
    sink.Error(error);
    return nullptr;
  };
  auto server = FindApiServer(options.kubeconfig, options.context);
  if (!server.ok()) return fail(server.error());
  const std::string address = server->host + ":" + std::to_string(server->port);
  auto cluster = std::make_shared<LiveCluster>(options, sink, std::move(server).value());
  const auto remote = lookup::NewCommandService(options.registry);
  if (!remote.ok()) return fail(remote.error());
  cluster->client_.access().remote = *remote;
  if (const auto found = cluster->client_.Discover(); !found.ok()) {
    base::Error error(found.error().code, address + ": " + found.error().message);
    error.hint =
        error.code == base::ErrorCode::kForbidden
            ? "check your login with `kubectl auth whoami`; this command needs get and list"
            : "check the cluster with `kubectl cluster-info`, or choose another with --context";
    return fail(error);
  }
  if (const auto known = TargetClusterVersion(options, cluster->client_, sink); !known.ok())
    sink.Advice({known.error().code,
                 known.error().message + "; assuming Kubernetes " + schema::KubernetesName()});
  cluster->ChooseNamespaces();
  return cluster;
}

LiveCluster::LiveCluster(const Options& options, DiagnosticSink& sink, kube::ApiServer server)
    : options_(options),
      sink_(sink),
      log_(sink.console().log_descriptor(), telemetry::LogFormat::kText),
      client_(std::move(server), log_, kScanLookupBytes) {
  client_.access().allowed = {{"", std::string(lookup::kEveryResource), ""}};
}

void LiveCluster::ChooseNamespaces() {
  const bool by_namespace = options_.scan.shard_by == "namespace";
  for (const std::string& name : options_.scan.namespaces) {
    // Listing objects in a misspelled namespace succeeds, so check that the namespace exists. A
    // tenant may lack the permission for this check, so its failure is ignored.
    const auto found = client_.Get("/api/v1/namespaces/" + go::PathEscape(name), arena_);
    if (found.ok() && found->is_null())
      sink_.Error({base::ErrorCode::kNotFound, "the cluster has no namespace " + name});
    if (!by_namespace || IsInShard(name, {})) namespaces_.insert(name);
  }
  if (!options_.scan.namespaces.empty() || options_.scan.cluster_scoped_only) return;
  if (!by_namespace) {
    namespaces_.emplace();
    return;
  }
  const auto listed = client_.List(
      {"", "v1", "namespaces", "Namespace"}, {.metadata_only = true}, [&](const Value& object) {
        if (const std::string_view name = MetadataField(object, "name"); IsInShard(name, {}))
          namespaces_.emplace(name);
        return true;
      });
  if (!listed.ok()) sink_.Error(listed.error());
}

LiveCluster::StoredObjects LiveCluster::AddDefinitions(Inputs& inputs) {
  StoredObjects crds;
  if (!options_.scan.cluster_policies && options_.policies.empty()) return crds;
  const world::ExceptionSettings& settings = inputs.builder().exceptions();
  const bool has_exception_settings = !settings.is_default() || !settings.trusts_by_default;
  std::size_t exceptions = 0;
  for (const lookup::ClusterResource& kind :
       server::WantedResources(client_.resources()->discovery(), /*native=*/true)) {
    const bool is_crd = kind.kind == "CustomResourceDefinition";
    const bool is_exception = kind.kind == "PolicyException";
    if (kind.is_data || (kind.required && !options_.scan.cluster_policies &&
                         (!is_exception || !has_exception_settings)))
      continue;
    const auto add = [&](Value object) {
      // Skip exceptions in namespaces that are not read. The builder would warn about each one, but
      // what other users have stored is no fault of this run.
      if (is_exception && !settings.Reads(MetadataField(object, "namespace"))) {
        inputs.builder().AddUnreadException(object);
        return true;
      }
      base::Arena arena;
      if (is_exception && !options_.scan.cluster_policies) {
        object = ForGivenPolicies(object, inputs, arena);
        if (object.is_null()) return true;
      }
      const auto stored = server::StoreDocument(kind, object, nullptr).object;
      if (stored == nullptr) return true;
      exceptions += is_exception ? 1 : 0;
      if (is_crd) crds.push_back(stored);
      // Two API groups have a kind PolicyException. The input's name must identify the document, so
      // it includes the apiVersion.
      inputs.AddClusterText(
          stored->place + (is_exception ? " (" + kind.api_version + ")" : ""),
          is_crd ? stored->text : StoredYaml(doc::WithoutEntry(arena, object, "status")));
      return true;
    };
    constexpr int kDefinitionsPerPage = 20;  // a CRD can exceed a megabyte
    const auto resource = client_.ResourceOf(kind.api_version, kind.kind);
    const auto listed = resource.ok()
                            ? client_.List(**resource, {.page_size = kDefinitionsPerPage}, add)
                            : base::Result<void>(resource.error());
    if (listed.ok()) continue;
    // Tenants cannot list CRDs or GlobalContextEntries, and most policies need neither.
    const bool is_optional = !kind.required && !options_.scan.namespaces.empty() &&
                             listed.error().code == base::ErrorCode::kForbidden;
    sink_.Add(listed.error(), is_optional ? input::Severity::kWarning : input::Severity::kError);
  }
  if (exceptions != 0 && !has_exception_settings) {
    sink_.Advice(
        {base::ErrorCode::kInvalid,
         "applying " + base::CountText(exceptions, "PolicyException", "PolicyExceptions") +
             " from all namespaces; pass the --exception-namespace of the webhook to match it"});
  }
  return crds;
}

void LiveCluster::LoadSettings() {
  std::string data;
  if (options_.kyverno_compat) {
    const std::string& name = options_.kyverno_config;
    const std::size_t slash = name.find('/');
    const auto config = client_.Get("/api/v1/namespaces/" + go::PathEscape(name.substr(0, slash)) +
                                        "/configmaps/" + go::PathEscape(name.substr(slash + 1)),
                                    arena_);
    if (config.ok()) {
      data = json::ToString(doc::MapAt(*config, "data"));
    } else {
      sink_.Error(config.error());
    }
  }
  input::Diagnostics problems;
  settings_.emplace(webhooks::RequestFilter(), data, problems);
  std::size_t seen = 0;
  sink_.Take(problems, &seen);
  view_.kyverno_compat = options_.kyverno_compat;
  view_.settings = &settings_->kyverno();
  view_.filter = &settings_->filter();
  view_.selectors = settings_->Completed({}).filter;
  webhooks::WebhookTarget target;
  target.excluded_namespaces = options_.excluded_namespaces;
  view_.excluded_namespaces = webhooks::ExcludedNamespaces(target);
}

std::shared_ptr<const engine::Snapshot> LiveCluster::Load(Inputs& inputs) {
  const StoredObjects crds = AddDefinitions(inputs);
  std::shared_ptr<const engine::Snapshot> snapshot = inputs.Build();
  view_.catalog = std::make_shared<background::Catalog>(inputs.builder(), snapshot);
  const auto schemas = std::make_shared<server::CrdSchemas>(snapshot->types, crds);
  view_.types_for = std::bind_front(&server::CrdSchemas::TypesFor, schemas);
  schema::SetClusterSchemas(server::CrdSchemas::SourceOf(
      schemas, std::bind_front(&SchemasOnDemand::Find,
                               std::make_shared<SchemasOnDemand>(weak_from_this()))));
  LoadSettings();
  inputs.ReportFound(options_.verbose);
  if (options_.scan.cluster_policies && view_.catalog->policies().empty() && sink_.errors() == 0)
    sink_.Advice({base::ErrorCode::kNotFound,
                  options_.evaluation.has_gate
                      ? "the cluster has no policies; pass local ones, or --pss baseline"
                      : "the cluster has no policies"});
  return snapshot;
}

bool LiveCluster::Evaluates(const PolicyEntry& policy) const {
  if (options_.scan.as_admission) return true;
  const bool is_local = policy.uid.empty();
  return (policy.allows_scans || is_local) &&
         (policy.Has(RuleType::kValidate) || policy.Has(RuleType::kVerifyImages) ||
          policy.Has(RuleType::kMutate));
}

std::vector<match::Rule> LiveCluster::RulesOf(const PolicyFilter& wanted) {
  const auto served = client_.resources();
  std::vector<match::Rule> rules;
  for (const engine::PolicySet::Member& family : view_.catalog->snapshot().policies->families()) {
    for (std::size_t i = 0; i < family.set->size(); ++i) {
      const PolicyEntry* policy = view_.catalog->Find(family.set->info(i));
      if (policy != nullptr && wanted(*policy))
        AddScanRules(*policy, family.set->index_entry(i), *served, rules);
    }
  }
  return rules;
}

std::vector<ResourcePtr> LiveCluster::MatchedKinds(const PolicyFilter& wanted) {
  return client_.resources()->Matching(RulesOf(wanted), /*lists_only=*/true);
}

std::vector<ResourcePtr> LiveCluster::KindsOf(const PolicyFilter& wanted) {
  const auto served = client_.resources();
  const std::vector<match::Rule> rules = RulesOf(wanted);
  for (const PolicyEntry& policy : view_.catalog->policies()) {
    if (!wanted(policy)) continue;
    if (const std::string problem = policy.versions->Problem(*served); !problem.empty())
      sink_.Advice({base::ErrorCode::kNotFound, policy.Describe() + " " + problem});
  }
  for (const std::string& name : served->discovery().stale_groups()) {
    const auto may_match = [&](const match::Rule& rule) {
      return MayMatchGroup(rule, name, *served);
    };
    if (std::ranges::any_of(rules, may_match))
      sink_.Error({base::ErrorCode::kIo,
                   "cannot list the kinds of " + name + ": its API service is unavailable"});
  }
  return served->Matching(rules, /*lists_only=*/true);
}

bool LiveCluster::IsInShard(std::string_view ns, std::string_view name) const {
  if (options_.scan.shards == 1) return true;
  if (options_.scan.shard_by == "namespace" && !ns.empty()) name = {};
  const Value key[] = {Value::String(ns), Value::String(name)};
  return background::HashOf(Value::List(key)) % options_.scan.shards == options_.scan.shard;
}

bool LiveCluster::Selects(std::string_view ns, std::string_view name) const {
  const auto allows = [](const std::vector<std::string>& list, std::string_view item) {
    return list.empty() || std::ranges::count(list, item) != 0;
  };
  return allows(options_.scan.namespaces, ns) && allows(options_.scan.names, name) &&
         (ns.empty() || !options_.scan.cluster_scoped_only) && IsInShard(ns, name);
}

void LiveCluster::NoteProgress(std::string_view kind) {
  ++objects_;
  const auto now = std::chrono::steady_clock::now();
  if (options_.quiet || now - last_progress_ < std::chrono::seconds(3)) return;
  last_progress_ = now;
  sink_.console().ShowProgress("scanning " + report::PrintableLine(kind) + ": " +
                               std::to_string(objects_) + " objects read so far\n");
}

bool LiveCluster::List(const ApiResource& resource, const Visit& visit) {
  if (!resource.namespaced && !options_.scan.namespaces.empty()) return true;
  const std::set<std::string> whole_cluster = {""};
  const std::size_t before = objects_;
  bool is_complete = true;
  for (const std::string& ns : resource.namespaced ? namespaces_ : whole_cluster) {
    const auto listed = client_.List(
        resource,
        {.ns = ns, .label_selector = options_.scan.selector, .page_size = options_.scan.page_size},
        [&](const Value& object) {
          NoteProgress(resource.kind);
          visit(resource, object);
          return true;
        });
    if (!listed.ok()) sink_.Error(listed.error());
    is_complete = is_complete && listed.ok();
  }
  if (options_.verbose)
    sink_.console().ShowProgress(report::PrintableLine(resource.name()) + ": " +
                                 std::to_string(objects_ - before) + " read\n");
  return is_complete;
}

void LiveCluster::ListForNextPods(const ApiResource& resource, const std::string& selector,
                                  const Visit& visit) {
  for (const std::string& ns : namespaces_) {
    auto listed = client_.List(
        resource, {.ns = ns, .label_selector = selector, .page_size = options_.scan.page_size},
        [&](const Value& object) {
          visit(resource, object);
          return true;
        });
    if (listed.ok()) continue;
    base::Error error = listed.TakeError();
    error.hint = "without these objects, the next Pods of workloads are not fully checked";
    sink_.Add(error, error.code == base::ErrorCode::kForbidden ? input::Severity::kWarning
                                                               : input::Severity::kError);
  }
}

bool LiveCluster::ForEachObject(const PolicyFilter& wanted, const Visit& visit) {
  return ForEachObjectOf(KindsOf(wanted), visit);
}

bool LiveCluster::ForEachObjectOf(const std::vector<ResourcePtr>& kinds, const Visit& visit) {
  std::set<std::string> missing(options_.scan.names.begin(), options_.scan.names.end());
  const Visit select = [&](const ApiResource& resource, const Value& object) {
    const std::string name(MetadataField(object, "name"));
    if (!Selects(MetadataField(object, "namespace"), name)) return;
    missing.erase(name);
    visit(resource, object);
  };
  bool is_complete = true;
  for (const ResourcePtr& resource : kinds) {
    has_kinds_ = true;
    is_complete = List(*resource, select) && is_complete;
  }
  for (const std::string& name : missing)
    sink_.Error({base::ErrorCode::kNotFound, "no object of the matched kinds is named " + name +
                                                 "; with --cluster, -r takes names, not files"});
  if (failures_ != 0)
    sink_.Error({base::ErrorCode::kIo,
                 base::CountText(failures_, "evaluation", "evaluations") + " gave no result"});
  return is_complete;
}

void LiveCluster::ReportRepeating(const base::Error& error) {
  constexpr std::size_t kMaxShown = 20;
  if (repeating_errors_ >= kMaxShown && !options_.verbose) return;
  const std::size_t before = sink_.errors();
  sink_.Error(error);
  repeating_errors_ += sink_.errors() - before;
}

void LiveCluster::ReportFailure(const Value& object, base::Error error) {
  ++failures_;
  error.message.insert(0, report::IdOf(object).ToString() + " was not evaluated: ");
  ReportRepeating(error);
}

void LiveCluster::ReportDeniedLookups(const background::Evaluator& evaluator) {
  for (const auto& [key, fetch] : evaluator.memo().fetches) {
    if (fetch->response.status == 403 && fetch->target.starts_with('/'))
      ReportRepeating({base::ErrorCode::kForbidden,
                       "a policy reads " + fetch->target + ", which RBAC denies to this user"});
  }
}

}  // namespace portcullis::pipeline
