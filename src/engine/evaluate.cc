#include "engine/evaluate.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <numeric>
#include <optional>
#include <utility>

#include "apiserver/complete.h"
#include "apiserver/convert.h"
#include "apiserver/plugins.h"
#include "apiserver/stored.h"
#include "apiserver/warnings/warnings.h"
#include "base/shorten.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "doc/value.h"
#include "engine/audit_action.h"
#include "engine/cluster_before.h"
#include "engine/preview.h"
#include "engine/validate_object.h"
#include "engine/versions.h"
#include "patch/undeclared_fields.h"
#include "policy/common/evaluation_watch.h"
#include "policy/common/status.h"

namespace portcullis::engine {
namespace {

// What the caller chose, for every family that sees the context.
void Configure(policy::RequestContext& context, const Options& options) {
  context.purpose = options.purpose;
  context.defaulting = options.defaulting;
  context.first_validation = options.first_validation;
  context.explain_failures = options.places;
  context.lists_all_exceptions = options.lists_all_exceptions || options.observer != nullptr;
  context.observer = options.observer;
  context.silences = options.silences;
  context.ignore_errors = options.ignore_errors;
  context.may_exempt_pod_creator = options.may_exempt_pod_creator;
  context.policy_steps = context.steps_left = options.limits.steps;
  context.arena_limit = context.arena.bytes_used() + options.limits.memory;
  context.arena_reserve = options.limits.memory / 64;
  context.deadline = options.limits.deadline;
  context.interrupt = options.limits.interrupt;
  context.timer = options.limits.timer;
  context.reconciling = options.reconciling;
}

// One request on its way. Each step of a request is one function; `Evaluate` below calls them in
// order.
class Run {
 public:
  Run(const Snapshot& snapshot, const match::AdmissionRequest& request, const Options& options,
      base::Arena& arena)
      : snapshot_(snapshot),
        set_(*snapshot.policies),
        types_(options.types != nullptr ? options.types : snapshot.types.get()),
        options_(options),
        original_(request.object),
        request_(request),
        watch_(request, arena),
        providers_(options.providers != nullptr ? *options.providers : snapshot.providers),
        before_(providers_.kyverno, request_),
        context_(request_, providers_, types_, arena),
        verdict_(arena),
        candidates_(base::ArenaAllocator<std::uint32_t>(arena)),
        unconverted_(base::ArenaAllocator<const policy::PolicyInfo*>(arena)),
        defaulted_(request.object) {
    Configure(context_, options);
    if (options.object_is_input && providers_.kyverno != nullptr) providers_.kyverno = &before_;
    context_.admits_new_manifest = options.object_is_input && !IsExported(options.manifest);
    verdict_.want_rows = options.rows;
    arena.set_limit(context_.arena_limit);
    asks_all_ = options.silences != nullptr && options.silences->AsksAll(request_);
  }
  ~Run() { context_.arena.set_limit(0); }
  Run(const Run&) = delete;
  Run& operator=(const Run&) = delete;

  // Mutations of all families, and once more if one of them asks for it.
  void Mutate() {
    if (options_.purpose == policy::Purpose::kBackground || options_.part == Part::kValidation) {
      return;
    }
    const auto turns = set_.mutation_turns(!options_.mutates_by_family);
    base::ArenaVector<TurnState> states{base::ArenaAllocator<TurnState>(context_.arena)};
    states.reserve(turns.size());
    for (const PolicySet::Turn& turn : turns) {
      const bool has_seen = options_.rules_have_seen_object && turn.stage == MutationStage::kRules;
      states.push_back({set_.families()[turn.family].set->NewMutationState(),
                        has_seen ? request_.object : doc::Value()});
    }
    bool again = true;
    for (int pass = options_.is_reinvoked ? 1 : 0; pass < (options_.reinvoke ? 2 : 1) && again;
         ++pass) {
      again = false;
      for (std::size_t i = 0; i < turns.size(); ++i) {
        again = TakeTurn(turns[i], pass, states[i], states) || again;
        if (Ended()) return;
      }
      if (pass == 0 && (again || options_.reinvokes_for_plugins)) RunPluginsAgain();
      again = again || repeats_rules_;
      if (options_.hear_all) verdict_.EndTurn();
      if (Ended()) return;
    }
    mutated_ = request_.object;
  }

