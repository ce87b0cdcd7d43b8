#include "pipeline/gate/gate_run.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/count_text.h"
#include "base/text.h"
#include "baseline/excuses.h"
#include "doc/path.h"
#include "engine/policy_set.h"
#include "mistakes/exception_expiry.h"
#include "pipeline/changes/assumed_namespace.h"
#include "pipeline/changes/mutated_output.h"
#include "pipeline/changes/mutation_check.h"
#include "pipeline/cluster/live_cluster.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/gate/change_writer.h"
#include "pipeline/gate/finding_filter.h"
#include "pipeline/gate/gate.h"
#include "pipeline/gate/pod_policies.h"
#include "pipeline/gate/policy_selection.h"
#include "pipeline/gate/result_maker.h"
#include "pipeline/inputs/pod_security.h"
#include "pipeline/inputs/registry_notice.h"
#include "pipeline/session/explainer.h"
#include "pipeline/session/graph_findings.h"
#include "pipeline/session/policy_uses.h"
#include "pipeline/session/rollout.h"
#include "pipeline/session/session.h"
#include "pipeline/session/stored_rollouts.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/kinds.h"
#include "report/created_kind.h"
#include "report/findings.h"
#include "report/results.h"
#include "report/validation_errors.h"

namespace portcullis::pipeline {
namespace {

using policy::Outcome;

Options WithPolicyVersion(Options options, std::size_t version) {
  options.search.policy_version = version;
  return options;
}

// The run in one environment, with one version of its policies.
class ApplyRun {
 public:
  // `earlier` is the finished run of the version before this one, or null. It is borrowed, like
  // `gate`.
  ApplyRun(const Options& options, Gate& gate, ApplyRun* earlier)
      : options_(WithPolicyVersion(options, earlier == nullptr ? 0 : earlier->version() + 1)),
        earlier_(earlier),
        gate_(gate),
        secrets_(gate.output().secrets()),
        writer_(&gate.output().writer()),
        sink_(gate.output().diagnostics()),
        summary_(gate.summary()),
        excuses_({.baseline = options.apply.baseline,
                  .update_baseline = options.apply.update_baseline,
                  .dry_run = options.apply.dry_run,
                  .allow_ignores = options.apply.allow_ignores,
                  .lists = options.verbose,
                  .is_cluster = options.scan.enabled,
                  .resources = options.resources,
                  .inputs = InputPathsOf(options),
                  .scope = {options.environment, options.evaluation.baseline_scope},
                  .looks_for = [&gate](std::string_view gap) { return gate.LooksFor(gap); }},
                 excuse_problems_),
        session_(options_, sink_, excuses_.relies_on_version_2()),
        mutated_(options.output_path, options.output_is_file),
        why_(session_, secrets_, report::Style(sink_.console().color)) {}

  // What --post-renderer gives back.
  const std::string& stream() const { return changes_.stream(); }

  std::size_t version() const { return options_.search.policy_version.value_or(0); }
  // After Run: returns true if the policies have a further version.
  bool has_later() const { return has_later_; }

