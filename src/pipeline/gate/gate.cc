// Decides whether a run of `apply`, `validate` or `scan` fails. It looks up errors, warnings and
// inputs that could not be checked in the baseline, the file of accepted problems ("excuses"), and
// counts the rest. A Gap is a class of unchecked input, as named in --fail-on.

#include "pipeline/gate/gate.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "base/count_text.h"
#include "base/join.h"
#include "doc/edit.h"
#include "pipeline/gate/outcome.h"
#include "report/findings.h"

namespace portcullis::pipeline {
namespace {

using project::Gap;

std::string_view NameOfGap(Gap gap) { return project::kGapNames[static_cast<std::size_t>(gap)]; }

std::pair<std::string, std::string> SubjectOfUnchecked(const project::UncheckedInput& unchecked) {
  return {std::string(unchecked.file), unchecked.object};
}

// Returns a function that computes an input's digests as commit 8414e4e7 and Portcullis 0.5 did, so
// that older baseline entries still match.
template <class Identify>
auto FormerDigests(const baseline::InputFiles& files, Identify identify) {
  return [&files, identify] {
    return std::vector<std::string>{
        identify(baseline::InputFiles{files.graph, files.baseline, files.patches}).digest,
        identify(baseline::InputFiles{files.graph, files.baseline}).digest};
  };
}

}  // namespace

bool IsMistakeInInput(const base::Error& error) {
  using Code = base::ErrorCode;
  constexpr Code kMistakes[] = {Code::kInvalid, Code::kRefused, Code::kRequired, Code::kDuplicate,
                                Code::kForbidden};
  return std::ranges::count(kMistakes, error.code) != 0 &&
         (project::IsFile(error.span.file) || project::IsDirectory(error.span.file));
}

bool CountsWhenStrict(Gap gap, ValidateMode mode) {
  if (gap == Gap::kSchema || gap == Gap::kRules) return mode >= ValidateMode::kStrict;
  return gap != Gap::kEncrypted;
}

Gate::Gate(const Options& options, std::size_t environments, ResultSink& output)
    : options_(options),
      has_several_runs_(environments > 1),
      output_(output),
      sink_(output.diagnostics()),
      secrets_(output.secrets()) {
  summary_.only_validates = !options.evaluation.has_policies;
}

void Gate::Use(baseline::Excuses& excuses, project::RepositoryReader& reader) {
  excuses_ = &excuses;
  reader_ = &reader;
}

void Gate::Start(baseline::Excuses& excuses, project::RepositoryReader& reader) {
  Use(excuses, reader);
  earlier_hashes_.merge(current_hashes_);
  reader.found().record().Observe([this](const project::UncheckedInput& unchecked) {
    return unchecked.reason.error ? AddFailedRelease(unchecked) : AddUnchecked(unchecked);
  });
  sink_.Start([this](const input::Diagnostic& problem,
                     const input::Document* object) { return Excuses(problem, object); },
              [&reader](const std::string& input) {
                return reader.found().origins().PlaceOfRelease(input);
              });
}

bool Gate::IsAccepted(Gap gap) const {
  return std::ranges::count(options_.apply.accept, NameOfGap(gap)) != 0;
}

bool Gate::IsNamed(Gap gap) const {
  return std::ranges::count(options_.apply.fail_on, NameOfGap(gap)) != 0;
}

bool Gate::LooksFor(std::string_view gap) const {
  const auto index = static_cast<std::size_t>(std::ranges::find(project::kGapNames, gap) -
                                              project::kGapNames.begin());
  if (index == project::kGapNames.size()) return true;
  const auto known = static_cast<Gap>(index);
  return CountsWhenStrict(known, options_.apply.validate) && !IsAccepted(known) && !IsNamed(known);
}

void Gate::CountObject(bool is_checked, bool is_workload) {
  if (!std::exchange(unchecked_object_, {}).empty()) is_checked = false;
  ++(is_checked ? ending_.checked_objects : ending_.unchecked_objects);
  if (is_checked && is_workload) ++ending_.checked_workloads;
}

bool Gate::AddUnchecked(const project::UncheckedInput& unchecked) {
  const Gap gap = unchecked.reason.gap;
  if (!unchecked.is_in_object) unchecked_inputs_.try_emplace(SubjectOfUnchecked(unchecked));
  const bool is_named = IsNamed(gap);
  if (IsAccepted(gap) || (!is_named && !CountsWhenStrict(gap, options_.apply.validate)))
    return false;
  const baseline::Match match = is_named ? baseline::Match::kNew : ObserveUnchecked(unchecked);
  if (match == baseline::Match::kAccepted) return true;
  if (is_named || options_.strict) FailOn(unchecked, match);
  return false;
}

bool Gate::AddFailedRelease(const project::UncheckedInput& unchecked) {
  const baseline::Match match = ObserveUnchecked(unchecked);
  if (match == baseline::Match::kChanged) {
    base::Error changed(base::ErrorCode::kInvalid,
                        unchecked.object + ": it has changed since the baseline accepted it: " +
                            unchecked.reason.text);
    changed.span.file = FileOf(unchecked);
    sink_.Advice(changed);
  }
  if (match == baseline::Match::kChanged || match == baseline::Match::kNew) {
    can_record_ = true;
    return false;
  }
  unchecked_inputs_.try_emplace(SubjectOfUnchecked(unchecked));
  ShowExcused(*unchecked.reason.error, /*is_error=*/true);
  return true;
}

std::string Gate::FileOf(const project::UncheckedInput& unchecked) {
  if (unchecked.document != nullptr && project::IsRendered(unchecked.file)) {
    std::string file = reader_->found().origins().PlaceOf(*unchecked.document).file;
    if (project::IsFile(file)) return file;
  }
  return std::string(unchecked.file);
}

// Counts an unchecked input as a reason for the run to fail, and keeps the first few as examples.
void Gate::FailOn(const project::UncheckedInput& unchecked, baseline::Match match) {
  constexpr std::size_t kMostListed = 3;
  std::string reason = secrets_.Masked(unchecked.reason.text);
  if (match == baseline::Match::kChanged) {
    reason.insert(0, unchecked.unread.is_map()
                         ? "its fields are not those that the baseline accepts: "
                         : "it has changed since the baseline accepted it: ");
  }
  base::Error example(base::ErrorCode::kUnsupported,
                      unchecked.object.empty() ? reason : unchecked.object + ": " + reason);
  const std::size_t hash =
      std::hash<std::string>()(std::string(unchecked.file) + '\n' + example.message);
  if (earlier_hashes_.contains(hash)) return;
  current_hashes_.insert(hash);
  can_record_ = can_record_ || (!IsNamed(unchecked.reason.gap) && !unchecked.file.empty());
  report::Cause*& cause =
      (unchecked.is_in_object ? unchecked_object_
                              : unchecked_inputs_)[SubjectOfUnchecked(unchecked)];
  const bool is_first = cause == nullptr;
  if (is_first) {
    cause = &unchecked_[static_cast<std::size_t>(unchecked.reason.gap)];
    ++cause->count;
  }
  if (!options_.verbose && (!is_first || cause->count > kMostListed)) return;
  example.span.file = FileOf(unchecked);
  cause->examples.push_back(ExampleLine(example, options_.verbose));
}

baseline::Hiding Gate::HidingFor(std::string_view input) const {
  return reader_->IsMadeByTool(input) ? baseline::Hiding::kAll : baseline::Hiding::kNothing;
}

project::UncheckedInput Gate::WithoutSecrets(project::UncheckedInput unchecked,
                                             baseline::Hiding hiding, base::Arena& arena) {
  const baseline::SecretValues& secrets = excuses_->secrets();
  // Only a rendered object can hold hashes computed from Secret values, so in source text only the
  // values themselves need hiding.
  const baseline::Hiding in_sources = std::min(hiding, baseline::Hiding::kValues);
  for (std::string* code : {&unchecked.reason.code, &unchecked.reason.old.code})
    *code = options_.show_secrets ? secrets.Hide(*code, in_sources) : secrets_.Masked(*code);
  unchecked.unread = secrets.Hide(unchecked.unread, hiding, arena);
  for (std::string& text : unchecked.reason.verbatim)
    text = secrets.Hide(text, unchecked.is_in_object ? hiding : in_sources);
  return unchecked;
}

void Gate::WarnOfUnknownTargets(std::string_view file) {
  if (!secret_patches_.TakeUnknownTargets()) return;
  base::Error note(base::ErrorCode::kUnsupported,
                   "the baseline does not notice changes to the data of a patch here, because its "
                   "target may be a Secret");
  note.span.file = file;
  note.hint = "give the target `kind: ConfigMap` or `kind: Secret`";
  sink_.Notice(note);
}

baseline::Match Gate::ObserveUnchecked(const project::UncheckedInput& unchecked) {
  if (options_.apply.baseline.empty() || unchecked.file.empty()) return baseline::Match::kNew;
  const baseline::InputFiles files{reader_->graph(), options_.apply.baseline, &secret_patches_,
                                   &reader_->index()};
  const baseline::InputFiles old_files{files.graph, files.baseline};
  base::Arena arena;
  const project::UncheckedInput recorded =
      WithoutSecrets(unchecked, HidingFor(unchecked.file), arena);
  const auto identify = [&](const baseline::InputFiles& from) {
    return baseline::IdentityOfUnchecked(recorded, from);
  };
  baseline::Observation observed{.id = identify(files),
                                 .reason = secrets_.Masked(unchecked.reason.text),
                                 .former_digests = FormerDigests(files, identify)};
  WarnOfUnknownTargets(unchecked.file);
  if (options_.apply.update_baseline) {
    if (std::string file = FileOf(unchecked); file != unchecked.file)
      observed.file = std::move(file);
  }
  return Observe(std::move(observed), [&](baseline::Hiding hiding) {
    return baseline::OldIdentitiesOfUnchecked(WithoutSecrets(unchecked, hiding, arena), old_files);
  });
}

baseline::Match Gate::Observe(baseline::Observation observed,
                              const baseline::OldIdentitiesAt& old) {
  input::Document from;
  from.input = observed.id.source;
  std::string& object = observed.id.object;
  const std::size_t name = object.rfind('/') + 1;
  object.resize(name + reader_->WithoutHash(from, std::string_view(object).substr(name)).size());
  // With --show-secrets the reason is not masked, so it must not be stored in the baseline.
  observed.reason =
      options_.show_secrets
          ? ""
          : JoinedLine(excuses_->secrets().Hide(observed.reason, HidingFor(from.input)));
  observed.on_former_digest = [this, file = observed.id.source] {
    if (options_.apply.update_baseline) return;
    base::Error note(base::ErrorCode::kUnsupported,
                     "an older version wrote the baseline's entry for this input, so it may miss "
                     "changes to a patch, or hold a hash of a password");
    note.span.file = file;
    note.hint = "review the patches, and run with --update-baseline";
    sink_.Notice(note);
  };
  return excuses_->Observe(std::move(observed), old);
}

bool Gate::IsRecorded(const input::Diagnostic& problem, const input::Document* object) {
  if (options_.apply.baseline.empty()) return false;
  const base::Error& error = problem.error;
  const bool is_error = problem.severity == input::Severity::kError;
  const baseline::InputFiles files{reader_->graph(), options_.apply.baseline, &secret_patches_,
                                   &reader_->index()};
  const baseline::InputFiles old_files{files.graph, files.baseline};
  base::Arena arena;
  input::Document copy;
  const auto hidden = [&](baseline::Hiding hiding) -> const input::Document* {
    if (object == nullptr) return nullptr;
    copy = *object;
    copy.root = excuses_->secrets().Hide(object->root, hiding, arena);
    return &copy;
  };
  const input::Document* about = object == nullptr ? nullptr : hidden(HidingFor(object->input));
  const std::optional<baseline::BuiltWarning> built =
      is_error || (object != nullptr && object->file == error.span.file)
          ? std::nullopt
          : baseline::IdentifyBuiltWarning(error, reader_->built_policies());
  const baseline::Identity id = is_error ? baseline::IdentityOfError(error, about, files)
                                : built  ? built->id
                                         : warnings_.IdentityOf(error, about);
  const auto old = [&](baseline::Hiding hiding) {
    if (is_error) return baseline::OldIdentitiesOfError(error, hidden(hiding), old_files);
    if (!built)
      return baseline::OldIdentitiesOfWarning(warnings_.IdentityOf(error, hidden(hiding)));
    return baseline::OldIdentitiesOfWarning(built->former.empty() ? id : built->former.front());
  };
  const bool has_path = error.message.contains(error.path);
  // Do not record the error message of Helm or Kustomize, because it may quote a value or a patch.
  const bool is_failed_build =
      object == nullptr && is_error && project::IsDirectory(error.span.file);
  const std::string reason =
      is_failed_build ? "it fails to build" : (has_path ? "" : error.path + ": ") + error.message;
  baseline::Observation observed{id, reason};
  if (built) observed.former_ids = built->former;
  if (is_error) {
    observed.former_digests = FormerDigests(files, [&](const baseline::InputFiles& from) {
      return baseline::IdentityOfError(error, about, from);
    });
    WarnOfUnknownTargets(id.source);
  }
  bool is_recorded = Observe(std::move(observed), old) == baseline::Match::kAccepted;
  // The YAML reader reports all duplicate keys of a document as one problem, with a line for each
  // key. Each key is matched with the baseline separately.
  const auto lines =
      error.code == base::ErrorCode::kDuplicate ? std::ranges::count(reason, '\n') : 0;
  for (auto more = lines; more > 1; --more)
    is_recorded = Observe({id, reason}, old) == baseline::Match::kAccepted;
  return is_recorded;
}

bool Gate::Excuses(const input::Diagnostic& problem, const input::Document* object) {
  const base::Error& error = problem.error;
  const bool is_error = problem.severity == input::Severity::kError;
  // A baseline never accepts an I/O error or a problem without a file, because these say nothing
  // about the repository.
  if (error.code == base::ErrorCode::kIo || error.span.file.empty()) return false;
  const bool is_whole_input = is_error && object == nullptr;
  if (is_whole_input && !IsMistakeInInput(error)) return false;
  if (!IsRecorded(problem, object)) {
    can_record_ = can_record_ || (!is_error && options_.strict);
    return false;
  }
  if (is_whole_input) ++excused_inputs_;
  if (is_error || options_.apply.show_ignored || options_.verbose) ShowExcused(error, is_error);
  return true;
}

void Gate::ShowExcused(base::Error error, bool is_error) {
  error.hint =
      (is_error ? "not checked; the error is in " : "ignored: in ") + options_.apply.baseline;
  sink_.Advice(error);
}

bool Gate::IsRepeated(const report::ResourceId& resource, const report::Result& result) {
  if (!has_several_runs_) return false;
  std::string key =
      report::RuleName(result) + '\n' + resource.ToString() + '\n' + result.place.ToString();
  for (const std::string_view part : {policy::OutcomeName(result.outcome), result.binding,
                                      result.message, result.path, result.value})
    key.append("\n").append(part);
  const std::size_t hash = std::hash<std::string>()(key);
  if (!earlier_hashes_.contains(hash)) {
    current_hashes_.insert(hash);
    return false;
  }
  ++repeated_;
  return true;
}

void Gate::Say(std::string line) {
  if (!options_.quiet && std::ranges::count(remarks_, line) == 0)
    remarks_.push_back(std::move(line));
}

void Gate::ForgetRepeats() {
  repeated_ = 0;
  std::erase_if(unchecked_inputs_, [](const auto& input) { return input.second == nullptr; });
}

void Gate::End(const std::string& environment, const project::InputRecord& record,
               std::size_t objects, bool evaluated_nothing) {
  const std::size_t excused = std::exchange(excused_inputs_, 0);
  const std::size_t inputs = std::exchange(unchecked_inputs_, {}).size() + excused;
  summary_.unchecked += inputs + objects;
  ending_.unchecked_inputs += inputs;
  const std::size_t unusable = record.Count(project::InputState::kError);
  unusable_ += unusable - std::min(unusable, excused);
  evaluated_nothing_ = evaluated_nothing_ || evaluated_nothing;
  if (evaluated_nothing && !environment.empty()) empty_environments_.push_back(environment);
  if (const std::size_t count = std::exchange(repeated_, 0); count != 0) {
    sink_.Advice({base::ErrorCode::kDuplicate, environment + " shares " +
                                                   base::CountText(count, "finding", "findings") +
                                                   " with an earlier environment; --environment " +
                                                   environment + " lists all of its own"});
  }
  if (!options_.verbose) return;
  std::ranges::copy(record.ToDocument(arena_).as_list(), std::back_inserter(inputs_));
  summary_.inputs = doc::MakeList(arena_, inputs_);
}

// Works out the causes of the exit status from the current counts, and returns the run's summary.
const report::Summary& Gate::Judge() {
  RunOutcome outcome;
  outcome.input_errors = sink_.errors() != 0 ? sink_.errors() : unusable_;
  outcome.error_examples = sink_.error_examples();
  outcome.failures = summary_.fail + summary_.error;
  outcome.nothing_evaluated = evaluated_nothing_;
  if (advises_checking_pods_)
    outcome.remedy_for_nothing = "--check-pods checks the Pods of these workloads";
  outcome.empty_environments = empty_environments_;
  outcome.warnings = sink_.warnings();
  outcome.warning_examples = sink_.WarningExamples();
  outcome.warned = summary_.warn;
  outcome.passed = summary_.pass;
  for (std::size_t i = 0; i < unchecked_.size(); ++i) {
    if (unchecked_[i].count == 0) continue;
    report::Cause& cause = outcome.unchecked.emplace_back(unchecked_[i]);
    cause.status = kExitNothing;
    cause.name = project::kGapNames[i];
    cause.text =
        (IsNamed(static_cast<Gap>(i)) ? "--fail-on" : "--strict") +
        (" fails on " + base::CountText(cause.count, "input that was", "inputs that were")) +
        " not checked: " + cause.name;
  }
  ending_.causes = CausesOf(outcome, options_);
  ending_.errors = outcome.input_errors;
  if (can_record_) {
    ending_.hint =
        std::string("to accept what is there today and fail on anything new, run once with ") +
        (options_.apply.baseline.empty() ? "--baseline FILE " : "") + "--update-baseline";
  }
  summary_.ending = ending_;
  return summary_;
}

int Gate::Finish(std::string_view manifests) {
  output_.Finish({.summary = [this]() -> const report::Summary& { return Judge(); },
                  .remarks = remarks_,
                  .manifests = manifests});
  return Judge().ending->status();
}

}  // namespace portcullis::pipeline