  // The server's built-in plug-ins see what policies changed, complete it and may refuse it.
  void RunPluginsAgain() {
    if (options_.server == nullptr || doc::DataEqual(original_, request_.object)) return;
    apiserver::PluginResult result = apiserver::RunMutatingPlugins(
        request_, {providers_.params, snapshot_.complete, options_.server->service_accounts},
        context_.arena);
    repeats_rules_ =
        options_.reinvokes_for_plugins && !doc::DataEqual(request_.object, result.object);
    request_.object = result.object;
    if (!result.refusal.empty()) {
      verdict_.fatal = policy::ForbiddenStatus(request_, result.refusal, context_.arena);
    }
  }

  // What the server adds between the mutating and the validating phase.
  void Complete() {
    misread_in_mutation_ = !watch_.misread_by().empty();
    if (mutated_.is_null()) mutated_ = request_.object;
    if (Ended()) return;
    if (options_.server != nullptr) {
      request_.object =
          apiserver::CompleteForValidation(request_, *types_, context_.arena, *options_.server);
      if (const doc::Value* metadata = request_.object.Find("metadata");
          metadata != nullptr && request_.name.empty()) {
        request_.name = metadata->StringAt("name");
      }
      context_.ForgetRequestValue();
    }
    if (options_.object_warnings && !verdict_.refuses()) {
      for (const std::string& text : apiserver::ObjectWarnings(request_)) {
        verdict_.warnings.push_back(context_.arena.CopyString(text));
      }
    }
  }

  void CheckObject() {
    if (!options_.validate || Ended()) return;
    validation_ = ValidateObject(request_, options_.server != nullptr, *types_, context_.arena);
  }

  void VerifyImages() { RunPhase(policy::Phase::kVerifyImages); }
  void Validate() { RunPhase(policy::Phase::kValidate); }

  // Whether a webhook carries a policy's conditions depends on the other policies of the cluster.
  // So an error that only the API server would meet is a warning, and no denial.
  void WarnOfConditions() {
    if (!options_.places || options_.part != Part::kAll || options_.mutates_by_family ||
        options_.purpose == policy::Purpose::kBackground || verdict_.refuses())
      return;
    const bool has_changed = !doc::DataEqual(original_, mutated_);
    for (const PolicySet::Member& member : set_.families()) {
      if (!FindCandidates(member)) continue;
      std::erase_if(candidates_, [&](std::uint32_t number) {
        const policy::PolicyInfo& info = member.set->info(number);
        return info.fails_open || !info.ns.empty() ||
               (info.exceptions.empty() && !(has_changed && member.set->mutates()));
      });
      InTheirVersions(member, [&](std::span<const std::uint32_t> policies) {
        for (const std::uint32_t number : policies) WarnOfError(member, number);
      });
    }
  }

  void FollowUp() {
    const auto follows_up = [](const PolicySet::Member& member) {
      return member.set->takes_part(policy::Phase::kFollowUp);
    };
    if (!IsWanted(policy::Phase::kFollowUp)) return;
    if (std::ranges::any_of(set_.families(), follows_up)) UseStoredObject();
    before_.Store();
    context_.admits_new_manifest = false;
    const std::size_t first_row = verdict_.rows.size();
    RunPhase(policy::Phase::kFollowUp);
    if (is_existing_) WithdrawSparedChanges(request_, first_row, verdict_);
  }

  void MutateDocument() {
    for (const PolicySet::Member& member : set_.families())
      member.set->MutateDocument(context_, verdict_);
  }