  void Run() {
    if (earlier_ != nullptr) {
      excuses_.Follow(earlier_->excuses_);
      session_.reader().ReusePipesOf(earlier_->session_.reader());
    }
    gate_.Start(excuses_, session_.reader());
    Told(mutated_.Check());
    mutated_.Protect(options_.policies);
    mutated_.Protect(options_.exceptions);
    for (const auto* paths :
         {&options_.namespaces, &options_.params, &options_.crds, &options_.context_files}) {
      mutated_.ProtectAll(*paths);
    }
    for (const std::string* path : {&options_.old_file, &options_.values_file, &options_.userinfo,
                                    &options_.config_file, &options_.apply.baseline}) {
      if (!path->empty()) mutated_.ProtectAll({*path});
    }
    mutated_.ProtectSources(session_.reader().graph());
    std::size_t seen = 0;
    session_.Load();
    if (!PrepareForLaterVersion()) return;
    if (!options_.apply.baseline.empty()) {
      session_.ForEachSecret([this](const doc::Value& secret, bool is_resource) {
        excuses_.secrets().Learn(secret,
                                 is_resource ? baseline::Hiding::kValues : baseline::Hiding::kAll);
      });
    }
    // What cannot be compiled takes no part.
    for (const engine::PolicySet::Member& family : session_.set().families()) {
      for (std::uint32_t i = 0; i < family.set->size(); ++i) {
        excuses_.Have(family.set->info(i).name);
      }
    }
    if (options_.apply.validate >= ValidateMode::kStrict) excuses_.Have(ValidationPolicy().name);
    CheckPolicySelection(options_, session_.policies(), sink_);
    summary_.is_loaded = sink_.errors() == 0 && session_.cluster() == nullptr;
    summary_.policies = std::max(summary_.policies, session_.set().policy_count());
    const bool explains =
        (options_.apply.explains_all || !options_.apply.why.empty()) && ChooseExplained();
    session_.WatchNextPods(next_pods_);
    session_.EvaluateAll([this](const input::Document& document,
                                const engine::ManifestResult& result) { Report(document, result); },
                         explains ? &why_ : nullptr,
                         explains ? static_cast<policy::SilenceObserver*>(&why_) : &uses_);
    excuses_.FinishIgnores(excuse_problems_);
    sink_.Take(excuse_problems_, &seen);
    Told(mutated_.Commit());
    changes_.Write();
    for (const std::string& note : mutated_.notes()) {
      sink_.Warning({base::ErrorCode::kDuplicate, note});
    }
    if (!mutated_.leftover().empty()) {
      sink_.Announce({base::ErrorCode::kNotFound, mutated_.leftover()});
    }
    if (earlier_ == nullptr) summary_.resources += session_.resources();
    if (LiveCluster* cluster = session_.cluster()) {
      for (const world::PolicySource& source : session_.policies().all()) {
        const auto expiry = mistakes::ExpiryWarning(source.document, RunTime(options_));
        if (expiry && expiry->is_coming) sink_.Notice(expiry->warning);
        if (expiry && !expiry->is_coming) sink_.Warning(expiry->warning);
      }
      for (const background::PolicyEntry& entry : cluster->view().catalog->policies()) {
        if (!cluster->Evaluates(entry)) uses_.Exclude(*entry.info);
      }
      uses_.NoteScan(/*is_complete=*/sink_.errors() == 0);
    }
    std::string reason;
    if (session_.resources() != 0 && !IsPartial()) {
      reason =
          uses_.WarnUnused(session_.set(), session_.policies(),
                           !options_.resources.empty() || session_.cluster() != nullptr, sink_);
      if (!session_.has_user()) uses_.WarnOfUsers(session_.set(), session_.policies(), sink_);
    }
    validation_.Finish();
    registry_.Finish(sink_);
    ReportNothing(std::move(reason));
    TellLeftOut();
    FinishBaseline();
    End();
    if (options_.pss.empty() && PodSecurityOf(options_)) {
      gate_.Say(
          "no policies given: checking the baseline Pod Security Standards (use --pss restricted "
          "for the stricter level)");
    }
  }

 private:
  // Returns false if the run cannot go on, because it would write the objects of one version.
  bool PrepareForLaterVersion() {
    if (version() + 1 >= session_.reader().PolicyVersions().size()) return true;
    if (options_.search.deploys_objects) {
      base::Error error(base::ErrorCode::kUnsupported,
                        "objects are written for one version of the policies at a time");
      error.hint = "name one cluster's release among the `resources` of an environment";
      sink_.Error(error);
      return false;
    }
    has_later_ = true;
    gate_.ExpectRepeats();
    excuses_.ExpectLaterRun();
    return true;
  }

  void End() {
    evaluated_nothing_ =
        EvaluatedNothing() && (earlier_ == nullptr || earlier_->evaluated_nothing_);
    if (earlier_ != nullptr) gate_.ForgetRepeats();
    for (std::size_t i = 0; i < session_.rejected_objects(); ++i) gate_.CountObject(false);
    gate_.End(options_.environment, session_.record(),
              earlier_ == nullptr ? session_.unchecked_objects() : 0,
              evaluated_nothing_ && !has_later_);
  }

