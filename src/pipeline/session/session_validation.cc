// This part of Session chooses the schema against which an object is validated, and decides which
// errors do not count (docs/validate.md, docs/reference/checking-files.md).

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "baseline/digests.h"
#include "doc/accessors.h"
#include "pipeline/cluster/cluster_kinds.h"
#include "pipeline/inputs/pod_security.h"
#include "pipeline/inputs/valid_crds.h"
#include "pipeline/session/custom_pods.h"
#include "pipeline/session/deployment_checks.h"
#include "pipeline/session/session.h"
#include "pipeline/session/validation_results.h"
#include "report/findings.h"
#include "report/validation_errors.h"

namespace portcullis::pipeline {
namespace {

// Turns findings at or below a null field into skips. A template action (`{{ ... }}`) is read as
// null, so such findings mean nothing.
void SkipTemplatedFields(const input::Document& document, engine::ManifestResult& result,
                         base::Arena& arena) {
  base::ArenaVector<policy::ResultRow> rows(result.answer.rows.begin(), result.answer.rows.end(),
                                            base::ArenaAllocator<policy::ResultRow>(arena));
  for (policy::ResultRow& row : rows) {
    if (!report::IsFinding(row.outcome) || row.policy == &ValidationPolicy()) continue;
    for (doc::Path path = doc::ParsePath(row.path).value_or({}); !path.empty(); path.pop_back()) {
      const doc::Value* value = doc::Lookup(document.written, path);
      if (value == nullptr || !value->is_null()) continue;
      row.outcome = policy::Outcome::kSkip;
      row.message = "not checked: a template fills in this field";
      result.answer.allowed = true;
    }
  }
  result.answer.rows = {rows.data(), rows.size()};
}

}  // namespace

base::Error PrivilegedWarning() {
  base::Error warning(base::ErrorCode::kForbidden,
                      "violations of the baseline Pod Security Standards are only warnings in a "
                      "Namespace that enforces privileged");
  warning.hint = "use --pss baseline to fail on them";
  return warning;
}

// Loads the resources and the cluster's CRDs. A CRD among the inputs takes precedence, because it
// will replace the cluster's CRD when it is deployed.
void Session::LoadResources(const std::vector<std::string>& paths,
                            const std::vector<ClusterCrd>& crds) {
  for (const ClusterCrd& crd : crds) {
    for (const std::string& version : crd.versions)
      inputs_.reader().AddServedKind(crd.group, version, crd.kind);
  }
  if (options_.apply.from_cluster) inputs_.reader().CompleteServedKinds();
  stream_ = &inputs_.AddResources(paths, ThreadCount(options_));
  for (const ClusterCrd& crd : crds) {
    if (inputs_.builder().types().PreferredKind(crd.group, crd.kind) == nullptr)
      inputs_.AddClusterText("the cluster's CRD of " + crd.kind + "." + crd.group, crd.text);
  }
}

void Session::ChooseSchemas(Visit& visit) const {
  visit.doubts.clear();
  world::CrdDefinitions::Choice choice;
  if (inputs_.crds().has_variants())
    choice = inputs_.crds().Choose(visit.document, visit.definitions);
  visit.rivals = std::move(choice.rivals);
  const engine::Snapshot* nearest = choice.snapshot;
  visit.snapshot = visit.schemas = nearest != nullptr ? nearest : snapshot_.get();
  const auto defines = [&document = visit.document](const engine::Snapshot& snapshot) {
    return snapshot.types->FindKind(document.api_version, document.kind) != nullptr;
  };
  if (catalog_ != nullptr && nearest == nullptr && !defines(*snapshot_) && defines(*catalog_))
    visit.schemas = catalog_.get();
}

base::Result<engine::ManifestResult> Session::JudgeOnce(
    Visit& visit, const doc::Value& old_object, const engine::ManifestOptions& options) const {
  const input::Document& document = visit.document;
  // Use the cache of valid CRDs only for a plain CREATE. A Values file, for example, can turn the
  // request into an update.
  if (options_.valid_crds == nullptr || document.role != input::DocumentRole::kCrd ||
      !options.validate || !options.defaulting || has_user() ||
      options.facts.operation != match::Operation::kCreate)
    return Judge(*visit.snapshot, document, old_object, options, visit.arena, visit.hidden_limits);
  std::string key = ValidCrds::KeyOf(document.root);
  if (options_.valid_crds->Contains(key)) {
    engine::ManifestOptions without_validation = options;
    without_validation.validate = false;
    auto result = Judge(*visit.snapshot, document, old_object, without_validation, visit.arena);
    if (result.ok() && !result->answer.mutated) {
      result->answer.validation.coverage = validation::RulesApplied::kFull;
      return result;
    }
    visit.server_warnings.clear();
  }
  PC_ASSIGN(engine::ManifestResult result,
            Judge(*visit.snapshot, document, old_object, options, visit.arena));
  const validation::Result& validated = result.answer.validation;
  if (!result.answer.mutated && validated.errors.empty() &&
      validated.coverage == validation::RulesApplied::kFull)
    options_.valid_crds->Add(std::move(key));
  return result;
}

void Session::ValidateWithCatalog(Visit& visit, const doc::Value& old_object,
                                  engine::ManifestOptions options) const {
  if (visit.schemas == visit.snapshot || !options.validate) return;
  options.only = [](const policy::PolicyInfo&) { return false; };
  options.observer = nullptr;
  options.silences = nullptr;
  options.spelled_fields = engine::ManifestOptions::Spelled::kNever;
  visit.server_warnings.clear();
  const doc::Value object = visit.result->changed ? visit.result->object : visit.document.root;
  const auto checked =
      engine::EvaluateManifest(*visit.schemas, object, old_object, visit.arena, options);
  if (checked.ok()) visit.result->answer.validation = checked->answer.validation;
}

// Treats an object that the API server cannot decode, or a CRD with errors, like any other invalid
// object.
void Session::AddDocumentErrors(Visit& visit) const {
  if (!visit.is_usable && !visit.problems.empty()) {
    visit.is_usable = true;
    visit.result.emplace();
  }
  if (!visit.result || !visit.problems.empty() || !visit.result->answer.validation.errors.empty())
    return;
  for (base::Error& error : inputs_.crds().ErrorsOf(visit.document)) {
    error.message.insert(0, error.path + ": ");
    visit.problems.push_back({input::Severity::kError, std::move(error)});
  }
}

void Session::AddValidation(Visit& visit, const Worker& worker) const {
  if (options_.evaluation.judges_documents) AddDocumentErrors(visit);
  if (!visit.result) return;
  const NamespaceOverlay overlay(namespaces_, worker.outlook.providers(), visit.document,
                                 visit.hidden_limits);
  const std::optional<doc::Path> pod_path = CheckedPodPath(visit);
  const Deployment deployment{visit.document,
                              types(),
                              overlay.providers().namespaces,
                              validate_mode(),
                              visit.is_server_side,
                              visit.server_warnings,
                              pod_path.has_value()};
  const std::string_view privileged = options_.pss.empty() && PodSecurityOf(options_)
                                          ? PrivilegedNamespaceOf(deployment, *visit.result)
                                          : "";
  visit.has_distant_namespace =
      !privileged.empty() && !inputs_.privileged().Covers(privileged, visit.document.file);
  if (!privileged.empty() && !visit.has_distant_namespace) {
    ExcusePrivileged(*visit.result, visit.arena);
    visit.is_privileged = true;
    // A Gate gives this warning itself, after it has compared the violations with the baseline.
    if (!options_.evaluation.has_gate)
      visit.problems.push_back({input::Severity::kWarning, PrivilegedWarning()});
  }
  CheckDeployment(deployment, *visit.result, visit.problems, visit.arena);
  AddValidationRows(
      options_,
      {visit.document, visit.problems, visit.server_warnings, visit.variables.unknown, pod_path},
      *visit.schemas->types, *visit.result, visit.arena);
}

// Drops the warnings about missing required fields if a kustomization or release may add all of
// them. The object then only counts as unchecked.
void Session::DropRepairableWarning(Visit& visit) {
  const auto is_about_missing = [](const input::Diagnostic& problem) {
    return problem.severity == input::Severity::kWarning &&
           problem.error.code == base::ErrorCode::kRequired;
  };
  if (!visit.result || std::ranges::none_of(visit.problems, is_about_missing)) return;
  bool is_repairable = false;
  for (const validation::FieldError& error : visit.result->answer.validation.errors) {
    if (error.reason != validation::Reason::kRequired) continue;
    const project::InvalidField field{doc::ParsePath(error.source).value_or({}), true};
    is_repairable = !inputs_.reader().RepairerOf(visit.document, field).empty();
    if (!is_repairable) return;
  }
  if (is_repairable) std::erase_if(visit.problems, is_about_missing);
}

void Session::AccountForRepairs(Visit& visit) {
  std::string first;  // The first reason. It omits the field's value, which may be a secret.
  std::map<std::string, std::string> reasons;  // by code
  if (inputs_.reader().found().HasActions(visit.document.input)) {
    SkipTemplatedFields(visit.document, *visit.result, visit.arena);
    if (!options_.check_pods) visit.rollout_rows.clear();
  }
  visit.repairer = WithdrawRepairableErrors(
      [&](const project::InvalidField& field) {
        std::string repairer = inputs_.reader().RepairerOf(visit.document, field);
        if (repairer.empty()) return repairer;
        const std::string reason =
            (field.path.empty() ? "the object" : doc::RenderPath(field.path)) +
            (field.is_missing ? " is missing" : " is invalid") + "; it may be completed by " +
            repairer;
        if (first.empty()) first = visit.document.Locate(field.path).ToString() + ": " + reason;
        reasons.emplace((field.is_missing ? "missing:" : "invalid:") +
                            baseline::StablePath(visit.document.root, doc::RenderPath(field.path)),
                        reason);
        return repairer;
      },
      *visit.result, visit.arena);
  if (visit.repairer.empty()) return;
  for (const auto& [code, reason] : reasons)
    AddGap(visit, {project::Gap::kKustomization, code, reason});
  repairable_.push_back(std::move(first));
}

void Session::ReportRepairable() {
  if (repairable_.empty()) return;
  const bool lists = options_.verbose || repairable_.size() == 1;
  base::Error note(
      base::ErrorCode::kUnsupported,
      base::CountText(repairable_.size(), "object is", "objects are") +
          " unchecked: invalid as written, in fields that a kustomization or release may set; " +
          (options_.search.render ? "add those to the inputs" : "use --render") +
          (lists ? "" : " (-v lists them)"));
  note.hint = lists ? base::Join(repairable_, "\n    ") : repairable_.front();
  sink_.Advice(note);
}

void Session::WarnOfMissingNamespace(const Visit& visit) {
  if (validate_mode() < ValidateMode::kStrict) return;
  const input::Document& document = visit.document;
  const schema::Kind* kind = visit.snapshot->types->FindKind(document.api_version, document.kind);
  const bool is_namespaced =
      kind != nullptr ? kind->namespaced : document.api_version.contains(".toolkit.fluxcd.io/");
  if (!is_namespaced || !inputs_.reader().GetsNoNamespace(document)) return;
  base::Error warning(base::ErrorCode::kRequired,
                      "Flux cannot apply this object: it has no namespace");
  warning.span = document.LocateField("metadata");
  warning.hint = "set metadata.namespace, or the targetNamespace of its Kustomization";
  sink_.Warning(warning);
}

// Records that the Pods of a custom workload were not checked. In a run on files, policies for Pods
// match only built-in kinds, but a cluster applies them to every Pod.
void Session::NoteForeignWorkload(Visit& visit) {
  const input::Document& document = visit.document;
  const doc::Value spec = doc::FieldAt(document.root, {"spec"});
  if (document.role != input::DocumentRole::kResource ||
      project::IsRelease(document.api_version, document.kind) ||
      schema::TypeTable::Builtin().FindKindOf(document.root) != nullptr || !DescribesPods(spec))
    return;
  const bool has_standards = PodSecurityOf(options_).has_value();
  if (!has_standards && !EscapesPodPolicy(document, *visit.result, set())) return;
  visit.has_foreign_pods = true;
  const std::string policies = has_standards ? "the Pod Security Standards" : "policies for Pods";
  inputs_.reader().found().AddUncheckedPods(
      document, {.gap = project::Gap::kRelease,
                 .code = "pods",
                 .text = policies + " are not checked for the Pods of this kind"});
}

void Session::NoteUnconverted(const Visit& visit) {
  for (const policy::PolicyInfo* policy : visit.result->answer.unconverted) {
    base::Error warning(base::ErrorCode::kUnsupported,
                        policy->kind + " " + policy->name +
                            " is not checked: it names a version to which only the conversion "
                            "webhook of the CRD can convert this object");
    warning.hint = "write the object in that version, or add its version to the policy";
    warning.span = visit.document.Locate({});
    sink_.Notice(warning);
    AddGap(visit, {project::Gap::kRelease, "conversion:" + policy->name, warning.message});
  }
}

void Session::NoteDistantNamespace(const Visit& visit) {
  if (!visit.has_distant_namespace) return;
  base::Error note(
      base::ErrorCode::kForbidden,
      "a Namespace " + NamespaceOf(visit.document) +
          " enforces privileged, but may belong to another cluster than its workloads");
  note.hint = "if it does not, pass its file with --namespaces";
  sink_.Notice(note);
}

void Session::NoteCatalogErrors(const Visit& visit) {
  const auto may_be_new = [](const policy::ResultRow& row) {
    return report::IsValidationFailure(row) &&
           (report::ValidationErrorOf(row) == report::ValidationError::kUnknownField ||
            report::ValidationErrorOf(row) == report::ValidationError::kUnsupported);
  };
  if (visit.schemas == visit.snapshot ||
      std::ranges::none_of(visit.result->answer.rows, may_be_new))
    return;
  base::Error note(base::ErrorCode::kUnknownField,
                   "a schema from --schemas rejects a field or value, and may be older than the "
                   "CRD in your cluster");
  note.hint = "CRDs from --crd and --from-cluster take precedence";
  sink_.Notice(note);
}

}  // namespace portcullis::pipeline
