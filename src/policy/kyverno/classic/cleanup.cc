#include "policy/kyverno/classic/cleanup.h"

#include <algorithm>
#include <string>

#include "base/strings.h"
#include "doc/accessors.h"
#include "go/time.h"
#include "model/policy.h"
#include "policy/common/report_annotations.h"
#include "policy/kyverno/classic/context.h"
#include "policy/kyverno/classic/existing.h"
#include "policy/kyverno/classic/run.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kEvery = "@every ";
constexpr std::int64_t kNanoseconds = 1'000'000'000;
constexpr MatchRules kCleanupRules{
    .operations = false, .namespaces_are_selected = true, .users_are_asked = true};
constexpr MatchRules kCleanupMatchRules{
    .operations = false, .users_are_asked = true, .namespaces_by_own_labels = true};

// The five fields of a standard schedule, or a name for one. Other programs know more: seconds,
// years, and letters such as `L` for the last day.
bool IsStandardSchedule(std::string_view text) {
  if (text.starts_with('@')) return true;
  std::size_t fields = 0;
  std::size_t letters = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != ' ' && (i == 0 || text[i - 1] == ' ')) ++fields;
    // Only the names of days and months have letters: MON, JAN.
    letters = base::IsLetter(text[i]) ? letters + 1 : 0;
    const bool ends = i + 1 == text.size() || !base::IsLetter(text[i + 1]);
    if ((letters != 0 && ends && letters != 3) || text[i] == '#') return false;
  }
  return fields == 5;
}

}  // namespace

std::optional<CleanupSchedule> CleanupSchedule::Parse(std::string_view text) {
  CleanupSchedule out;
  std::int64_t every = 0;
  if (text.starts_with(kEvery) && go::ParseGoDuration(text.substr(kEvery.size()), every)) {
    out.interval_ = std::max<std::int64_t>(every / kNanoseconds, 1);
    return out;
  }
  auto cron = functions::CronSchedule::Parse(text);
  if (!cron.ok() || !IsStandardSchedule(text)) return std::nullopt;
  out.cron_ = std::move(cron).value();
  return out;
}

std::optional<std::int64_t> CleanupSchedule::Next(std::int64_t seconds) const {
  return cron_ ? cron_->Next(seconds) : seconds + interval_;
}

std::unique_ptr<CleanupPolicy> LoadCleanup(const Value& document, base::Arena& arena,
                                           FieldErrors& errors) {
  auto policy = std::make_unique<CleanupPolicy>();
  PolicyInfo& info = policy->info;
  info.kind = document.StringAt("kind");
  info.type = FindPolicyKind(info.kind);
  if (const Value* metadata = doc::Member(document, "metadata")) {
    info.name = metadata->StringAt("name");
    const std::string_view ns = metadata->StringAt("namespace");
    if (info.type->namespaced) info.ns = ns.empty() ? "default" : ns;
    ReadReportAnnotations(*metadata, info);
  }
  const Value* spec = doc::Member(document, "spec");
  if (spec == nullptr || !errors.empty()) return policy;
  if (const auto schedule = CleanupSchedule::Parse(spec->StringAt("schedule"))) {
    policy->schedule = *schedule;
  }
  if (const Value* match = doc::Member(*spec, "match")) policy->match = Block::Compile(*match);
  if (const Value* exclude = doc::Member(*spec, "exclude")) {
    policy->exclude = Block::Compile(*exclude);
  }
  policy->entries =
      ContextEntries::Compile(doc::Items(*spec, "context"), "spec.context", arena, errors);
  policy->looks_up_objects = policy->entries.looks_up_objects();
  if (const Value* conditions = doc::Member(*spec, "conditions")) {
    policy->conditions = Conditions::Compile(*conditions, "spec.conditions", arena);
  }
  return policy;
}

void ResolveCleanupKinds(CleanupPolicy& policy, const schema::TypeTable* types,
                         std::vector<std::string>& warnings) {
  for (Filter& filter : policy.match.mutable_filters()) {
    for (KindPattern& kind : filter.kinds) {
      const base::Result<KindPattern> resolved =
          ResolveGroup(kind, types == nullptr ? schema::TypeTable::Builtin() : *types);
      if (!resolved.ok())
        warnings.push_back("spec.match: the policy deletes no " + kind.kind + ", because " +
                           resolved.error().message);
      kind = resolved.value_or({});
    }
  }
}

std::vector<LoadReport::Note> DisableEmptiedFilters(const Value& document, CleanupPolicy& policy) {
  const Value match = doc::MapAt(document, {"spec", "match"});
  const bool is_flat = policy.match.form() == Block::Form::kFlat;
  const std::string_view list = policy.match.form() == Block::Form::kAny ? "any" : "all";
  const std::span<const Value> written = is_flat ? std::span(&match, 1) : doc::Items(match, list);
  std::vector<LoadReport::Note> out;
  for (std::size_t i = 0; i < policy.match.filters().size(); ++i) {
    const std::string_view name = model::EmptiedListOf(written[i]);
    if (name.empty()) continue;
    policy.match.mutable_filters()[i].kinds = {KindPattern()};
    LoadReport::Note& note = out.emplace_back();
    note.is_sure = doc::FieldAt(written[i], {"resources", name}).is_null();
    const std::string filter = is_flat ? "spec.match" : Index(Child("spec.match", list), i);
    note.error = base::Error(
        base::ErrorCode::kInvalid,
        note.is_sure ? "the key has no value, so an API server would drop it, and the policy would "
                       "delete without that limit"
                     : "the list is empty, so this filter matches nothing",
        Child(Child(filter, "resources"), name));
    // The webhook refuses an update that removes the key, but a namespaced policy may list no
    // namespaces.
    const bool can_list = name != "namespaces" || policy.info.ns.empty();
    note.error.hint = can_list
                          ? "list the " + std::string(name) + ", or write [\"*\"] if you mean all"
                          : "remove the key, because the policy acts only in its own namespace";
  }
  return out;
}