  // When no more warning can come.
  void FinishBaseline() {
    input::Diagnostics problems;
    base::ErrorList notes;
    if (sink_.has_io_error()) excuses_.NoteOutage();
    // After an error the run may have missed anything.
    excuses_.Finish(sink_.errors() == 0 && !IsPartial(), problems, notes);
    std::size_t seen = 0;
    sink_.Take(problems, &seen);
    for (const base::Error& note : notes) sink_.Advice(note);
    if (excuses_.confirmation().empty()) return;
    gate_.Say((options_.environment.empty() ? "" : options_.environment + ": ") +
              excuses_.confirmation());
  }

  // False when none of the policies of --why is there.
  bool ChooseExplained() {
    why_.Forward(&uses_);
    std::vector<std::string> names;
    for (const policy::PolicyInfo* policy : why_.policies()) names.push_back(policy->name);
    std::vector<std::string> chosen;
    for (const std::string& name : options_.apply.why) {
      if (std::ranges::find(names, name) != names.end()) {
        chosen.push_back(name);
        continue;
      }
      base::Error unknown(base::ErrorCode::kNotFound, "--why: there is no policy " + name);
      const std::string_view near = base::ClosestName(name, names);
      if (!near.empty()) unknown.hint = "did you mean " + std::string(near) + "?";
      sink_.Error(unknown);
    }
    if (options_.apply.explains_all) chosen = names;
    why_.Choose(chosen);
    return !chosen.empty();
  }

  void ShowWhy(const input::Document& document, const engine::ManifestResult& result) {
    why_.Take(document, result);
    sink_.console().FlushResults();
    const auto show = [this](const auto&...) {
      for (const policy::PolicyInfo* policy : why_.policies())
        sink_.console().ShowProgress("why: " + why_.Text(*policy));
    };
    show();
    why_.Clear();
    if (options_.check_pods) why_.FollowWorkload(result, show);
  }

  void ReportRollout(const input::Document& document) {
    std::vector<policy::ResultRow> shown;
    for (const policy::ResultRow& row : session_.rollout_rows()) {
      if (options_.check_pods) uses_.Note(row, secrets_);
      if (!options_.check_pods && IsSelectedPolicy(options_, *row.policy)) shown.push_back(row);
    }
    if (shown.empty()) return;
    sink_.Notice(RejectedPodsWarning(document, session_.IdOf(document).ToString(), shown));
  }

