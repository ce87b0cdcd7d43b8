// `apply`: every policy on every resource, as a stream: memory does not grow with the number of
// resources (docs/cli.md).

#include <unistd.h>
#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <set>
#include <tuple>
#include "base/join.h"
#include "base/text.h"
#include "cli/args/pod_security.h"
#include "cli/commands/commands.h"
#include "cli/run/exception_expiry.h"
#include "cli/run/explainer.h"
#include "cli/run/file_changes.h"
#include "cli/run/finding_filter.h"
#include "cli/run/fix_plan.h"
#include "cli/run/graph_findings.h"
#include "cli/run/mutated_output.h"
#include "cli/run/policy_uses.h"
#include "cli/run/registry_notice.h"
#include "cli/run/result_maker.h"
#include "cli/run/result_outputs.h"
#include "cli/run/session.h"
#include "cli/run/unchecked_classes.h"
#include "cli/run/validation_results.h"
#include "cli/scan/live_cluster.h"
#include "doc/path.h"
#include "engine/policy_set.h"
#include "input/source_names.h"
#include "policy/common/kinds.h"
#include "project/findings/excuses.h"
#include "report/findings.h"
#include "report/results.h"
#include "report/validation_errors.h"
#include "world/object_checks.h"

namespace portcullis::cli {
namespace {

using policy::Outcome;

// Whose rule made an object that no API server would store. Such a server refuses the request; the
// families of Kyverno leave that to it.
class MutationCheck {
 public:
  // `answer` is borrowed.
  MutationCheck(const doc::Value& written, const engine::Answer& answer,
                const schema::TypeTable& types)
      : last_(written), answer_(answer), types_(types) {}

  // Rows come in the order of the changes. Empty: the objects are as good as before the rule.
  std::string RefusalOf(const policy::ResultRow& row) {
    if (row.outcome != Outcome::kPass) return {};
    // A rule with many targets has a row for each, and its objects are checked once.
    const bool is_first =
        !answer_.produced.empty() && rules_.emplace(row.policy, row.rule, row.policy_path).second;
    for (const policy::ProducedObject& produced :
         answer_.produced.first(is_first ? answer_.produced.size() : 0)) {
      if (produced.policy != row.policy || produced.rule != row.rule ||
          produced.kind == policy::ProducedObject::Kind::kDeleted) {
        continue;
      }
      world::ChangedObjectCheck made = world::CheckChangedObject(produced.object, types_);
      dropped_.insert(dropped_.end(), made.dropped.begin(), made.dropped.end());
      if (!made.refusal.empty()) return made.refusal;
    }
    if (row.object.is_null() || row.object.bits() == last_.bits()) return {};
    if (!checked_) known_ = world::CheckChangedObject(last_, types_);
    checked_ = true;
    world::ChangedObjectCheck now = world::CheckChangedObject(row.object, types_);
    last_ = row.object;
    for (const std::string& text : now.dropped) {
      if (std::ranges::find(known_.dropped, text) == known_.dropped.end()) dropped_.push_back(text);
    }
    std::string refusal = now.refusal == known_.refusal ? std::string() : now.refusal;
    known_ = std::move(now);
    return refusal;
  }

  // Members that the last rule added and that the kind does not have.
  std::vector<std::string> TakeDropped() { return std::exchange(dropped_, {}); }

 private:
  doc::Value last_;
  const engine::Answer& answer_;
  const schema::TypeTable& types_;
  bool checked_ = false;
  std::set<std::tuple<const policy::PolicyInfo*, std::string_view, std::string_view>> rules_;
  world::ChangedObjectCheck known_;
  std::vector<std::string> dropped_;
};

class ApplyRun {
 public:
  explicit ApplyRun(const Args& args)
      : args_(args),
        secrets_(!args.show_secrets),
        outputs_(args, secrets_),
        writer_(outputs_.writer()),
        sink_(writer_, UseColor(args, STDERR_FILENO), stderr, &secrets_),
        session_(args, sink_),
        excuses_({.baseline = args.apply.baseline,
                  .update_baseline = args.apply.update_baseline,
                  .dry_run = args.apply.dry_run,
                  .allow_ignores = args.apply.allow_ignores,
                  .lists = args.verbose,
                  .is_cluster = args.scan.enabled,
                  .inputs = args.resources}),
        mutated_(args.output_path),
        why_(session_, secrets_, report::Style(UseColor(args, STDERR_FILENO))) {}

