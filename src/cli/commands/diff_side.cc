#include "cli/commands/diff_side.h"

#include <algorithm>
#include <string_view>
#include <tuple>

#include "input/source_names.h"
#include "policy/native/common/core.h"

namespace portcullis::cli {
namespace {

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

// Whether a policy could not be evaluated, and no other denies the object anyway.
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
    // A deleting policy passes the objects that it deletes.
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

}  // namespace

DiffSide::DiffSide(Args args, report::Writer& problems, ShownPath shown)
    : args_(std::move(args)),
      shown_(std::move(shown)),
      secrets_(!args_.show_secrets),
      sink_(&problems, {.progress = stderr, .shows_counter = ConsoleOf(args_).shows_counter},
            &secrets_),
      session_(args_, sink_) {
  args_.shows_objects = false;  // or the session would spell out defaults in mutated objects
  session_.Load();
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

void DiffSide::EvaluateManifests() {
  Session::Trial trial;
  trial.only = only();
  base::Arena arena;
  session_.EvaluateAll([&](const input::Document& document, const engine::ManifestResult& first) {
    arena.Reset();
    const engine::ManifestResult result = trial.only ? session_.Try(document, trial, arena) : first;
    search::Decision decision = search::DecisionOf(result.answer, document.root, result.object);
    if (!decision.effects.empty()) {
      const engine::ManifestResult again = session_.Try(document, trial, arena);
      search::IgnoreRandomValues(decision,
                                 search::DecisionOf(again.answer, document.root, again.object));
    }
    const auto locate = [&](std::string_view path) {
      base::SourceSpan place = document.LocateField(path);
      place.file = input::WithCloneUrls(shown_(place.file));
      return place;
    };
    Record(project::PathBelow(document.file, args_.resources), session_.IdOf(document).ToString(),
           result.answer, std::move(decision), locate, secrets_);
  });
}

void DiffSide::Record(const std::string& file, const std::string& resource,
                      const engine::Answer& answer, search::Decision decision,
                      const std::function<base::SourceSpan(std::string_view)>& locate,
                      input::SecretMask& secrets) {
  ++resources_;
  if (answer.mutated) secrets.Learn(answer.object);
  for (const policy::ProducedObject& produced : answer.produced) secrets.Learn(produced.object);
  for (const policy::ResultRow& row : answer.rows) {
    ++rows_;
    project::Verdict verdict = VerdictOfRow(row);
    verdict.message = report::PrintableText(secrets.Masked(std::move(verdict.message)));
    verdict.place = locate(row.path);
    verdicts_.Add({file, resource, row.policy->name, std::string(row.rule)}, std::move(verdict));
  }
  MaskDecision(secrets, decision);
  base::SourceSpan place =
      locate(decision.objections.empty() ? std::string_view() : decision.objections.front().path);
  decisions_[resource].push_back({file, {std::move(decision), std::move(place)}});
}

DiffReport DiffSide::Compare(DiffSide& before, DiffSide& after) {
  DiffReport out;
  out.resources = after.resources_;
  out.rows = before.rows_ + after.rows_;
  std::set<std::string> changed;
  for (const auto& [resource, recorded] : before.decisions_) after.decisions_.try_emplace(resource);
  for (auto& [resource, new_ones] : after.decisions_) {
    std::vector<Recorded>& old_ones = before.decisions_[resource];
    std::vector<DecisionChange> pairs(new_ones.size());
    // Objects of one name are paired by their file first. What is left has moved.
    for (const bool by_file : {true, false}) {
      for (std::size_t i = 0; i < new_ones.size(); ++i) {
        if (pairs[i].before) continue;
        const auto old = by_file ? std::ranges::find(old_ones, new_ones[i].file, &Recorded::file)
                                 : old_ones.begin();
        if (old == old_ones.end()) continue;
        pairs[i].before = std::move(old->placed);
        old_ones.erase(old);
      }
    }
    for (std::size_t i = 0; i < new_ones.size(); ++i)
      pairs[i].after = std::move(new_ones[i].placed);
    for (Recorded& old : old_ones) pairs.emplace_back().before = std::move(old.placed);
    for (DecisionChange& pair : pairs) {
      pair.resource = resource;
      if (pair.changes().empty()) {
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
  out.verdicts = project::Verdicts::Compare(before.verdicts_, after.verdicts_);
  project::DropRenamedVerdicts(out.verdicts, changed);
  return out;
}

}  // namespace portcullis::cli