  void Report(const input::Document& document, const engine::ManifestResult& evaluated) {
    if (why_.is_choosy()) ShowWhy(document, evaluated);
    const engine::ManifestResult& result = filter_.Start(
        document, evaluated, options_.apply.allow_ignores || !options_.apply.baseline.empty());
    report::ResourceResults out;
    is_deletion_ = result.answer.object.is_null();
    uses_.NoteKind(document.kind);
    has_workloads_ = has_workloads_ || IsWorkload(document.root);
    const auto gap = validation_.AddGap(document, result, !session_.variables().unknown.empty());
    gate_.CountObject(
        !session_.is_unchecked() && !(gap && options_.apply.validate >= ValidateMode::kStrict),
        IsEvaluatedWorkload(document, result));
    if (session_.has_outage()) excuses_.NoteOutage();
    validation_.Add(document, result);
    bool explained = result.answer.allowed;
    arena_.Reset();
    const input::Document written = session_.Unsubstituted(document);
    MutationCheck mutations(document.root, result.answer, session_.types());
    for (const policy::ResultRow& row : result.answer.rows) {
      if (PolicyUses::IsAboutOthers(row)) continue;
      if (row.policy != &ValidationPolicy() && report::CreatedKindOf(row).empty())
        uses_.Note(row, secrets_);
      if (std::string refusal = mutations.RefusalOf(row); !refusal.empty()) {
        // Kyverno's verdict is about the rule; whether its object can be stored is told beside it.
        WarnOfPolicy(
            row, "the API server would reject the object that the rule produces: " + refusal, "");
      }
      for (const std::string& text : mutations.TakeDropped()) {
        WarnOfPolicy(row, text, "the API server would drop the fields that the rule adds");
      }
      Outcome outcome = Counted(row);
      std::string ignored;
      if (report::IsFinding(outcome))
        ignored = filter_.ReasonFor(row, IsSelectedPolicy(options_, *row.policy));
      if (IsOnlyRemark(document, row, !ignored.empty(), out)) continue;
      if (!IsSelectedPolicy(options_, *row.policy)) {
        explained = explained || report::IsFinding(outcome);
        if (report::IsFinding(outcome) && ignored.empty()) ++left_out_;
        continue;
      }
      if (!ignored.empty()) {
        outcome = Outcome::kSkip;
        ++summary_.ignored;
      }
      if (ignored.empty()) registry_.Add(row.message);
      // Failures of policies that do not score are warnings.
      explained = explained || row.outcome == Outcome::kFail || row.outcome == Outcome::kError ||
                  row.outcome == Outcome::kWarn;
      AddResult(document, row, outcome, std::move(ignored), out);
    }
    ReportRollout(document);
    if (!explained) {
      // A refusal that belongs to no policy, such as a Namespace that does not exist.
      report::Result refusal;
      refusal.outcome = Outcome::kError;
      refusal.message = result.answer.status.message;
      refusal.action = "Deny";
      refusal.place = document.LocateField("");
      out.results.push_back(std::move(refusal));
    }
    if (options_.apply.post_renderer) namespaces_.Check(document, result);
    Told(mutated_.Pass(written, result.changed));
    if (result.changed) {
      secrets_.Learn(result.object);
      out.patched = true;
      out.object =
          session_.variables().scope == nullptr
              ? ForOutput(result.object)
              : engine::RelativeToWritten(written.root, document.root, result.object, arena_);
      ++summary_.patched;
      if (writer_->WantsChanges()) {
        out.changes = Changes(document.root, result.object);
        for (report::Change& change : out.changes) {
          const auto path = doc::ParsePath(change.path);
          if (path.ok()) change.policy = CauseOf(*path, result.answer.rows);
        }
      }
      changes_.Add(document, result, arena_);
      const std::string name = session_.is_at_payload()
                                   ? std::filesystem::path(document.file).stem().string()
                                   : std::string(document.name());
      Told(mutated_.Add(name, kMutatedFile, out.object, &written));
    }
    for (const policy::ProducedObject& produced : result.answer.produced) {
      uses_.Note(produced);
      if (!produced.is_unchanged) AddProduced(produced, out);
    }
    Write(document, out);
    summary_.ignored += filter_.ReportHidden(
        [&](const policy::ResultRow& hidden) { ReportHidden(document, hidden); });
  }

  // `validate` has no policies, so there it is enough that the workload was validated.
  bool IsEvaluatedWorkload(const input::Document& document,
                           const engine::ManifestResult& result) const {
    const auto evaluates = [this](const policy::ResultRow& row) {
      return row.outcome != Outcome::kSkip &&
             (row.policy != &ValidationPolicy() || summary_.only_validates);
    };
    return (document.kind == "Pod" || IsWorkload(document.root)) &&
           std::ranges::any_of(result.answer.rows, evaluates);
  }

  // After an object's errors, the API server may add that they kept it from running a CRD's rules.
  // That is a finding only if the baseline accepts those errors and the object has changed since.
  bool IsOnlyRemark(const input::Document& document, const policy::ResultRow& row, bool is_ignored,
                    const report::ResourceResults& out) {
    if (!report::IsValidationFailure(row) ||
        report::ValidationErrorOf(row) != report::ValidationError::kRulesSkipped)
      return false;
    if (is_ignored) return true;
    if (std::ranges::none_of(out.results, report::IsValidationFailure)) return false;
    base::Error remark(base::ErrorCode::kInvalid, std::string(row.message));
    remark.span = document.Locate({});
    sink_.Advice(remark);
    return true;
  }

  // Whether the run sees only a part of the resources, which may well be empty.
  bool IsPartial() {
    return session_.is_narrowed() ||
           (session_.cluster() != nullptr && session_.cluster()->is_one_of_shards());
  }

