// This part of FindingFilter compares policy findings with the entries of a baseline (the committed
// file of accepted findings) in format version 3 or later. It lists a failed check's violations and
// looks up each, with the values of Secrets masked.

#include <algorithm>
#include <functional>
#include <set>
#include <string_view>

#include "base/join.h"
#include "baseline/digests.h"
#include "baseline/violation_list.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/gate/finding_filter.h"
#include "pipeline/session/validation_results.h"
#include "report/created_kind.h"
#include "report/validation_errors.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;

using Rename = std::function<std::string_view(std::string_view)>;

Value WithStringsRenamed(const Value& value, const Rename& rename, base::Arena& arena) {
  if (value.is_string()) return Value::String(rename(value.as_string()));
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list()) items.Add(WithStringsRenamed(item, rename, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map())
    members.Set(key, WithStringsRenamed(member, rename, arena));
  return members.Build(arena);
}

// Removes the fields that change in a cluster even if nobody edits the object. `with_status` keeps
// the status.
Value WithoutServerFields(Value object, bool with_status, base::Arena& arena) {
  for (const char* field : {"resourceVersion", "generation", "managedFields"})
    object = doc::RemoveAt(arena, object, doc::Path{"metadata", field}).value_or(object);
  return with_status || !object.is_map() ? object : doc::WithoutEntry(arena, object, "status");
}

std::string TextIn(const Value& value) {
  return value.is_string() ? std::string(value.as_string()) : json::ToString(value);
}

// Returns the fields of `object` that a check reads as text, without those that the API server
// changes by itself.
std::string TextOfReads(const baseline::ReadFields& reads, const Value& object,
                        base::Arena& arena) {
  return reads.Text(WithoutServerFields(object, reads.members.contains("status"), arena));
}

// Returns the Secret with the keys of `stringData` merged into `data`, where a rule sees them.
// Every value becomes a placeholder.
Value WithAllKeysInData(const Value& secret, base::Arena& arena) {
  doc::MapBuilder keys;
  for (const char* field : {"data", "stringData"}) {
    const Value* data = secret.Find(field);
    for (std::size_t i = 0; data != nullptr && data->is_map() && i < data->size(); ++i)
      keys.Set(data->as_map()[i].key, Value::String("present"));
  }
  return doc::WithEntry(arena, secret, "data", keys.Build(arena));
}

}  // namespace

Value FindingFilter::Recordable(const Value& object) {
  const Value shown = baseline::WithoutSecretValues(object, arena_);
  if (!project::IsRendered(document_->input)) return shown;
  return WithStringsRenamed(
      shown,
      [this](std::string_view text) { return session_.reader().WithoutHash(*document_, text); },
      arena_);
}

const Value& FindingFilter::Recordable() {
  if (recordable_) return *recordable_;
  const project::VariableScope* scope = session_.variables().scope;
  return recordable_.emplace(
      Recordable(scope == nullptr || scope->secrets.empty()
                     ? document_->root
                     : project::WithoutSecretVariables(session_.Unsubstituted(*document_).root,
                                                       *scope, arena_)));
}

FindingFilter::Ask FindingFilter::AskAbout(const Value& object, const Normalize& normalize,
                                           std::span<const Value> lookups) {
  using baseline::Hiding;
  if (!is_made_by_tool_) is_made_by_tool_ = session_.reader().IsMadeByTool(document_->input);
  // Hide secret values in mutated objects too, because a mutation may copy from a Secret.
  const bool hides = *is_made_by_tool_ || result_->changed;
  if (!hides && !normalize && lookups.empty()) {
    return [this, object](const Describe& describe) {
      return excuses_.ReasonFor(describe(object, {}), object);
    };
  }
  const baseline::SecretValues& secrets = excuses_.secrets();
  const Value normal = normalize ? normalize(object) : object;
  std::vector<Value> hidden;
  for (const Value& lookup : lookups) hidden.push_back(secrets.Hide(lookup, Hiding::kAll, arena_));
  const Value recorded = hides ? secrets.Hide(normal, Hiding::kAll, arena_) : normal;
  return [=, this, &secrets](const Describe& describe) {
    const auto old = [&](Hiding hiding) {
      baseline::OldIdentities identities;
      if (hiding == Hiding::kAll) return identities;
      base::Arena arena;
      for (const Value& form : {object, secrets.Hide(normal, hiding, arena)})
        identities.version_3.push_back(excuses_.IdentityOf(describe(form, lookups), form));
      return identities;
    };
    return excuses_.ReasonFor(describe(recorded, hidden), recorded, old);
  };
}