  // All there is to do for a document that is no object of the API, once it is mutated.
  void ValidateDocument(policy::DocumentForm form) {
    mutated_ = request_.object;
    for (const PolicySet::Member& member : set_.families()) {
      member.set->ValidateDocument(form, context_, verdict_);
    }
    if (!options_.only) return;
    std::erase_if(verdict_.rows,
                  [&](const policy::ResultRow& row) { return !options_.only(*row.policy); });
  }

  Answer Finish() {
    verdict_.Finish();
    watch_.SetPolicy(nullptr);
    for (const policy::PolicyInfo* info : watch_.misread_by()) FailForMisread(info);
    Answer answer;
    answer.allowed = !verdict_.refusal.has_value();
    LimitTexts();
    if (verdict_.refusal) answer.status = *verdict_.refusal;
    answer.warnings = RecordWarnings(verdict_.warnings, context_.arena);
    answer.audit_annotations = verdict_.audit_annotations;
    answer.rows = verdict_.rows;
    answer.produced = verdict_.produced;
    answer.changes = verdict_.changes;
    answer.object = mutated_;
    answer.validation = validation_;
    answer.mutated = !doc::DataEqual(original_, mutated_);
    answer.ends_with_rules = ends_with_rules_;
    answer.unconverted = unconverted_;
    answer.is_existing = is_existing_;
    return answer;
  }

 private:
  struct TurnState {
    std::unique_ptr<policy::MutationState> of_family;
    doc::Value settled;  // a second run would not change this object; null: none is known
  };

  // An exported object has been admitted already, so today's mutations have not changed it.
  void UseStoredObject() {
    const doc::Value& manifest = options_.manifest;
    is_existing_ = request_.operation == match::Operation::kCreate && IsExported(manifest);
    if (is_existing_) {
      request_.object = options_.server == nullptr
                            ? original_
                            : apiserver::AsStored(manifest, {}, *types_, context_.arena);
    } else if (options_.server != nullptr) {
      request_.object = WithWrittenState(request_.object, manifest.is_map() ? manifest : original_,
                                         context_.arena);
    }
    context_.ForgetRequestValue();
  }

  // The policy went on with an empty value in place of one of another type, so neither its verdict
  // nor anything that was changed can be trusted. `info` is null for the work between policies.
  void FailForMisread(const policy::PolicyInfo* info) {
    std::string_view text = "a value was read as the wrong type, which is a bug in Portcullis";
    verdict_.produced.clear();
    if (info == nullptr) {
      for (policy::ResultRow& row : verdict_.rows) {
        row.outcome = policy::Outcome::kError;
        row.message = text;
      }
    } else {
      const std::string_view audit = ProvenAuditAction(set_, *info, verdict_.rows);
      std::erase_if(verdict_.rows,
                    [&](const policy::ResultRow& row) { return row.policy == info; });
      if (verdict_.want_rows) {
        policy::ResultRow& row = verdict_.rows.emplace_back();
        row.policy = info;
        row.outcome = policy::Outcome::kError;
        row.message = text;
        row.action = audit;
      }
      if (!audit.empty() && !misread_in_mutation_ &&
          options_.purpose != policy::Purpose::kBackground)
        return;
      text = context_.arena.Join(
          {info->kind, " ", info->ns, info->ns.empty() ? "" : "/", info->name, ": ", text});
    }
    verdict_.refusal = policy::InternalErrorStatus(text, context_.arena);
    mutated_ = original_;
  }

  // As the API server does after each webhook. It does not count that as a change by a later one.
  void AddDefaults(std::span<TurnState> states) {
    if (doc::DataEqual(defaulted_, request_.object)) return;
    defaulted_ = apiserver::CompleteMutated(request_.object, request_.kind, types_, context_.arena);
    if (const schema::Kind* kind = types_->FindKindOf(request_.object);
        kind != nullptr && kind->schema != nullptr && !kind->custom) {
      defaulted_ =
          patch::KeepUndeclaredFields(context_.arena, *kind->schema, request_.object, defaulted_);
    }
    for (TurnState& state : states) {
      if (doc::DataEqual(state.settled, request_.object)) state.settled = defaulted_;
    }
    request_.object = defaulted_;
  }