  // The Secrets of a cluster are not in files that the reader of the output already has.
  doc::Value ForOutput(const doc::Value& object) {
    return session_.cluster() != nullptr ? secrets_.MaskObject(object, arena_) : object;
  }

  bool LacksPolicies() const {
    return options_.evaluation.has_policies && session_.set().policy_count() == 0;
  }

  void Write(const input::Document& document, report::ResourceResults& out) {
    if (out.results.empty() && !out.patched && out.produced.empty()) return;
    out.resource = session_.IdOf(document);
    out.file = document.file;
    out.judged = out.patched ? out.object : document.root;
    PointToSources(session_.reader(), document, out);
    std::erase_if(out.results, [&](const report::Result& result) {
      if (!report::IsFinding(result.outcome)) return false;
      if (gate_.IsRepeated(out.resource, result)) return true;
      summary_.Count(result.outcome);
      return false;
    });
    writer_->Add(out);
  }

  void AddResult(const input::Document& document, const policy::ResultRow& row, Outcome outcome,
                 std::string ignored, report::ResourceResults& out) {
    const bool is_finding = report::IsFinding(outcome);
    if (!report::IsFinding(row.outcome) && !row.exceptions.empty()) ++summary_.exempted;
    if (outcome == Outcome::kWarn && session_.is_privileged()) sink_.Warning(PrivilegedWarning());
    if (is_finding || writer_->Wants(outcome) ||
        (!ignored.empty() && options_.apply.show_ignored)) {
      report::Result result =
          results_.Make(document, row, outcome, session_.policies(), session_.types(),
                        is_finding && writer_->ShowsSource(row), is_deletion_);
      result.ignored = std::move(ignored);
      if (is_finding && report::IsValidationFailure(row))
        result.policy_place = session_.PlaceOfCrd(row);
      result.environment = options_.environment;
      out.results.push_back(std::move(result));
    }
    if (!is_finding) summary_.Count(outcome);  // Write counts the others
  }

  // Reports a violation that a suppressed finding was hiding.
  void ReportHidden(const input::Document& document, const policy::ResultRow& row) {
    report::ResourceResults out;
    AddResult(document, row, Counted(row), {}, out);
    Write(document, out);
  }

  void WarnOfPolicy(const policy::ResultRow& row, const std::string& text, const char* hint) {
    base::Error warning(base::ErrorCode::kUnknownField, text);
    warning.span = session_.policies().Locate(*row.policy, row.policy_path);
    warning.hint = hint;
    sink_.Warning(warning);
  }

  void AddProduced(policy::ProducedObject produced, report::ResourceResults& out) {
    using Kind = policy::ProducedObject::Kind;
    secrets_.Learn(produced.object);
    produced.object = ForOutput(produced.object);
    const std::string& policy = produced.policy->name;
    out.produced.push_back({produced.kind, policy, produced.policy->kind,
                            std::string(produced.rule), produced.object});
    if (produced.kind == Kind::kGenerated) {
      Told(mutated_.Add(policy, kGeneratedFile, produced.object));
    }
    if (produced.kind == Kind::kMutatedTarget) {
      Told(mutated_.Add(report::IdOf(produced.object).name, kMutatedFile, produced.object));
    }
  }

  void Told(const base::Result<void>& done) {
    if (!done.ok()) sink_.Error(done.error());
  }

  // Failures that a cluster lets pass count as warnings on demand.
  Outcome Counted(const policy::ResultRow& row) const {
    if (row.outcome != Outcome::kFail || !options_.apply.audit_warn) return row.outcome;
    const bool refuses =
        row.action == "Enforce" || row.action.find("Deny") != std::string_view::npos;
    return refuses ? Outcome::kFail : Outcome::kWarn;
  }

  void TellLeftOut() {
    if (left_out_ == 0) return;
    sink_.Advice(
        {base::ErrorCode::kInvalid, base::CountText(left_out_, "finding is", "findings are") +
                                        " hidden by --severity or --only"});
  }