const FindingFilter::KnownCheck& FindingFilter::KnownCheckOf(const policy::ResultRow& failed) {
  const std::size_t validation = ValidationOf(failed);
  const std::string_view created = report::CreatedKindOf(failed);
  const doc::Path source_path =
      created.empty() ? doc::Path() : TemplatePathOf(document_->root, created);
  const baseline::Check check{std::string(failed.rule), validation,
                              std::string(created.empty() ? document_->kind : created),
                              failed.outcome == policy::Outcome::kError && validation == 0};
  const auto [known, is_new] =
      checks_.try_emplace({failed.policy, check, doc::RenderPath(source_path)});
  if (is_new) {
    const world::PolicySource* source = session_.policies().Find(failed.policy->span);
    known->second.reads =
        baseline::ReadsOf(source == nullptr ? Value::EmptyMap() : source->document.root, check);
    // The check reads a workload's Pod, so prefix the fields that it reads with the path of the
    // template.
    for (std::size_t i = source_path.size(); i-- != 0;) {
      baseline::ReadFields parent;
      parent.members[source_path[i].key] = std::move(known->second.reads.object);
      known->second.reads.object = std::move(parent);
    }
    known->second.candidates =
        baseline::CandidatesFor(known->second.reads.constants, checks_arena_);
  }
  return known->second;
}

// Evaluates the failed check again, and returns the objects that it looks up and reads, with the
// values of Secrets masked.
std::vector<Value> FindingFilter::LookupsOf(const policy::ResultRow& failed,
                                            const baseline::CheckReads& reads,
                                            world::EnvironmentRules rules) {
  std::vector<Value> lookups;
  const auto add = [&](const Value& object) {
    lookups.push_back(baseline::WithoutSecretValues(doc::DeepCopy(arena_, object), arena_));
  };
  Session::Trial trial = session_.TrialOf(failed);
  trial.first_validation = FirstValidationFor(failed);
  trial.environment_rules = rules;
  trial.on_lookup = [&](const Value& answer) {
    if (answer.Find("items") == nullptr) return add(answer);
    // The items of a list may lack `kind`, which is needed to recognize Secrets.
    const bool are_secrets = answer.StringAt("kind") == "SecretList";
    for (const Value& item : doc::Items(answer, "items")) {
      add(are_secrets && item.is_map()
              ? doc::WithEntry(arena_, item, "kind", Value::String("Secret"))
              : item);
    }
  };
  scratch_.Reset();
  session_.Try(*document_, trial, scratch_);
  std::erase_if(lookups,
                [&](const Value& one) { return reads.lookups.PlacesIn(one).leaves.empty(); });
  return lookups;
}