  int Run() {
    if (args_.quiet) sink_.ShowErrorsOnly();
    sink_.ShowDetails(args_.verbose);
    for (const base::Error& problem : outputs_.problems()) sink_.Error(problem);
    const std::size_t told = outputs_.problems().size();
    Told(mutated_.Check());
    mutated_.Protect(args_.policies);
    mutated_.Protect(args_.exceptions);
    for (const auto* paths :
         {&args_.namespaces, &args_.params, &args_.crds, &args_.context_files}) {
      mutated_.ProtectAll(*paths);
    }
    for (const std::string* path : {&args_.old_file, &args_.values_file, &args_.userinfo}) {
      if (!path->empty()) mutated_.ProtectAll({*path});
    }
    input::Diagnostics problems;
    excuses_.RecordDetails();
    excuses_.Load(problems);
    session_.Load();
    // What cannot be compiled takes no part.
    for (const engine::PolicySet::Member& family : session_.set().families()) {
      for (std::uint32_t i = 0; i < family.set->size(); ++i) {
        excuses_.Have(family.set->info(i).name);
      }
    }
    if (args_.apply.validate >= ValidateMode::kStrict) excuses_.Have(ValidationPolicy().name);
    CheckOnly();
    summary_.only_validates = OnlyValidates();
    summary_.is_loaded = sink_.errors() == 0 && !args_.scan.enabled;
    summary_.policies = session_.set().policy_count();
    const bool explains = !args_.apply.why.empty() && ChooseExplained();
    session_.EvaluateAll([this](const input::Document& document,
                                const engine::ManifestResult& result) { Report(document, result); },
                         explains ? &why_ : nullptr,
                         explains ? static_cast<policy::SilenceObserver*>(&why_) : &uses_);
    base::ErrorList notes;
    excuses_.Finish(problems, notes);
    std::size_t seen = 0;
    sink_.Take(problems, &seen);
    for (const base::Error& note : notes) sink_.Advice(note);
    if (!excuses_.confirmation().empty() && !args_.quiet)
      std::fprintf(stderr, "%s\n", excuses_.confirmation().c_str());
    Told(mutated_.Commit());
    WriteChanges();
    for (const std::string& note : mutated_.notes()) {
      sink_.Warning({base::ErrorCode::kDuplicate, note});
    }
    if (!mutated_.leftover().empty()) {
      sink_.Advice({base::ErrorCode::kNotFound, mutated_.leftover()});
    }
    summary_.resources = session_.resources();
    summary_.unchecked = session_.record().Count(project::InputState::kUnchecked);
    if (args_.verbose) summary_.inputs = session_.record().ToDocument(arena_);
    if (LiveCluster* cluster = session_.cluster()) {
      for (const world::PolicySource& source : session_.policies().all()) {
        if (const auto warning = ExpiryWarning(source.document, RunTime(args_)))
          sink_.Warning(*warning);
      }
      for (const background::PolicyEntry& entry : cluster->view().catalog->policies()) {
        if (!cluster->Evaluates(entry)) uses_.Exclude(*entry.info);
      }
    }
    std::string reason;
    if (summary_.resources != 0 && !IsPartial() && !OnlyValidates()) {
      reason = uses_.WarnUnused(session_.set(), session_.policies(),
                                !args_.resources.empty() || args_.scan.enabled, sink_);
      if (!session_.has_user()) uses_.WarnOfUsers(session_.set(), session_.policies(), sink_);
    }
    validation_.Finish();
    registry_.Finish(sink_);
    ReportNothing(std::move(reason));
    TellLeftOut();
    fails_as_unchecked_ = FailsAsUnchecked(args_, session_.record(), EvaluatedNothing(), sink_);
    sink_.Finish();
    writer_->Finish(summary_);
    outputs_.Commit();
    for (std::size_t i = told; i < outputs_.problems().size(); ++i) {
      sink_.Error(outputs_.problems()[i]);
    }
    if (args_.pss.empty() && !args_.quiet && PodSecurityOf(args_)) {
      std::fputs(
          "no policies given: checking the baseline Pod Security Standards (use --pss restricted "
          "for the stricter level)\n",
          stderr);
    }
    const int status = Status();
    // Nobody installs what was not checked as a whole.
    if (status == kExitClean) std::fwrite(stream_.data(), 1, stream_.size(), stdout);
    return status;
  }

 private:
  // False when none of the policies of --why is there.
  bool ChooseExplained() {
    why_.Forward(&uses_);
    std::vector<std::string> names;
    for (const policy::PolicyInfo* policy : why_.policies()) names.push_back(policy->name);
    std::vector<std::string> chosen;
    for (const std::string& name : args_.apply.why) {
      if (std::ranges::find(names, name) != names.end()) {
        chosen.push_back(name);
        continue;
      }
      base::Error unknown(base::ErrorCode::kNotFound, "--why: there is no policy " + name);
      const std::string_view near = base::ClosestName(name, names);
      if (!near.empty()) unknown.hint = "did you mean " + std::string(near) + "?";
      sink_.Error(unknown);
    }
    why_.Choose(chosen);
    return !chosen.empty();
  }

