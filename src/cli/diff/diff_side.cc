// `portcullis diff` compares an old and a new set of policies, called its sides. This file
// evaluates the manifests with one side's policies and records the admission decisions. It then
// pairs the objects of both sides to find the decisions that changed.

#include "cli/diff/diff_side.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <tuple>

#include "cli/diff/diff_reuse.h"
#include "cli/diff/diff_unwanted.h"
#include "input/source_names.h"
#include "pipeline/gate/finding_filter.h"
#include "pipeline/session/validation_results.h"
#include "policy/native/common/core.h"
#include "report/created_kind.h"
#include "report/validation_errors.h"

namespace portcullis::cli {
namespace {

// Returns the policies whose `bound` flag equals `is_bound`.
std::vector<const policy::PolicyInfo*> PoliciesByBinding(const engine::PolicySet& set,
                                                         bool is_bound) {
  std::vector<const policy::PolicyInfo*> out;
  for (const engine::PolicySet::Member& family : set.families()) {
    for (std::size_t i = 0; i < family.set->size(); ++i) {
      const policy::PolicyInfo& info = family.set->info(i);
      if (info.bound == is_bound) out.push_back(&info);
    }
  }
  return out;
}

// Returns true if a policy could not be evaluated, and no other policy denies the object anyway.
bool IsUndecided(const std::optional<PlacedDecision>& side) {
  if (!side) return false;
  const search::Decision& decision = side->decision;
  return (decision.admission != search::Admission::kDenied || decision.by_error) &&
         std::ranges::any_of(decision.objections, [](const search::Objection& objection) {
           return objection.is_error && !objection.policy.empty();
         });
}

project::Verdict VerdictOfRow(const policy::ResultRow& row) {
  using policy::Outcome;
  using project::Weight;
  project::Verdict out;
  out.word = policy::OutcomeName(row.outcome);
  if (row.policy->type != nullptr && row.policy->type->verb == policy::Verb::kDelete &&
      row.outcome != Outcome::kError) {
    // For a deleting policy, the result "pass" means that it would delete the object.
    if (row.outcome != Outcome::kPass || !row.exceptions.empty()) return out;
    out.weight = Weight::kFailure;
    out.message = "would delete";
    return out;
  }
  out.weight = row.outcome == Outcome::kFail    ? Weight::kFailure
               : row.outcome == Outcome::kWarn  ? Weight::kWarning
               : row.outcome == Outcome::kError ? Weight::kError
                                                : Weight::kFine;
  if (out.weight != Weight::kFine) out.message = row.message;
  return out;
}

// Pairs the old and the new objects that have the name `resource`, and moves their decisions out of
// the results. Objects in the same file are paired first, and the rest are assumed to have moved
// between files. Objects of different environments are paired only if one of the two environments
// was added or removed.
std::vector<DecisionChange> PairDecisions(const std::string& resource, DiffResults& before,
                                          DiffResults& after) {
  using Recorded = DiffResults::Recorded;
  std::vector<Recorded>& old_ones = before.decisions[resource];
  std::vector<Recorded>& new_ones = after.decisions[resource];
  std::vector<DecisionChange> pairs;
  for (Recorded& one : new_ones)
    pairs.push_back({resource, one.environment, std::nullopt, std::move(one.placed)});
  const auto pair_up = [&](bool by_environment, bool by_file) {
    for (std::size_t i = 0; i < new_ones.size(); ++i) {
      if (pairs[i].before) continue;
      const auto old = std::ranges::find_if(old_ones, [&](const Recorded& one) {
        if (by_file && one.file != new_ones[i].file) return false;
        if (by_environment) return one.environment == new_ones[i].environment;
        return !after.environments.contains(one.environment) ||
               !before.environments.contains(new_ones[i].environment);
      });
      if (old == old_ones.end()) continue;
      pairs[i].before = std::move(old->placed);
      old_ones.erase(old);
    }
  };
  for (const bool by_environment : {true, false}) {
    for (const bool by_file : {true, false}) pair_up(by_environment, by_file);
  }
  for (Recorded& one : old_ones)
    pairs.push_back({resource, one.environment, std::move(one.placed), std::nullopt});
  return pairs;
}

}  // namespace

DiffSide::DiffSide(Args args, const DiffInputs& inputs, report::Writer& problems,
                   DiffResults& results, const DiffResults* old_results)
    : args_(std::move(args)),
      inputs_(inputs),
      results_(results),
      secrets_(!args_.show_secrets),
      sink_(&problems, {.progress = stderr}, &secrets_),
      session_(args_, sink_),
      is_old_(old_results == nullptr) {
  // This keeps the session from adding default values to mutated objects.
  args_.shows_objects = false;
  args_.lists_all_exceptions = false;
  results_.environments.insert(name());
  if (inputs.changed() != nullptr) {
    unchecked_.emplace(args_, inputs, session_, sink_, problems, results.unchecked,
                       old_results == nullptr ? nullptr : &old_results->unchecked);
  }
  session_.Load();
}

std::string DiffSide::name() const {
  const std::string& cluster = args_.diff.cluster;
  return args_.environment + (args_.environment.empty() || cluster.empty() ? "" : ": ") + cluster;
}

base::ErrorList DiffSide::IgnorePoliciesBoundBy(const DiffSide& other) {
  const auto bound = PoliciesByBinding(other.session_.set(), true);
  base::ErrorList warnings;
  for (const policy::PolicyInfo* own : PoliciesByBinding(session_.set(), false)) {
    const auto is_same = [own](const policy::PolicyInfo* one) {
      return one->kind == own->kind && one->name == own->name;
    };
    if (std::ranges::none_of(bound, is_same)) continue;
    ignored_.emplace(own->kind, own->name);
    warnings.push_back(policy::native::UnboundPolicyNote(*own, /*evaluated=*/false));
  }
  return warnings;
}

std::vector<input::Document> DiffSide::DeployedOnlyBy(DiffSide& other) {
  std::vector<input::Document> documents = session_.inputs().undeployed();
  if (documents.empty()) return documents;
  // A build may rename a policy, and a change may move its file, so either identifies it.
  std::set<std::string> files;
  std::set<std::string> keys;
  for (const std::string& file : other.session_.reader().written_policy_files())
    files.insert(inputs_.CommonPolicyName(other.args_, file));
  for (const auto& [document, given] : other.session_.inputs().policy_documents())
    keys.insert(world::KeyOfPolicy(document));
  for (const input::Document& document : other.session_.inputs().undeployed()) {
    files.erase(inputs_.CommonPolicyName(other.args_, std::string(document.input)));
    keys.erase(world::KeyOfPolicy(document));
  }
  std::erase_if(documents, [&](const input::Document& document) {
    return !files.contains(inputs_.CommonPolicyName(args_, std::string(document.input))) &&
           !keys.contains(world::KeyOfPolicy(document));
  });
  return documents;
}

std::function<bool(const policy::PolicyInfo&)> DiffSide::only() const {
  if (ignored_.empty()) return {};
  return [this](const policy::PolicyInfo& info) {
    return info.bound || !ignored_.contains({info.kind, info.name});
  };
}

std::vector<doc::Value> DiffSide::Documents() {
  std::vector<doc::Value> out;
  for (const world::PolicySource& source : session_.policies().all()) {
    if (source.loaded) out.push_back(source.document.root);
  }
  return out;
}

void DiffSide::TakeResultsFrom(DiffSide& old_side) {
  // Results with an evaluation error are not reused, because the warning about them needs the
  // object's location on the new side.
  const auto is_undecided = [](const ObjectResults& one) {
    return IsUndecided(one.recorded.placed);
  };
  for (const auto& [input, old_input] : InputsWithSameResults(old_side, *this)) {
    const auto known = old_side.by_input_.find(old_input);
    if (known == old_side.by_input_.end() || std::ranges::any_of(known->second, is_undecided))
      continue;
    for (ObjectResults& object : known->second) Record(std::move(object));
    session_.Skip(input);
  }
  old_side.by_input_.clear();
}

void DiffSide::EvaluateManifests(DiffSide* old_side) {
  TargetClusterOf(args_);
  if (old_side != nullptr) TakeResultsFrom(*old_side);
  Session::Trial trial;
  trial.only = only();
  base::Arena arena;
  input::Diagnostics no_problems;
  baseline::Excuses no_excuses({}, no_problems);
  pipeline::FindingFilter filter(session_, no_excuses, /*reports_all=*/false);
  pipeline::ValidationNotes validation(args_.apply.validate, sink_, session_.record());
  session_.EvaluateAll([&](const input::Document& document, const engine::ManifestResult& all) {
    arena.Reset();
    const engine::ManifestResult& first = filter.Start(document, all, /*has_excuses=*/false);
    if (NeedsSchemas(args_))
      validation.AddGap(document, first, !session_.variables().unknown.empty());
    engine::ManifestResult result = trial.only ? session_.Try(document, trial, arena) : first;
    std::vector<policy::ResultRow> rows;
    if (trial.only) {
      rows.assign(result.answer.rows.begin(), result.answer.rows.end());
      // Session::Try neither validates the object nor evaluates a workload's Pod, so copy those
      // results from the first evaluation.
      std::ranges::copy_if(
          first.answer.rows, std::back_inserter(rows), [&](const policy::ResultRow& row) {
            return report::IsValidationFailure(row) ||
                   (!report::CreatedKindOf(row).empty() && trial.only(*row.policy));
          });
      result.answer.rows = rows;
    }
    search::Decision decision = search::DecisionOf(result.answer, document.root, result.object);
    if (!decision.effects.empty()) {
      const engine::ManifestResult again = session_.Try(document, trial, arena);
      search::IgnoreRandomValues(decision,
                                 search::DecisionOf(again.answer, document.root, again.object));
    }
    const auto locate = [&](std::string_view path) {
      base::SourceSpan place = document.LocateField(path);
      place.file = input::WithCloneUrls(inputs_.Shown(place.file));
      return place;
    };
    ObjectResults object = ResultsOf(inputs_.CommonName(args_, std::string(document.file)),
                                     session_.IdOf(document).ToString(), result.answer,
                                     std::move(decision), locate, secrets_);
    const auto note_pods = [&](const auto&, const auto&, auto rejections) {
      if (rejections.empty()) return;
      engine::Answer denial;
      denial.allowed = false;
      denial.rows = rejections;
      MaskDecision(secrets_,
                   object.recorded.placed.of_pods.emplace(search::DecisionOf(denial, {}, {})));
    };
    engine::Options chosen;
    chosen.only = trial.only;
    // With --check-pods, the decision already covers the workload's Pods, so they need no separate
    // check.
    if (!args_.check_pods) session_.FollowWorkload(result, chosen, note_pods);
    if (is_old_ && !args_.diff.since.empty())
      by_input_[std::string(document.input)].push_back(object);
    Record(std::move(object));
  });
}

ObjectResults DiffSide::ResultsOf(const std::string& file, const std::string& resource,
                                  const engine::Answer& answer, search::Decision decision,
                                  const std::function<base::SourceSpan(std::string_view)>& locate,
                                  input::SecretMask& secrets) const {
  ObjectResults out;
  out.resource = resource;
  if (answer.mutated) secrets.Learn(answer.object);
  for (const policy::ProducedObject& produced : answer.produced) secrets.Learn(produced.object);
  for (const policy::ResultRow& row : answer.rows) {
    project::Verdict verdict = VerdictOfRow(row);
    verdict.message = report::PrintableText(secrets.Masked(std::move(verdict.message)));
    verdict.place = locate(row.path);
    out.verdicts.emplace_back(
        project::VerdictId{name() + ":" + file, resource, row.policy->name, std::string(row.rule)},
        std::move(verdict));
  }
  MaskDecision(secrets, decision);
  base::SourceSpan place =
      locate(decision.objections.empty() ? std::string_view() : decision.objections.front().path);
  Generation generation = GenerationOf(answer, decision);
  out.recorded = {name(), file, {std::move(decision), std::move(place)}};
  out.recorded.placed.generation = std::move(generation);
  return out;
}

void DiffSide::Record(ObjectResults object) {
  ++results_.resources;
  results_.rows += object.verdicts.size();
  for (auto& [id, verdict] : object.verdicts) results_.verdicts.Add(id, std::move(verdict));
  for (const GeneratedObject& one : object.recorded.placed.generation.objects)
    results_.generating_rules[{name(), one.id.ToString()}].insert(one.rule);
  results_.decisions[object.resource].push_back(std::move(object.recorded));
}

DiffReport DiffSide::Compare(DiffSide& before, DiffSide& after) {
  DiffReport out;
  out.resources = after.results_.resources;
  out.rows = before.results_.rows + after.results_.rows;
  std::set<std::string> changed;
  for (const auto& [resource, recorded] : before.results_.decisions)
    after.results_.decisions.try_emplace(resource);
  for (const auto& [resource, recorded] : after.results_.decisions) {
    for (DecisionChange& pair : PairDecisions(resource, before.results_, after.results_)) {
      if (pair.after && pair.after->of_pods && !(pair.before && pair.before->of_pods))
        out.manifest_workloads.push_back({resource, *pair.after->of_pods, pair.environment});
      if (pair.changes().empty()) {
        out.has_lasting_violations |= pair.after && !pair.after->decision.objections.empty();
        if (IsUndecided(pair.before) && IsUndecided(pair.after))
          out.undecided.push_back(std::move(pair));
        continue;
      }
      changed.insert(resource);
      out.decisions.push_back(std::move(pair));
    }
  }
  std::ranges::stable_sort(out.decisions, {}, [](const DecisionChange& change) {
    return std::tie(change.place().file, change.place().line);
  });
  PreviewDeletions(before, after, out);
  out.verdicts = project::Verdicts::Compare(before.results_.verdicts, after.results_.verdicts);
  project::DropRenamedVerdicts(out.verdicts, changed);
  return out;
}

}  // namespace portcullis::cli