  // True: the mutating phase must run once more.
  bool TakeTurn(const PolicySet::Turn& turn, int pass, TurnState& state, std::span<TurnState> all) {
    const PolicySet::Member& member = set_.families()[turn.family];
    const bool is_rules = turn.stage == MutationStage::kRules;
    // Kyverno's CLI runs classic rules once.
    if ((is_rules && pass > 0 && options_.mutates_by_family) || HasRefused(turn.family) ||
        !FindCandidates(member))
      return false;
    std::erase_if(candidates_,
                  [&](std::uint32_t number) { return number < turn.first || number > turn.last; });
    if (candidates_.empty() ||
        (!state.settled.is_null() && doc::DataEqual(state.settled, request_.object)))
      return false;
    if (options_.defaults_between_families) AddDefaults(all);
    const doc::Value before = request_.object;
    bool again = false;
    InTheirVersions(member, [&](std::span<const std::uint32_t> policies) {
      if (is_rules && repeats_rules_) return RepeatRules(member, policies, state);
      again =
          member.set->Mutate(policies, pass, state.of_family.get(), context_, verdict_) || again;
    });
    EndTurn(turn.family);
    if (turn.stage == MutationStage::kNative || turn.stage == MutationStage::kWebhooks)
      return again;
    // Classic rules run again only for the changes of others.
    if (is_rules) state.settled = request_.object;
    if (doc::DataEqual(before, request_.object)) return again;
    ends_with_rules_ = is_rules;
    return again || (is_rules && !options_.mutates_by_family);
  }

  // The webhook cannot tell this call from a first one. Only its new findings get rows.
  void RepeatRules(const PolicySet::Member& member, std::span<const std::uint32_t> policies,
                   TurnState& state) {
    auto& rows = verdict_.rows;
    const auto known = std::ssize(rows);
    context_.observer = nullptr;
    context_.silences = nullptr;
    member.set->Mutate(policies, /*pass=*/0, state.of_family.get(), context_, verdict_);
    context_.observer = options_.observer;
    context_.silences = options_.silences;
    const auto is_old = [&](const policy::ResultRow& row) {
      return row.outcome == policy::Outcome::kPass || row.outcome == policy::Outcome::kSkip ||
             std::any_of(rows.begin(), rows.begin() + known, [&](const policy::ResultRow& first) {
               return first.policy == row.policy && first.rule == row.rule &&
                      first.outcome == row.outcome;
             });
    };
    rows.erase(std::remove_if(rows.begin() + known, rows.end(), is_old), rows.end());
  }

  void WarnOfError(const PolicySet::Member& member, std::uint32_t number) {
    context_.StartPolicy(member.set->info(number));
    context_.ForgetRequestValue();
    const std::string_view error = member.set->ConditionsError(number, context_);
    if (error.empty()) return;
    policy::ResultRow& row = verdict_.rows.emplace_back();
    row.policy = &member.set->info(number);
    row.outcome = policy::Outcome::kWarn;
    row.message = context_.arena.Join(
        {"the API server may deny this object: it evaluates the match conditions itself, before "
         "exceptions and again after mutations, and they fail: ",
         error});
  }

  bool MayConvert() {
    // The controllers watch the version that a policy names.
    if (!may_convert_)
      may_convert_ = options_.matches_equivalents &&
                     options_.purpose != policy::Purpose::kBackground &&
                     !HasOneVersion(request_.resource);
    return *may_convert_;
  }

  // Null: the policy sees the request as it is.
  const schema::Kind* VersionOf(const PolicySet::Member& member, std::uint32_t number) {
    if (!MayConvert() || member.set->info(number).type == nullptr) return nullptr;
    const schema::Kind* version =
        VersionToConvertTo(member.index.entry(number), context_.match_context());
    // A native policy converts the object itself.
    const bool is_native = member.set->info(number).type->family == policy::Family::kNative;
    return version != nullptr && is_native && !NeedsConversionWebhook(request_, *version) ? nullptr
                                                                                          : version;
  }