  void ShowWhy(const input::Document& document, const engine::ManifestResult& result) {
    why_.Take(document, result);
    std::fflush(stdout);
    for (const policy::PolicyInfo* policy : why_.policies()) {
      std::fputs(("why: " + why_.Text(*policy)).c_str(), stderr);
    }
    why_.Clear();
  }

  void Report(const input::Document& document, const engine::ManifestResult& result) {
    if (!args_.apply.why.empty() && why_.is_choosy()) ShowWhy(document, result);
    report::ResourceResults out;
    uses_.NoteKind(document.kind);
    validation_.Add(document, result, !session_.variables().unknown.empty());
    bool explained = result.answer.allowed;
    arena_.Reset();
    const input::Document written = session_.Unsubstituted(document);
    if (args_.apply.allow_ignores || !args_.apply.baseline.empty())
      excuses_.Start(written, session_.IdOf(written).ToString());
    std::vector<std::pair<const policy::ResultRow*, bool>>
        findings;  // and whether it is suppressed
    MutationCheck mutations(document.root, result.answer, session_.types());
    for (const policy::ResultRow& row : result.answer.rows) {
      if (PolicyUses::IsAboutOthers(row)) continue;
      if (row.policy != &ValidationPolicy()) uses_.Note(row, secrets_);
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
      if (report::IsFinding(outcome)) {
        const bool is_error = excuses_.is_active() && report::IsValidationFailure(row);
        ignored = excuses_.ReasonFor(row.policy->name, row.rule, row.path,
                                     is_error ? ValidationDigest(row, written.root) : "", false,
                                     is_error);
        // Validation reports all its errors, so none can hide behind another.
        if ((excuses_.is_active() || args_.apply.all_violations) &&
            row.policy != &ValidationPolicy())
          findings.emplace_back(&row, !ignored.empty());
      }
      if (!IsAskedFor(*row.policy)) {
        explained = explained || report::IsFinding(outcome);
        if (report::IsFinding(outcome) && ignored.empty()) ++left_out_;
        continue;
      }
      if (!ignored.empty()) {
        outcome = Outcome::kSkip;
        ++summary_.ignored;
      }
      summary_.Count(outcome);
      if (ignored.empty()) registry_.Add(row.message);
      // Failures of policies that do not score are warnings.
      explained = explained || row.outcome == Outcome::kFail || row.outcome == Outcome::kError ||
                  row.outcome == Outcome::kWarn;
      if (writer_->Wants(outcome) || (!ignored.empty() && args_.apply.show_ignored)) {
        out.results.push_back(
            results_.Make(document, row, outcome, session_.policies(), session_.types(),
                          report::IsFinding(outcome) && writer_->ShowsSource(row)));
        out.results.back().ignored = std::move(ignored);
      }
    }
    if (!explained) {
      // A refusal that belongs to no policy, such as a Namespace that does not exist.
      report::Result refusal;
      refusal.outcome = Outcome::kError;
      refusal.message = result.answer.status.message;
      refusal.action = "Deny";
      refusal.place = document.LocateField("");
      summary_.Count(refusal.outcome);
      out.results.push_back(std::move(refusal));
    }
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
      const policy::ResultRow* broken = FailedMutation(result.answer.rows);
      if (broken != nullptr && args_.apply.fix) {
        base::Error refused(base::ErrorCode::kInvalid,
                            "the object was not changed: " + broken->policy->name + " failed");
        refused.span = document.Locate({});
        sink_.Error(refused);
      } else if (args_.apply.fix && project::IsRendered(document.input)) {
        unfixed_.emplace(input::RenderedSource(document.input));
      } else if (args_.apply.fix) {
        if (const auto fixed = PlanFix(session_, document, result, arena_, sink_))
          Told(changes_.Add(document, fixed->object, result.answer.rows));
      } else if (args_.apply.post_renderer) {
        Told(changes_.Add(document, result.object, result.answer.rows));
      }
      Told(mutated_.Add(document.name(), kMutatedFile, out.object, &written));
    }
    for (const policy::ProducedObject& produced : result.answer.produced) {
      uses_.Note(produced);
      if (!produced.is_unchanged) AddProduced(produced, out);
    }
    Write(document, out);
    for (const auto& [row, is_suppressed] : findings) {
      const bool counts = is_suppressed && IsAskedFor(*row->policy);
      FindingFilter::Report report;
      if (counts || (args_.apply.all_violations && IsAskedFor(*row->policy)))
        report = [&](const policy::ResultRow& hidden) { ReportHidden(document, hidden); };
      const std::size_t suppressed =
          filter_.CheckHidden(document, *row, result.answer.rows, is_suppressed, report);
      if (counts) summary_.ignored += suppressed;
    }
  }