namespace {

// One policy on one object.
class CleanupRun {
 public:
  CleanupRun(const CleanupPolicy& policy, Context& context, RequestContext& request)
      : policy_(policy), context_(context), request_(request) {}

  // kPass: the object would be deleted.
  Outcome Evaluate(std::string_view& message) {
    message = "resource did not match";
    path_ = "spec.match";
    if (!Matches()) return Outcome::kFail;
    path_ = "spec.conditions";
    const Context::Level level(context_);
    context_.BeginRule(policy_.info, {});
    // There is no request when a schedule is due.
    context_.Set("request", Value::EmptyMap());
    context_.SetTarget(request_.request.object);
    context_.Register(policy_.entries);
    const std::size_t refused_before = context_.refused_reads();
    const ConditionsAnswer holds = policy_.conditions.Evaluate(context_, request_.arena);
    if (!holds.error.empty()) {
      message = request_.arena.Join({"failed to evaluate conditions: ", holds.error,
                                     context_.refused_reads() == refused_before
                                         ? ""
                                         : "; repair that lookup, because in a cleanup policy a "
                                           "default replaces only a 404"});
      return Outcome::kError;
    }
    if (!holds.holds) return Outcome::kFail;
    message = Objection();
    if (!message.empty()) return Outcome::kError;
    message = "resource matched";
    return Outcome::kPass;
  }

  // The member of the policy that decided.
  std::string_view path() const { return path_; }

  // When the object goes, as far as the clock of the run can tell.
  std::span<const TextPair> NextRun() {
    const provider::Clock* clock = request_.clock();
    if (clock == nullptr) return {};
    const std::int64_t now = clock->NowNanoseconds() / kNanoseconds;
    const std::optional<std::int64_t> next = policy_.schedule.Next(now);
    if (!next) return {};
    const std::string text = go::FormatRfc3339({*next, 0, 0});
    return {request_.arena.New<TextPair>("nextRun", request_.arena.CopyString(text)), 1};
  }

 private:
  static constexpr Requester kNobody{};

  // Not empty: an exception may be meant to keep the object.
  std::string_view Objection() {
    using State = ExceptionAnswer::State;
    const ExceptedRule rule{{}, {}, true, false};
    const Subject subject = SubjectOf(request_, kNobody);
    for (const std::uint32_t number :
         policy_.exception_index.Find(IndexedValuesOf(subject), request_)) {
      const auto& exception = policy_.exceptions[number];
      TenantBudget unused;
      const ExceptionAnswer answer = Ask(*exception, rule, subject, context_, unused);
      if (answer.state == State::kNotMatched) continue;
      return StoppedBy(*exception,
                       answer.state == State::kApplies
                           ? "cleanup policies have no exceptions; use spec.exclude"
                           : answer.why,
                       request_.arena);
    }
    return {};
  }

  bool Matches() {
    Subject subject = SubjectOf(request_, kNobody);
    const std::string& ns = policy_.info.ns;
    if (!ns.empty() && request_.request.ns != ns) return false;
    return policy_.match.Matches(subject, kCleanupMatchRules) &&
           !policy_.exclude.Excludes(subject, kCleanupRules);
  }

  const CleanupPolicy& policy_;
  Context& context_;
  RequestContext& request_;
  std::string_view path_;
};

}  // namespace

IndexEntry CleanupSet::index_entry(std::size_t /*policy*/) const {
  // A report has a row for every object, also for those that no policy is about.
  IndexEntry out;
  out.kinds.push_back({{}, (1U << match::kOperationCount) - 1});
  return out;
}

void CleanupSet::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> candidates,
                          RequestContext& request, Verdict& verdict) const {
  // An object that is about to go is no candidate, nor is a part of one.
  if (!request.request.object.is_map() || !request.request.sub_resource.empty()) return;
  Context context(request);
  for (const std::uint32_t number : candidates) {
    const CleanupPolicy& policy = *policies_[number];
    request.StartPolicy(policy.info);
    CleanupRun run(policy, context, request);
    std::string_view message;
    const Outcome outcome = run.Evaluate(message);
    const bool deleted = outcome == Outcome::kPass;
    if (deleted) {
      verdict.produced.push_back(
          {ProducedObject::Kind::kDeleted, &policy.info, policy.info.name, request.request.object});
    }
    if (!verdict.want_rows) continue;
    ResultRow& row = verdict.rows.emplace_back();
    row.policy = &policy.info;
    row.rule = policy.info.name;
    row.outcome = outcome;
    row.message = message;
    if (deleted) {
      row.properties = run.NextRun();
    } else {
      row.policy_path = run.path();
    }
  }
}

}  // namespace portcullis::policy::kyverno::classic