  // Evaluates the candidates in their order, each on the request in the version that it names.
  // Neighbours with the same version run together, as they do if the API server has converted it.
  template <typename F>
  void InTheirVersions(const PolicySet::Member& member, const F& evaluate) {
    std::span<const std::uint32_t> rest = candidates_;
    while (!rest.empty()) {
      const schema::Kind* version = VersionOf(member, rest.front());
      std::size_t count = 1;
      while (count < rest.size() && VersionOf(member, rest[count]) == version) ++count;
      const std::span<const std::uint32_t> policies = rest.first(count);
      rest = rest.subspan(count);
      if (version == nullptr) {
        evaluate(policies);
        continue;
      }
      const auto converted = NeedsConversionWebhook(request_, *version)
                                 ? std::nullopt
                                 : InVersion(context_.match_context(), *version, context_.arena);
      if (!converted) {
        for (const std::uint32_t number : policies) NoteUnconverted(member.set->info(number));
        continue;
      }
      const match::AdmissionRequest own = std::exchange(request_, *converted);
      evaluate(policies);
      const doc::Value result = std::exchange(request_, own).object;
      if (doc::DataEqual(result, converted->object)) continue;
      request_.object =
          apiserver::ConvertObject(result, converted->kind, own.kind, types_, context_.arena)
              .value_or(own.object);
    }
  }

  void NoteUnconverted(const policy::PolicyInfo& policy) {
    if ((policy.ns.empty() || policy.ns == request_.ns) &&
        std::ranges::count(unconverted_, &policy) == 0)
      unconverted_.push_back(&policy);
  }

  // Phases of the policies' purpose: admission does not wait for what follows the storing of the
  // object, and background controllers do nothing else.
  bool IsWanted(policy::Phase phase) const {
    if (options_.part == Part::kMutation) return false;
    if (options_.purpose == policy::Purpose::kReport)
      return options_.part == Part::kAll || phase != policy::Phase::kFollowUp;
    const bool background = options_.purpose == policy::Purpose::kBackground;
    return background == (phase == policy::Phase::kFollowUp);
  }

  void StopTimer() {
    if (context_.timer != nullptr) context_.timer->Stop();
  }

  void RunPhase(policy::Phase phase) {
    if (!IsWanted(phase)) return;
    for (std::size_t i = 0; i < set_.families().size(); ++i) {
      if (Ended()) return;
      const PolicySet::Member& member = set_.families()[i];
      if (!member.set->takes_part(phase) || HasRefused(i) || !FindCandidates(member)) continue;
      // Most candidates give one row, and rows are costly to move.
      if (verdict_.want_rows) verdict_.rows.reserve(std::min<std::size_t>(candidates_.size(), 64));
      InTheirVersions(member, [&](std::span<const std::uint32_t> policies) {
        member.set->Evaluate(phase, policies, context_, verdict_);
      });
      EndTurn(i);
    }
    verdict_.Close();
  }

  void EndTurn(std::size_t family) {
    StopTimer();
    watch_.SetPolicy(nullptr);
    if (options_.hear_all && verdict_.EndTurn()) refused_ |= std::uint64_t{1} << family;
  }
  bool HasRefused(std::size_t family) const { return ((refused_ >> family) & 1U) != 0; }

  // A refusal ends the request, except in a report, which names every policy that objects.
  bool Ended() { return verdict_.Close() && options_.purpose != policy::Purpose::kReport; }