  // Whether the run sees only a part of the resources, which may well be empty.
  bool IsPartial() {
    return session_.is_narrowed() ||
           (session_.cluster() != nullptr && session_.cluster()->is_one_of_shards());
  }

  // The Secrets of a cluster are not in files that the reader of the output already has.
  doc::Value ForOutput(const doc::Value& object) {
    return args_.scan.enabled ? secrets_.MaskObject(object, arena_) : object;
  }

  bool OnlyValidates() const { return args_.apply.validate == ValidateMode::kOnly; }

  void Write(const input::Document& document, report::ResourceResults& out) {
    if (out.results.empty() && !out.patched && out.produced.empty()) return;
    out.resource = session_.IdOf(document);
    out.file = document.file;
    out.judged = out.patched ? out.object : document.root;
    PointToSources(session_.reader(), document, out);
    writer_->Add(out);
  }

  // A mutating policy that a cluster refuses the request for.
  static const policy::ResultRow* FailedMutation(std::span<const policy::ResultRow> rows) {
    const auto found = std::ranges::find_if(rows, [](const policy::ResultRow& row) {
      return row.outcome == Outcome::kError && row.policy->type != nullptr &&
             row.policy->type->verb == policy::Verb::kMutate;
    });
    return found == rows.end() ? nullptr : &*found;
  }