// Handles a check whose violations cannot all be listed. One baseline entry then stands for all
// fields that the check reads.
FindingFilter::Judgement FindingFilter::JudgeAsWhole(const policy::ResultRow& failed,
                                                     const baseline::CheckReads& reads,
                                                     std::span<const Value> lookups,
                                                     const Normalize& normalize) {
  Ignored ignored = IgnoreForAll(failed, RowPath::kStable);
  if (ignored.reason == nullptr && failed.coarse_path)
    ignored = IgnoreForAll(failed, RowPath::kShown);
  std::vector<Unverified> unverified = UnverifiedBehind(failed, ignored.obstacles);
  // If an inline ignore may hide violations in other fields, try the baseline first, because an
  // entry's digest covers those fields too.
  if (ignored.reason != nullptr && unverified.empty()) return {*ignored.reason, {}, 1};
  Value seen = Recordable();
  const project::VariableScope* scope = session_.variables().scope;
  if (result_->changed && session_.cluster() == nullptr &&
      (scope == nullptr || scope->secrets.empty())) {
    // The check sees the mutated object, so record that object. The exception is a mutation that
    // writes a time or random text, because its digest would never match again.
    const auto mutated_in_round = [&](int round) {
      Session::Trial trial = session_.TrialOf(failed);
      trial.round = round;
      return Recordable(session_.Try(*document_, trial, arena_).object);
    };
    const Value mutated = mutated_in_round(0);
    if (TextOfReads(reads.object, mutated, arena_) ==
        TextOfReads(reads.object, mutated_in_round(1), arena_))
      seen = mutated;
  }
  Judgement out;
  const auto digest_of = [&](const Value& object, std::span<const Value> found) {
    std::set<std::string> others;
    for (const Value& lookup : found) others.insert(TextOfReads(reads.lookups, lookup, arena_));
    return baseline::ShortDigest(TextOfReads(reads.object, object, arena_) + "\n" +
                                 base::Join(others, "\n"));
  };
  const auto digests_of_version_08 = [&](const Value& object) -> std::vector<std::string> {
    if (reads.lookups.empty() || session_.cluster() != nullptr) return {};
    std::vector<Value> found = LookupsOf(failed, reads, world::EnvironmentRules::kVersion08);
    for (Value& one : found) one = excuses_.secrets().Hide(one, baseline::Hiding::kAll, arena_);
    return {digest_of(object, found)};
  };
  const auto describe = [&](const Value& object,
                            std::span<const Value> found) -> baseline::Finding {
    return {.policy = failed.policy->name,
            .rule = failed.rule,
            .digest = digest_of(object, found),
            .is_error = failed.outcome == policy::Outcome::kError,
            .former_digests = [&, object] { return digests_of_version_08(object); }};
  };
  out.reason = AskAbout(seen, normalize, lookups)(describe);
  if (out.reason.empty() && ignored.reason != nullptr)
    return {*ignored.reason, {}, 1, std::move(unverified)};
  out.suppressed = out.reason.empty() ? 0 : 1;
  return out;
}

