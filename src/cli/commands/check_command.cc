// `check`: what can be said about policies without a resource: errors of loading, the type check
// that the API server writes to `status.typeChecking`, names that lead nowhere, unused variables.

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/commands/check_baseline.h"
#include "cli/commands/check_report.h"
#include "cli/commands/check_writes.h"
#include "cli/commands/commands.h"
#include "cli/commands/static_manifests.h"
#include "doc/accessors.h"
#include "mistakes/policy_check.h"
#include "mistakes/subresource_selectors.h"
#include "model/cel_spec.h"
#include "pipeline/inputs/inputs.h"
#include "webhooks/dispatch.h"
#include "webhooks/simulated.h"

namespace portcullis::cli {
namespace {

using doc::Value;

// The places of the documents that were checked. One that several environments share counts once.
struct CheckedDocuments {
  std::set<std::string> policies;
  std::set<std::string> bindings;
  std::set<std::string> exceptions;
  std::size_t unchecked = 0;  // the number of inputs that could not be checked
};

// Checks one version of the policies of one environment.
class CheckCheckRun {
 public:
  // `earlier` is the finished run of the version before this one, or null. All arguments are
  // borrowed.
  CheckCheckRun(const Args& args, CheckReport& report, CheckCheckRun* earlier)
      : args_(args),
        report_(report),
        sink_(report_.sink()),
        version_(earlier == nullptr ? 0 : earlier->version_ + 1),
        inputs_(OptionsOfCheck(), sink_, SearchOfCheck()) {
    sink_.Start([](const auto&...) { return false; });
    if (!args_.apply.baseline.empty()) baseline_.emplace(args_, sink_, inputs_.reader());
    if (earlier == nullptr) return;
    inputs_.reader().ReusePipesOf(earlier->inputs_.reader());
    if (baseline_ && earlier->baseline_) baseline_->Follow(*earlier->baseline_);
  }

  // After Run: returns true if the policies have a further version.
  bool HasLater() { return version_ + 1 < inputs_.reader().PolicyVersions().size(); }

  void Run(CheckedDocuments& checked) {
    if (args_.static_manifests) {
      AddStaticManifests(args_.policies, inputs_, sink_);
      if (!args_.exceptions.empty()) inputs_.AddPolicies({}, args_.exceptions);
    } else {
      inputs_.AddPolicies(args_.policies, args_.exceptions);
    }
    inputs_.AddCrds(args_.crds);
    snapshot_ = inputs_.Build();
    inputs_.ReportFound(args_.verbose);
    for (const world::PolicySource& source : sources()) {
      const input::Document& document = source.document;
      if (!args_.static_manifests && HasStaticName(document)) CheckStaticObject(document, sink_);
      const std::string place = inputs_.reader().found().origins().PlaceOf(document).ToString() +
                                " " + world::KeyOfPolicy(document);
      if (document.role == input::DocumentRole::kNativeBinding) {
        checked.bindings.insert(place);
        if (source.loaded) CheckBinding(document);
        continue;
      }
      (document.role == input::DocumentRole::kException ? checked.exceptions : checked.policies)
          .insert(place);
      CheckPolicy(source);
    }
    const std::size_t unchecked = inputs_.record().Count(project::InputState::kUnchecked);
    checked.unchecked += baseline_ ? std::min(unchecked, baseline_->new_unchecked()) : unchecked;
    if (baseline_) baseline_->Finish(HasLater());
  }

 private:
  project::SearchOptions SearchOfCheck() const {
    project::SearchOptions search = args_.search;
    search.policy_version = version_;
    return search;
  }
  world::Options OptionsOfCheck() {
    world::Options out;
    out.unread_hint = "leave it out with --exclude";
    out.unbound_deny = true;
    out.refuse_mistake = std::bind_front(&DiagnosticSink::ErrorUnlessAccepted, &sink_);
    out.exceptions = {args_.exception_namespaces, args_.self_service_exceptions};
    if (args_.static_manifests)
      out.more_policies = [this] { return webhooks::NewHookLoader(hooks_); };
    return out;
  }
  const std::vector<world::PolicySource>& sources() { return inputs_.builder().policies().all(); }

  void Warn(const input::Document& document, const doc::Path& path, std::string text,
            std::string hint = {}) {
    base::Error warning(base::ErrorCode::kInvalid, std::move(text), doc::RenderPath(path));
    warning.span = document.Locate(path);
    warning.hint = std::move(hint);
    sink_.Warning(warning);
  }

  void WarnOfFields(const input::Document& document, base::ErrorList warnings) {
    for (base::Error& warning : warnings) {
      warning.span = document.LocateField(warning.path);
      sink_.Warning(warning);
    }
  }