  // Reports a violation that a suppressed finding was hiding.
  void ReportHidden(const input::Document& document, const policy::ResultRow& row) {
    summary_.Count(Counted(row));
    if (!writer_->Wants(Counted(row))) return;
    report::ResourceResults out;
    out.results.push_back(results_.Make(document, row, Counted(row), session_.policies(),
                                        session_.types(), writer_->ShowsSource(row)));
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

  // --fix and --post-renderer.
  void WriteChanges() {
    base::ErrorList errors;
    if (args_.apply.post_renderer) {
      stream_ = changes_.Stream(session_.resource_files(), &errors);
    } else if (args_.apply.dry_run) {
      input::SecretMask mask(!args_.show_secrets);
      const std::string diff = changes_.Diff(session_.resource_files(), mask, &errors);
      std::fwrite(diff.data(), 1, diff.size(), stdout);
    } else if (args_.apply.fix) {
      errors = changes_.Write(session_.resource_files());
      const std::string counts =
          report::CountText(changes_.written_objects(), "object", "objects") + " changed in " +
          report::CountText(changes_.written_files(), "file", "files");
      std::fprintf(stderr, "%s\n", counts.c_str());
    }
    for (const base::Error& error : errors) sink_.Error(error);
    if (unfixed_.empty()) return;
    constexpr std::size_t kMostSources = 5;
    const std::vector<std::string> sources(unfixed_.begin(), unfixed_.end());
    base::Error rendered(base::ErrorCode::kUnsupported,
                         "not fixed: rendered objects cannot be written back to " +
                             base::JoinSome(sources, kMostSources));
    rendered.hint =
        "edit the chart or overlay, or run --fix without --render on its plain manifests";
    sink_.Error(rendered);
  }

  void Told(const base::Result<void>& done) {
    if (!done.ok()) sink_.Error(done.error());
  }

  // Failures that a cluster lets pass count as warnings on demand.
  Outcome Counted(const policy::ResultRow& row) const {
    if (row.outcome != Outcome::kFail || !args_.apply.audit_warn) return row.outcome;
    const bool refuses =
        row.action == "Enforce" || row.action.find("Deny") != std::string_view::npos;
    return refuses ? Outcome::kFail : Outcome::kWarn;
  }

  // --only and --severity
  bool IsAskedFor(const policy::PolicyInfo& policy) const {
    if (!args_.severity.empty() &&
        report::SeverityRank(policy.severity) > report::SeverityRank(args_.severity)) {
      return false;
    }
    return args_.only.empty() || std::ranges::any_of(args_.only, [&](const std::string& name) {
             return IsNamed(name, policy.ns, policy.name);
           });
  }
  static bool IsNamed(std::string_view pattern, const std::string& ns, const std::string& name) {
    return base::WildcardMatch(pattern, name) ||
           (!ns.empty() && base::WildcardMatch(pattern, ns + "/" + name));
  }

  // A name that is written wrong must not look like a run without findings.
  void CheckOnly() {
    std::vector<std::string> names;
    for (const std::string& only : args_.only) {
      bool known = false;
      names.clear();
      for (const world::PolicySource& source : session_.policies().all()) {
        const input::Document& policy = source.document;
        names.emplace_back(policy.name());
        known = known || IsNamed(only, std::string(policy.namespace_name()), names.back());
      }
      if (known) continue;
      base::Error error(base::ErrorCode::kNotFound, "--only: no policy is named " + only);
      const std::string_view near = base::ClosestName(only, names);
      if (!near.empty()) error.hint = "did you mean " + std::string(near) + "?";
      sink_.Error(error);
    }
  }

  void TellLeftOut() {
    if (left_out_ == 0) return;
    sink_.Advice(
        {base::ErrorCode::kInvalid, report::CountText(left_out_, "finding is", "findings are") +
                                        " hidden by --severity or --only"});
  }

  // `reason`: why most of the policies matched nothing.
  void ReportNothing(std::string reason) {
    // Helm also calls a post-renderer for a chart that renders nothing, so this is no error.
    if (args_.apply.post_renderer && summary_.resources == 0 && sink_.errors() == 0) {
      base::Error empty(base::ErrorCode::kNotFound,
                        "the input has no manifests: nothing was checked");
      empty.hint = "check that the command before --post-renderer succeeded";
      sink_.Warning(empty);
    }
    if (args_.allow_empty || (args_.scan.enabled && (IsPartial() || sink_.errors() != 0))) return;
    if (session_.is_narrowed()) {
      if (!uses_.empty() || validation_.checked_any()) return;
      sink_.Advice({base::ErrorCode::kNotFound,
                    (OnlyValidates() ? "no manifest with a schema has changed since "
                                     : "no manifest that a policy matches has changed since ") +
                        args_.changed_since});
      return;
    }
    if (summary_.policies == 0 && !OnlyValidates()) {
      sink_.Warning({base::ErrorCode::kNotFound,
                     "no policy was evaluated (--allow-empty makes this exit 0)"});
    }
    if (summary_.resources == 0) {
      sink_.Warning({base::ErrorCode::kNotFound,
                     "no resource was evaluated (--allow-empty makes this exit 0)"});
    }
    if (summary_.policies != 0 && summary_.resources != 0 && uses_.empty()) {
      base::Error nothing(base::ErrorCode::kNotFound,
                          "no policy applies to any of the resources: nothing was checked "
                          "(--allow-empty makes this exit 0)");
      if (!reason.empty()) nothing.hint = "most common reason: " + std::move(reason);
      if (session_.record().Has(project::Gap::kRemoteChart))
        nothing.hint = "the workloads may be in remote charts: use --render --fetch-charts";
      sink_.Warning(nothing);
    }
  }

  bool EvaluatedNothing() {
    return (OnlyValidates() ? !validation_.checked_any() : uses_.empty()) && !IsPartial();
  }

  int Status() {
    RunOutcome outcome;
    outcome.input_errors = sink_.errors() + session_.record().Count(project::InputState::kError);
    outcome.failures = summary_.fail + summary_.error;
    outcome.nothing_evaluated = EvaluatedNothing();
    outcome.warnings = sink_.warnings();
    outcome.warned = summary_.warn;
    outcome.passed = summary_.pass;
    const bool has_worse = outcome.input_errors != 0 || outcome.failures != 0;
    return fails_as_unchecked_ && !has_worse ? kExitNothing : ExitStatus(outcome, args_);
  }

  const Args& args_;
  input::SecretMask secrets_;
  ResultOutputs outputs_;
  report::Writer* writer_;
  DiagnosticSink sink_;
  Session session_;
  project::Excuses excuses_;
  FindingFilter filter_{session_, excuses_, args_.apply.all_violations};
  base::Arena arena_;  // for the current resource
  MutatedOutput mutated_;
  FileChanges changes_;
  std::string stream_;  // what --post-renderer gives back
  ResultMaker results_;
  Explainer why_;
  report::Summary summary_;
  std::size_t left_out_ = 0;       // findings that nobody asked for
  std::set<std::string> unfixed_;  // sources of rendered objects that --fix would change
  RegistryNotice registry_;
  PolicyUses uses_;
  ValidationNotes validation_{args_.apply.validate, sink_, session_.record()};
  bool fails_as_unchecked_ = false;
};

}  // namespace

int RunApply(const Args& args) { return CheckInputs(args) ? ApplyRun(args).Run() : kExitInput; }

}  // namespace portcullis::cli