  // Cuts each long text of the answer, and all of them where they exceed the limit together.
  void LimitTexts() {
    base::Arena& arena = context_.arena;
    std::size_t left = options_.limits.output;
    const auto limit = [&](std::string_view& text) {
      text = base::Shortened(text, base::kLongestText, arena);
      if (text.size() > left) {
        text = arena.Join({text.substr(0, left), " ... (response truncated)"});
        left = 0;
      } else {
        left -= text.size();
      }
    };
    if (verdict_.refusal) {
      limit(verdict_.refusal->message);
      base::ArenaVector<policy::StatusCause> causes(
          verdict_.refusal->causes.begin(), verdict_.refusal->causes.end(),
          base::ArenaAllocator<policy::StatusCause>(arena));
      for (policy::StatusCause& cause : causes) limit(cause.message);
      verdict_.refusal->causes = causes;
    }
    for (std::string_view& warning : verdict_.warnings) limit(warning);
    for (auto& [key, value] : verdict_.audit_annotations) limit(value);
    for (policy::ResultRow& row : verdict_.rows) {
      limit(row.message);
      limit(row.value);
      if (row.properties.empty()) continue;
      policy::TextPairs properties(row.properties.begin(), row.properties.end(),
                                   base::ArenaAllocator<policy::TextPair>(arena));
      for (auto& [key, value] : properties) limit(value);
      row.properties = properties;
    }
  }

  // The policies that may match, of those that take part. False: there are none.
  bool FindCandidates(const PolicySet::Member& member) {
    candidates_.clear();
    if (asks_all_) {
      candidates_.resize(member.set->size());
      std::iota(candidates_.begin(), candidates_.end(), 0U);
    } else {
      member.index.Find(request_, candidates_, options_.skips_other_namespaces);
    }
    if (options_.only) {
      std::erase_if(candidates_,
                    [&](std::uint32_t number) { return !options_.only(member.set->info(number)); });
    }
    if (options_.matches_equivalents && WasConverted(request_)) {
      // With `matchPolicy: Exact`, it was converted for another policy of the webhook.
      std::erase_if(candidates_, [&](std::uint32_t number) {
        const policy::IndexEntry& entry = member.index.entry(number);
        return !entry.equivalent && !entry.rules.empty() &&
               std::ranges::none_of(entry.rules, [&](const match::Rule& rule) {
                 return rule.MatchesResource(request_, request_.request_resource);
               });
      });
    }
    if (context_.timer != nullptr) {
      std::erase_if(candidates_, [&](std::uint32_t number) {
        return !context_.timer->Includes(member.set->info(number));
      });
    }
    return !candidates_.empty();
  }

  const Snapshot& snapshot_;
  const PolicySet& set_;
  const schema::TypeTable* types_;
  const Options& options_;
  const doc::Value original_;
  match::AdmissionRequest request_;  // its object changes from step to step
  policy::EvaluationWatch watch_;
  provider::Providers providers_;
  ClusterBefore before_;
  policy::RequestContext context_;
  policy::Verdict verdict_;
  validation::Result validation_;
  doc::Value mutated_;  // the object as the mutating phase left it
  base::ArenaVector<std::uint32_t> candidates_;
  base::ArenaVector<const policy::PolicyInfo*> unconverted_;
  doc::Value defaulted_;  // the last object that is known to have its defaults
  std::optional<bool> may_convert_;
  bool ends_with_rules_ = false;
  bool repeats_rules_ = false;  // see Options::reinvokes_for_plugins
  bool is_existing_ = false;
  bool misread_in_mutation_ = false;
  std::uint64_t refused_ = 0;  // where all are heard: the families that refused, a bit for each
  // Policies that cannot be about the request are asked, so that they say why.
  bool asks_all_ = false;
};

}  // namespace

Answer Evaluate(const Snapshot& snapshot, const match::AdmissionRequest& request,
                const Options& options, base::Arena& arena) {
  Run run(snapshot, request, options, arena);
  run.Mutate();
  run.Complete();
  run.CheckObject();
  run.VerifyImages();
  run.Validate();
  run.WarnOfConditions();
  run.FollowUp();
  return run.Finish();
}

Answer EvaluateDocument(const Snapshot& snapshot, policy::DocumentForm form,
                        const doc::Value& document, const Options& options, base::Arena& arena) {
  match::AdmissionRequest request;
  request.object = document;
  Run run(snapshot, request, options, arena);
  if (form == policy::DocumentForm::kAny && options.part != Part::kValidation) run.MutateDocument();
  run.ValidateDocument(form);
  return run.Finish();
}

}  // namespace portcullis::engine