  // `reason`: why most of the policies matched nothing.
  void ReportNothing(std::string reason) {
    // Helm also calls a post-renderer for a chart that renders nothing, so this is no error.
    if (options_.apply.post_renderer && session_.resources() == 0 && sink_.errors() == 0) {
      base::Error empty(base::ErrorCode::kNotFound,
                        "the input has no manifests: nothing was checked");
      empty.hint = "check that the command before --post-renderer succeeded";
      sink_.Warning(empty);
    }
    if (options_.allow_empty || (options_.scan.enabled && (IsPartial() || sink_.errors() != 0)))
      return;
    const bool has_policies = session_.set().policy_count() != 0;
    if (session_.is_narrowed()) {
      if (!uses_.empty() || validation_.checked_any()) return;
      sink_.Advice({base::ErrorCode::kNotFound,
                    (has_policies ? "no manifest that a policy matches has changed since "
                                  : "no manifest with a schema has changed since ") +
                        options_.changed_since});
      return;
    }
    // The last line of the run gives the remedy, or points to the errors.
    if (sink_.errors() != 0) return;
    if (LacksPolicies()) sink_.Advice({base::ErrorCode::kNotFound, "no policy was evaluated"});
    if (session_.resources() == 0 && uses_.empty())
      sink_.Advice({base::ErrorCode::kNotFound, "no resource was evaluated"});
    if (has_policies && session_.resources() != 0 && !CheckedAny()) {
      if (has_workloads_ && options_.evaluation.warns_of_pods && !options_.check_pods &&
          HasPolicyForPods(session_.set()))
        gate_.AdviseCheckingPods();
      base::Error nothing(base::ErrorCode::kNotFound, "no policy applies to any of the resources");
      if (!reason.empty()) nothing.hint = "most common reason: " + std::move(reason);
      if (session_.record().Has(project::Gap::kRemoteChart))
        nothing.hint = "the workloads may be in remote charts: use --render --fetch-charts";
      sink_.Advice(nothing);
    }
  }

  bool CheckedAny() const {
    const bool validates = options_.apply.validate == ValidateMode::kStrict && !LacksPolicies();
    return (validates && validation_.checked_any()) || !uses_.empty();
  }
  bool EvaluatedNothing() { return !CheckedAny() && !IsPartial(); }

  const Options options_;
  ApplyRun* earlier_;
  bool has_later_ = false;
  bool evaluated_nothing_ = false;  // in this run and the earlier ones
  Gate& gate_;
  input::SecretMask& secrets_;
  report::Writer* writer_;
  DiagnosticSink& sink_;
  report::Summary& summary_;  // of all environments
  input::Diagnostics excuse_problems_;
  baseline::Excuses excuses_;
  Session session_;
  FindingFilter filter_{session_, excuses_, options_.apply.all_violations};
  base::Arena arena_;  // for the current resource
  MutatedOutput mutated_;
  AssumedNamespaceCheck namespaces_{session_, sink_};
  ChangeWriter changes_{options_, session_, gate_.output()};
  ResultMaker results_;
  Explainer why_;
  std::size_t left_out_ = 0;  // findings that nobody asked for
  bool has_workloads_ = false;
  bool is_deletion_ = false;  // the request for the current resource deletes it
  RegistryNotice registry_;
  PolicyUses uses_;
  const NextPodObserver next_pods_{
      .on_result = [this](const auto& row, const auto& secrets) { uses_.Note(row, secrets); },
      .on_warning =
          [this](const policy::PolicyInfo& policy, const base::Error& warning) {
            if (IsSelectedPolicy(options_, policy)) sink_.Warning(warning);
          }};
  ValidationNotes validation_{options_.apply.validate, sink_, session_.record()};
};

}  // namespace

int RunGate(const Options& shared, std::span<const Options* const> environments, ResultSink& sink) {
  Gate gate(shared, environments.size(), sink);
  std::deque<ApplyRun> runs;  // the writers point into their policies
  for (const Options* environment : environments) {
    if (!environment->environment.empty()) TargetClusterOf(*environment);
    runs.emplace_back(*environment, gate, nullptr).Run();
    while (runs.back().has_later()) runs.emplace_back(*environment, gate, &runs.back()).Run();
  }
  return gate.Finish(runs.back().stream());
}

}  // namespace portcullis::pipeline