// Lists the violations of a failed check, and looks up each in the baseline and the inline ignores.
FindingFilter::Judgement FindingFilter::Judge(const policy::ResultRow& failed) {
  const KnownCheck& check = KnownCheckOf(failed);
  const baseline::CheckReads& reads = check.reads;
  std::vector<Value> lookups;
  std::vector<Value> own_candidates;
  if (!reads.lookups.empty()) {
    lookups = LookupsOf(failed, reads, world::EnvironmentRules::kCurrent);
    // A looked-up object, such as a parameter, may hold the allowed values, so try its values too.
    std::vector<std::string> constants = reads.constants;
    for (const Value& lookup : lookups) {
      for (const doc::Path& leaf : reads.lookups.PlacesIn(lookup).leaves)
        constants.push_back(TextIn(doc::ValueAt(lookup, leaf)));
    }
    own_candidates = baseline::CandidatesFor(constants, arena_);
  }
  const baseline::FailedCheck experiment{
      document_->root, CheckResultOf(&failed, ValidationOf(failed), RowPath::kStable), reads.object,
      own_candidates.empty() ? check.candidates : own_candidates,
      CheckOf(failed, RowPath::kStable)};
  std::vector<baseline::Violation> violations;
  Normalize normalize;
  if (!reads.calls_outside) violations = baseline::ListViolations(experiment, arena_);
  const auto blames_version = [](const baseline::Violation& one) {
    return one.blames_tag != one.blames_digest;
  };
  if (document_->kind == "Secret") {
    normalize = [this](const Value& secret) { return WithAllKeysInData(secret, arena_); };
  } else if (!reads.calls_outside && std::ranges::none_of(violations, blames_version) &&
             baseline::BlamesOnlyRepositories(experiment, arena_)) {
    normalize = [&](const Value& object) {
      return baseline::WithoutImageVersions(object, reads.object, arena_);
    };
  }
  if (violations.empty()) return JudgeAsWhole(failed, reads, lookups, normalize);
  Judgement out;
  std::set<std::string> items;  // summaries count one finding for each list item
  bool row_counts = false;
  const Ask ask = AskAbout(Recordable(), normalize, {});
  for (const baseline::Violation& violation : violations) {
    const std::string path = doc::RenderPath(violation.path);
    if (!report::CreatedKindOf(failed).empty() &&
        template_violations_.contains({failed.policy->name, path}))
      continue;
    const bool is_detail = !items.insert(path.substr(0, path.rfind(']') + 1)).second;
    const auto describe = [&](const Value& object, auto) -> baseline::Finding {
      return {.policy = failed.policy->name,
              .rule = failed.rule,
              .path = path,
              .value = baseline::DigestOfValue(violation, object, reads.object),
              .is_detail = is_detail,
              .is_error = failed.outcome == policy::Outcome::kError};
    };
    const bool is_reported =
        path == failed.path || path == failed.stable_path() || violations.size() == 1;
    const auto shown = [&] {
      if (is_reported) return failed;
      base::Arena arena;
      return RowFor(failed, baseline::WithOnly(violation, violations, document_->root, arena),
                    path);
    };
    // `ask` looks for an inline ignore only at `path`, so check the path shown to the user here.
    const std::string* ignore =
        excuses_.has_ignores() && failed.coarse_path
            ? excuses_.IgnoreFor({failed.policy->name, failed.rule, shown().path})
            : nullptr;
    std::string reason = ignore != nullptr ? *ignore : ask(describe);
    if (!reason.empty()) {
      out.reason = std::move(reason);
      out.suppressed += is_detail ? 0 : 1;
    } else if (is_reported) {
      row_counts = true;
    } else if (reports_all_ || out.others.empty()) {
      out.others.push_back(shown());
    }
  }
  if (row_counts) out.reason.clear();
  return out;
}

std::string FindingFilter::CurrentReasonFor(const policy::ResultRow& row, bool is_shown) {
  // Schema validation reports all its errors, so no error can hide behind another.
  if (row.policy == &ValidationPolicy()) {
    if (!ask_about_invalid_field_) ask_about_invalid_field_ = AskAbout(Recordable(), {}, {});
    return ask_about_invalid_field_([&](const Value& object, auto) -> baseline::Finding {
      return {
          .policy = row.policy->name,
          .path = row.path,
          .digest = ValidationDigest(row, object),
          .value = baseline::ValueDigest(object, row.path),
          .is_detail = report::ValidationErrorOf(row) == report::ValidationError::kRulesSkipped};
    });
  }
  Judgement all = Judge(row);
  if (is_shown) WarnOf(all.unverified, row);
  for (const policy::ResultRow* next = NextFailure(row); next != nullptr;
       next = NextFailure(*next)) {
    if (!report::CreatedKindOf(*next).empty() && !BeyondTemplate(*next)) continue;
    const Judgement later = Judge(*next);
    if (is_shown) WarnOf(later.unverified, row);
    if (later.reason.empty()) all.others.push_back(*next);
    all.others.insert(all.others.end(), later.others.begin(), later.others.end());
    all.suppressed += later.suppressed;
  }
  if (!is_shown) return all.others.empty() ? std::move(all.reason) : std::string();
  const bool is_suppressed = !all.reason.empty();
  if (is_suppressed) suppressed_ += std::max<std::size_t>(all.suppressed, 1) - 1;
  if (!reports_all_) all.others.resize(is_suppressed && !all.others.empty() ? 1 : 0);
  hidden_.insert(hidden_.end(), all.others.begin(), all.others.end());
  return std::move(all.reason);
}

}  // namespace portcullis::pipeline