  void CheckPolicy(const world::PolicySource& source) {
    if (source.loaded) CheckWrite(source, *snapshot_->types, report_);
    const auto data_of = [this](std::string_view ns, std::string_view name) {
      for (const auto& [other, given] : inputs_.policy_documents()) {
        if (other.kind == "ConfigMap" && other.namespace_name() == ns && other.name() == name)
          return doc::MapAt(other.root, "data");
      }
      return Value();
    };
    // Files do not show where the server is installed, or what else it excludes.
    const webhooks::WebhookTarget target{};
    const webhooks::RequestFilter filter{};
    const webhooks::Installation anywhere{*snapshot_->types, target, filter};
    mistakes::CheckFindings found = mistakes::CheckPolicy(
        source, {.types = *snapshot_->types,
                 // Static manifests may protect admission objects, which no webhook can.
                 .installation = args_.static_manifests ? nullptr : &anywhere,
                 .policies = [this]() -> const world::PolicySources& {
                   return inputs_.builder().policies();
                 },
                 .config_maps = data_of,
                 .now_ns = RunTime(args_)});
    for (const base::Error& warning : found.warnings) sink_.Warning(warning);
    for (const base::Error& reminder : found.reminders) sink_.Notice(reminder);
    for (base::Error& note : found.notes) report_.Note(std::move(note));
  }

  // What shows only when a binding is read together with its policy.
  void CheckBinding(const input::Document& document) {
    const Value* name = doc::LookupKeys(document.root, {"spec", "policyName"});
    if (name == nullptr || !name->is_string()) return;
    const bool has_ref = !model::CelSpec::Of(document.root).param_ref().is_null();
    for (const world::PolicySource& source : sources()) {
      const input::Document& policy = source.document;
      if (policy.role != input::DocumentRole::kNativePolicy || policy.name() != name->as_string() ||
          !document.kind.starts_with(policy.kind)) {
        continue;
      }
      WarnOfFields(document, mistakes::FindSelectorsOnSubresources(document.root, policy.root));
      const bool has_kind = !model::CelSpec::Of(policy.root).param_kind().is_null();
      if (has_ref && !has_kind) {
        Warn(document, {"spec", "paramRef"},
             "the policy has no paramKind: requests will fail with a configuration error");
      }
      if (!has_ref && has_kind) {
        Warn(document, {"spec"},
             "the policy has a paramKind but this binding has no paramRef: params is null");
      }
    }
  }

  const Args& args_;
  CheckReport& report_;
  DiagnosticSink& sink_;
  webhooks::SimulatedHooks hooks_;  // never called
  std::size_t version_;
  Inputs inputs_;
  std::optional<CheckBaseline> baseline_;
  std::shared_ptr<const engine::Snapshot> snapshot_;
};

void CheckAllVersions(const Args& args, CheckReport& report, CheckedDocuments& checked) {
  std::deque<CheckCheckRun> runs;
  runs.emplace_back(args, report, nullptr).Run(checked);
  while (runs.back().HasLater()) runs.emplace_back(args, report, &runs.back()).Run(checked);
}

}  // namespace

int RunCheck(const Args& args) {
  CheckReport report(args);
  DiagnosticSink& sink = report.sink();
  CheckedDocuments checked;
  if (args.environments.empty()) CheckAllVersions(args, report, checked);
  for (const Args& environment : args.environments) {
    TargetClusterOf(environment);
    CheckAllVersions(environment, report, checked);
  }
  const CheckReport::Count policies{"policy", "policies", checked.policies.size()};
  const CheckReport::Count bindings{"binding", "bindings", checked.bindings.size()};
  if (checked.exceptions.empty()) {
    report.Print({policies, bindings});
  } else {
    report.Print({policies, bindings, {"exception", "exceptions", checked.exceptions.size()}});
  }
  RunOutcome outcome;
  outcome.input_errors = sink.errors();
  // Warnings are the findings of this command.
  outcome.failures = args.strict ? sink.warnings() + checked.unchecked : 0;
  outcome.nothing_evaluated = checked.policies.empty() && checked.exceptions.empty();
  // Text has ended with the number of errors.
  if (args.format == "text" && outcome.input_errors != 0 && outcome.failures == 0)
    return kExitInput;
  outcome.error_examples = sink.error_examples();
  outcome.failure = "warning or unchecked input, with --strict";
  outcome.several_failures = "warnings or unchecked inputs, with --strict";
  outcome.nothing = "no policy was found";
  return Conclude(outcome, args, /*shows_failures=*/false);
}

}  // namespace portcullis::cli
