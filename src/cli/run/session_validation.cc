// Which schema a Session validates an object against, and which errors it does not count
// (docs/validate.md, docs/schemas.md).

#include <string>
#include <utility>
#include <vector>

#include "cli/args/pod_security.h"
#include "cli/run/deployment_checks.h"
#include "cli/run/session.h"
#include "cli/run/validation_results.h"
#include "cli/scan/cluster_kinds.h"

namespace portcullis::cli {

// A CRD among the inputs will replace that of the cluster, so it wins.
void Session::LoadResources(const std::vector<std::string>& paths,
                            const std::vector<ClusterCrd>& crds) {
  for (const ClusterCrd& crd : crds) {
    for (const std::string& version : crd.versions)
      inputs_.reader().AddServedKind(crd.group, version, crd.kind);
  }
  stream_ = &inputs_.AddResources(paths, ThreadCount(args_));
  for (const ClusterCrd& crd : crds) {
    if (inputs_.builder().types().PreferredKind(crd.group, crd.kind) == nullptr)
      inputs_.AddClusterText("the cluster's CRD of " + crd.kind + "." + crd.group, crd.text);
  }
}

void Session::ChooseSchemas(Visit& visit) const {
  visit.doubts.clear();
  const engine::Snapshot* nearest = inputs_.crds().SnapshotFor(visit.document, visit.doubts);
  visit.snapshot = visit.schemas = nearest != nullptr ? nearest : snapshot_.get();
  const auto defines = [&document = visit.document](const engine::Snapshot& snapshot) {
    return snapshot.types->FindKind(document.api_version, document.kind) != nullptr;
  };
  if (catalog_ != nullptr && nearest == nullptr && !defines(*snapshot_) && defines(*catalog_))
    visit.schemas = catalog_.get();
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

void Session::AddValidation(Visit& visit, const Worker& worker) const {
  // For `validate`, an object that the server cannot decode is invalid like any other.
  if (validate_mode() == ValidateMode::kOnly && !visit.is_usable && !visit.problems.empty()) {
    visit.is_usable = true;
    visit.result.emplace();
  }
  if (!visit.result) return;
  if (validate_mode() == ValidateMode::kOnly && visit.is_usable && visit.problems.empty() &&
      visit.result->answer.validation.errors.empty()) {
    for (base::Error& error : inputs_.crds().ErrorsOf(visit.document)) {
      error.message.insert(0, error.path + ": ");
      visit.problems.push_back({input::Severity::kError, std::move(error)});
    }
  }
  const Deployment deployment{visit.document, types(), worker.outlook.providers().namespaces,
                              validate_mode(), visit.is_server_side};
  if (args_.pss.empty() && PodSecurityOf(args_))
    ExcusePrivileged(deployment, *visit.result, visit.arena);
  CheckDeployment(deployment, *visit.result, visit.problems, visit.arena);
  AddValidationRows(
      validate_mode(),
      {visit.document, visit.problems, visit.server_warnings, visit.variables.unknown},
      *visit.schemas->types, *visit.result, visit.arena);
}

void Session::AccountForRepairs(Visit& visit) {
  const std::string repairer = WithdrawRepairableErrors(
      [&](const project::InvalidField& field) {
        return inputs_.reader().RepairerOf(visit.document, field);
      },
      *visit.result, visit.arena);
  if (repairer.empty()) return;
  visit.repairer = repairer;
  record().AddGap(project::Gap::kKustomization);
  if (repairable_++ != 0) return;
  first_repairable_ = visit.document.Locate({}).ToString() + " may be completed by " + repairer;
}

void Session::ReportRepairable() {
  if (repairable_ == 0) return;
  base::Error note(base::ErrorCode::kUnsupported,
                   std::to_string(repairable_) +
                       (repairable_ == 1 ? " object is" : " objects are") +
                       " invalid as written, in fields that a kustomization or release may set; " +
                       (args_.search.render ? "add those to the inputs" : "use --render"));
  note.hint = first_repairable_;
  sink_.Advice(note);
}

}  // namespace portcullis::cli
