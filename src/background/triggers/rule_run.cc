#include "background/triggers/rule_run.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "background/triggers/target_pages.h"
#include "engine/review.h"
#include "go/url.h"
#include "json/json.h"
#include "world/api_path.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;
using policy::Outcome;

class RuleRun {
 public:
  RuleRun(const Writer& writer, const PolicyView& view, const RuleTask& task,
          const std::string& uid, RuleOutcome& out)
      : writer_(writer),
        view_(view),
        task_(task),
        rule_(*task.rule),
        owner_{rule_.id, uid},
        out_(out),
        evaluator_(writer.client, view, Evaluator::Use::kWrite),
        pages_(writer.client, writer.tenant, evaluator_.secrets()) {}

  base::Result<void> Run(const ObjectRef& trigger, const Value& object) {
    if (task_.request.empty()) {
      if (object.is_null())
        return rule_.synchronizes && !rule_.MatchesEvents() ? Prune(Pruning::kAll)
                                                            : base::Result<void>();
      if (IsTerminating(object) && rule_.generates) return {};
      PC_ASSIGN(const bool is_exempt, evaluator_.IsExempt(RequestFor(*trigger.resource, object)));
      if (is_exempt) return {};
    }
    PC_ASSIGN(const bool is_known, Evaluate(trigger, object));
    if (!is_known) return {};
    if (!rule_.generates) return MutateTargets();
    ReadLookups();
    // Random values differ each time, and so may names. Then only what is missing is created.
    keeps_values_ = rule_.is_volatile && !IsFresh() && !Has(kDrifted | kRedefined) &&
                    !task_.downstreams.empty();
    const bool has_failed = out_.error.has_value();
    WriteProduced();
    if (has_failed)
      return rule_.synchronizes && misses_object_ ? Prune(Pruning::kWithoutSource)
                                                  : base::Result<void>();
    if (!rule_.synchronizes || out_.error || is_excepted_ ||
        (out_.matched ? rule_.has_one_target : !task_.request.empty()))
      return {};
    if (request_.operation == Operation::kDelete || !request_.sub_resource.empty()) return {};
    // A condition such as "no such object exists yet" turns false by generating.
    if (!out_.matched && HasReadDownstreams()) return Prune(Pruning::kWithoutSource);
    if (IsFresh() || Has(kRedefined) || (!has_lookups_ && !rule_.is_volatile))
      return Prune(Pruning::kAll);
    return out_.matched && (Has(kDrifted) || rule_.clones_list) ? Prune(Pruning::kClones)
                                                                : Prune(Pruning::kWithoutSource);
  }

  std::string Masked(std::string text) { return evaluator_.secrets().Masked(std::move(text)); }

 private:
  enum class Pruning : std::uint8_t { kAll, kClones, kWithoutSource };

  bool Has(unsigned causes) const { return (task_.causes & causes) != 0; }
  bool IsFresh() const { return Has(kCreated | kUpdated) || !task_.request.empty(); }

  // A transient failure wins, because it is retried for longer.
  void NoteFailure(const base::Error& error) {
    if (!out_.error || IsTransient(error)) out_.error = error;
  }

  void WriteProduced() {
    for (const policy::ProducedObject& produced : answer_.produced) {
      if (!rule_.Owns(produced.rule)) continue;
      const base::Result<void> written =
          rule_.generates ? Generate(produced.object) : Mutate(produced);
      if (!written.ok()) NoteFailure({written.error().code, Masked(written.error().message)});
    }
  }

  base::Result<void> MutateTargets() {
    for (const Downstream& target : task_.mutated) mutated_.insert(target.uid);
    if (rule_.mutates_trigger && answer_.mutated && !out_.error)
      return Mutate({.policy = rule_.policy->info, .rule = {}, .object = answer_.object});
    WriteProduced();
    out_.has_listed = pages_.is_used();
    // The rule's conditions must not see what it has written to earlier pages.
    evaluator_.PinLookups();
    while (pages_.Next()) {
      PC_TRY(EvaluateRequest());
      WriteProduced();
    }
    return {};
  }

  // False: the request that the rule depends on is not known.
  base::Result<bool> Evaluate(const ObjectRef& trigger, const Value& object) {
    if (const std::string& recorded = task_.request.empty() ? task_.origin : task_.request;
        !recorded.empty()) {
      PC_ASSIGN(const Value parsed, json::Parse(recorded, arena_));
      PC_ASSIGN(request_, engine::ReadRequest(parsed));
      if (task_.request.empty() && !request_.object.is_null()) {
        PC_ASSIGN(const bool is_selected, StillSelects(object));
        if (!is_selected) return true;
      }
      if (request_.object.is_null() && request_.operation != Operation::kDelete)
        request_.object = object;
      PC_TRY(EvaluateRequest());
      return true;
    }
    const bool has_downstreams = !task_.downstreams.empty();
    if ((rule_.reads_requester || rule_.reads_old_object) && (has_downstreams || !Has(kExisting)))
      return false;
    bool as_created = has_downstreams || Has(kCreated | kExisting | kOnceCreated);
    bool as_updated = has_downstreams || Has(kUpdated | kOnceUpdated);
    if (!as_created && !as_updated) as_created = as_updated = only_adopts_ = true;
    for (const Operation operation : {Operation::kCreate, Operation::kUpdate}) {
      if (out_.matched || !(operation == Operation::kCreate ? as_created : as_updated)) continue;
      request_ = RequestFor(*trigger.resource, object, operation);
      PC_TRY(EvaluateRequest());
    }
    // Its downstreams may stem from a request that no stored object stands for.
    return out_.matched || (!rule_.MatchesEvents() && (rule_.on_create || !out_.findings.empty()));
  }

  // Whether `match` holds for the trigger as it is now, and not as the recorded request has it.
  base::Result<bool> StillSelects(const Value& object) {
    match::AdmissionRequest current = request_;
    current.object = object;
    PC_TRY(RunEngine(current, {.rule = rule_.name, .match_only = true}));
    return std::ranges::any_of(answer_.rows,
                               [this](const auto& row) { return rule_.Owns(row.rule); });
  }

  base::Result<void> RunEngine(const match::AdmissionRequest& request,
                               const policy::Reconciling& reconciling) {
    engine::Options options;
    options.purpose =
        rule_.mutates_trigger ? policy::Purpose::kReport : policy::Purpose::kBackground;
    if (rule_.mutates_trigger) options.part = engine::Part::kMutation;
    options.reinvoke = false;
    options.reconciling = &reconciling;
    options.only = [this](const policy::PolicyInfo& info) { return &info == rule_.policy->info; };
    PC_ASSIGN(answer_, evaluator_.Evaluate(request, options));
    if (const auto& error = pages_.error(); error && IsTransient(*error)) return *error;
    return {};
  }

  base::Result<void> EvaluateRequest() {
    PC_TRY(RunEngine(request_,
                     {.rule = rule_.name,
                      .targets = rule_.generates || rule_.has_random_context ? nullptr : &pages_}));
    // A report cannot hold every target, so it gets the first page that has a result.
    const bool is_reported = !out_.matched;
    if (is_reported) out_.findings.clear();
    out_.trigger = Subject::Of(TriggerObject());
    for (const policy::ResultRow& row : answer_.rows) {
      if (!rule_.Owns(row.rule)) continue;
      if (is_reported)
        out_.findings.push_back(Finding::Of(*rule_.policy, row, evaluator_.secrets()));
      is_excepted_ = is_excepted_ || !row.exceptions.empty();
      out_.matched = out_.matched || row.outcome != Outcome::kSkip;
      if (row.outcome == Outcome::kError || row.outcome == Outcome::kFail)
        NoteFailure({base::ErrorCode::kInvalid, Masked(std::string(row.message))});
    }
    return {};
  }

  const Value& TriggerObject() const {
    return request_.object.is_null() ? request_.old_object : request_.object;
  }

  void ReadLookups() {
    has_lookups_ = !evaluator_.memo().polled.empty();
    for (const auto& [key, fetch] : evaluator_.memo().fetches) {
      const std::string_view path =
          std::string_view(fetch->target).substr(0, fetch->target.find('?'));
      if (path == "/api/v1/namespaces/" + std::string(request_.ns)) continue;
      has_lookups_ = true;
      world::ApiName name;
      if (!rule_.has_sources || !world::ReadApiPath(path, &name)) continue;
      const ResourcePtr resource = writer_.client.resources()->Find(
          name.resource.group, name.resource.version, name.resource.resource);
      const base::Result<std::string> object = go::PathUnescape(name.name);
      if (resource == nullptr || !resource->is_stored || !object.ok()) continue;
      out_.sources.push_back({resource, std::string(name.ns), *object});
      misses_object_ = misses_object_ || fetch->response.status == 404;
      if (!rule_.name.empty() || fetch->response.status != 200) continue;
      const Value read = kube::ReadAnswer(fetch->response, arena_).object;
      for (const Value& item : name.name.empty() ? doc::Items(read, "items") : std::span(&read, 1))
        read_.emplace_back(resource, item);
    }
  }

  // Whether a lookup has shown an object that this policy generated.
  bool HasReadDownstreams() const {
    const std::string label =
        std::string(kPolicyNameLabel) + "\":\"" + rule_.policy->info->name + '"';
    for (const auto& [key, fetch] : evaluator_.memo().fetches) {
      if (fetch->response.body.find(label) != std::string::npos) return true;
    }
    return std::ranges::any_of(evaluator_.memo().polled, [&](const auto& entry) {
      return entry.second != nullptr &&
             json::ToString(entry.second->answer.object).find(label) != std::string::npos;
    });
  }

  // The object that a GeneratingPolicy has read and copies to `target`, or null.
  Value SourceOf(const ObjectRef& target) const {
    for (const auto& [resource, object] : read_) {
      if (resource->name() == target.resource->name() &&
          MetadataField(object, "name") == target.name &&
          MetadataField(object, "namespace") != target.ns &&
          Owner::Of(object, *view_.catalog).rule != rule_.id)
        return object;
    }
    return {};
  }

  // Whether an object that exists is this rule's to write, for this trigger.
  base::Result<bool> MayOverwrite(const ObjectRef& ref, const Value& live) const {
    const Owner owner = Owner::Of(live, *view_.catalog);
    // An edit may have removed or changed its labels.
    const bool was_ours =
        std::ranges::count(task_.downstreams, MetadataField(live, "uid"), &Downstream::uid) != 0;
    if (owner.rule == rule_.id) {
      // Of several triggers with one downstream, the one that changed last has it.
      return owner == owner_ || IsFresh() || owner.trigger_uid.empty() ||
             (was_ours && Has(kDrifted)) ||
             (task_.lost_triggers != nullptr && task_.lost_triggers->contains(owner.trigger_uid));
    }
    if (was_ours) return true;
    if (only_adopts_) return false;
    const bool is_abandoned =
        !owner.rule.empty() &&
        std::ranges::count(view_.catalog->rules(), owner.rule, &TriggerRule::id) == 0;
    if (view_.kyverno_compat && is_abandoned && !rule_.name.empty()) return true;
    return base::Error(
        base::ErrorCode::kDuplicate,
        ref.Describe() +
            " already exists and was not generated by this rule, so it is left unchanged");
  }

  base::Result<void> Generate(Value wanted) {
    PC_ASSIGN(const ResourcePtr resource,
              writer_.client.ResourceOf(wanted.StringAt("apiVersion"), wanted.StringAt("kind")));
    const ObjectRef ref = ObjectRef::Of(resource, wanted);
    if (!ref.is_valid())
      return base::Error(
          base::ErrorCode::kInvalid,
          "cannot generate " + ref.Describe() + ": the name or namespace is missing or invalid");
    if (!wanted_.insert(ref.Key()).second) return {};
    if (rule_.name.empty())
      wanted =
          WithGenerateLabels(wanted, *rule_.policy->info, TriggerObject(), SourceOf(ref), arena_);
    wanted = Storable(*resource, wanted, arena_);
    PC_ASSIGN(Value live, writer_.client.Get(ref.Path(), arena_));
    bool has_written = false;
    if (live.is_null()) {
      const auto is_it = [&](const Downstream& known) { return known.ref.Key() == ref.Key(); };
      if (only_adopts_ || (keeps_values_ && std::ranges::none_of(task_.downstreams, is_it)))
        return {};
      if (!IsFresh()) PC_TRY(CheckPolicyIsCurrent());
      PC_ASSIGN(live, writer_.Create(ref, wanted, {.applies = rule_.applies}, arena_));
      has_written = true;
    } else if ((rule_.synchronizes && !keeps_values_) ||
               (rule_.applies && rule_.name.empty() && IsFresh())) {
      const base::Result<bool> is_ours = MayOverwrite(ref, live);
      if (!is_ours.value_or(false)) {
        if (!only_adopts_) out_.contested.push_back(ref);
        return is_ours.ok() ? base::Result<void>() : is_ours.error();
      }
      if (IsTerminating(live)) return Transient(ref.Describe() + " is still being deleted");
      if (Has(kDrifted)) PC_TRY(CheckPolicyIsCurrent());
      PC_ASSIGN(has_written, Synchronize(writer_, ref, live, wanted, rule_.applies, arena_));
    } else if (keeps_values_ && Owner::Of(live, *view_.catalog) != owner_) {
      out_.contested.push_back(ref);
    }
    out_.objects.push_back({ref, std::string(MetadataField(live, "uid"))});
    if (has_written) Written(live);
    return {};
  }

  base::Result<void> Mutate(const policy::ProducedObject& produced) {
    base::Arena arena;
    Value object = produced.object;
    PC_ASSIGN(const ResourcePtr resource,
              writer_.client.ResourceOf(object.StringAt("apiVersion"), object.StringAt("kind")));
    const Downstream target{ObjectRef::Of(resource, object),
                            std::string(MetadataField(object, "uid"))};
    if (!produced.is_unchanged && !mutated_.contains(target.uid)) {
      // It has the UID and resourceVersion of what the rule has read.
      Value live = object;
      if (writer_.plan) {
        PC_ASSIGN(live, writer_.client.Get(target.ref.Path(), arena));
      } else if (produced.subresource == "scale") {
        object = MapOf(
            arena, {{"apiVersion", "autoscaling/v1"},
                    {"kind", "Scale"},
                    {"metadata", MapOf(arena, {{"name", target.ref.name}})},
                    {"spec", MapOf(arena, {{"replicas", FieldAt(object, {"spec", "replicas"})}})}});
      }
      PC_TRY(
          writer_.Update(target.ref, live, object, {.subresource = produced.subresource}, arena));
      mutated_.insert(target.uid);
      Written(live);
    }
    out_.objects.push_back(target);
    return {};
  }

  // Synchronization may just have been switched off, and the watch of policies may lag.
  base::Result<void> CheckPolicyIsCurrent() {
    if (!is_current_) PC_TRY(CurrentPolicy(writer_.client, *rule_.policy, arena_));
    is_current_ = true;
    return {};
  }

  void Written(const Value& object) {
    out_.has_written = true;
    out_.written.push_back(Subject::Of(object));
  }

  // Deletes downstreams that the rule no longer generates.
  base::Result<void> Prune(Pruning which) {
    for (const Downstream& downstream : task_.downstreams) {
      if (wanted_.contains(downstream.ref.Key())) continue;
      PC_ASSIGN(const Value live, writer_.client.Get(downstream.ref.Path(), arena_));
      if (live.is_null() || Owner::Of(live, *view_.catalog) != owner_) continue;
      const std::string_view source = GenerateLabel(live, "source-uid");
      if (which != Pruning::kAll && source.empty()) continue;
      if (!downstream.is_confirmed && !LastWriteOf(live).by_controllers) continue;
      // A classic rule that was edited to clone something else leaves its old clones behind.
      const auto is_read = [&](const ObjectRef& read) {
        return read.resource->name() == downstream.ref.resource->name() &&
               read.ns == GenerateLabel(live, "source-namespace");
      };
      if (out_.matched && !rule_.name.empty() && !source.empty() && !IsFresh() &&
          std::ranges::none_of(out_.sources, is_read))
        continue;
      if (which == Pruning::kWithoutSource) {
        PC_ASSIGN(const std::string name,
                  FindByUid(writer_.client, *downstream.ref.resource,
                            GenerateLabel(live, "source-namespace"), source));
        if (!name.empty()) continue;
      }
      PC_TRY(GiveUp(downstream.ref, live));
      out_.has_written = true;
    }
    return {};
  }

  // Passes a downstream on to another trigger that generates it, or else deletes it.
  base::Result<void> GiveUp(const ObjectRef& ref, const Value& live) {
    if (!task_.knows_heirs) return Transient("other triggers may need " + ref.Describe());
    PC_TRY(CheckPolicyIsCurrent());
    const auto heir = task_.heirs.find(ref.Key());
    if (heir == task_.heirs.end()) return DeleteDownstream(writer_, ref, live);
    const Value labels = doc::WithEntry(arena_, LabelsOf(live), "generate.kyverno.io/trigger-uid",
                                        Value::String(heir->second));
    PC_TRY(writer_.Update(ref, live, WithMetadata(live, "labels", labels, arena_), {}, arena_));
    return {};
  }

  const Writer& writer_;
  const PolicyView& view_;
  const RuleTask& task_;
  const TriggerRule& rule_;
  const Owner owner_;
  RuleOutcome& out_;
  base::Arena arena_;
  Evaluator evaluator_;
  TargetPages pages_;
  std::set<std::string> mutated_;  // UIDs
  match::AdmissionRequest request_;
  engine::Answer answer_;
  std::vector<std::pair<ResourcePtr, Value>> read_;
  std::set<std::string> wanted_;  // ObjectRef::Key
  bool only_adopts_ = false;      // the trigger is older than the rule
  bool is_excepted_ = false;
  bool is_current_ = false;
  bool keeps_values_ = false;
  bool has_lookups_ = false;
  bool misses_object_ = false;
};

}  // namespace

RuleOutcome RunRule(Writer writer, const PolicyView& view, const RuleTask& task,
                    const ObjectRef& trigger, const std::string& uid, const Value& object) {
  writer.tenant = task.rule->policy->info->ns;
  RuleOutcome out;
  RuleRun run(writer, view, task, uid, out);
  if (const base::Result<void> ended = run.Run(trigger, object); !ended.ok())
    out.error = ended.error();
  if (!out.error) return out;
  out.error->message = Shortened(run.Masked(out.error->message), 4096);
  out.findings.resize(std::min<std::size_t>(out.findings.size(), IsTransient(*out.error) ? 0 : 1));
  for (Finding& finding : out.findings) {
    finding.outcome = Outcome::kError;
    finding.message = out.error->message;
    std::erase_if(finding.properties, [](const auto& item) { return item.first != "process"; });
  }
  return out;
}

base::Result<std::optional<ObjectRef>> LocateTrigger(ClusterClient& client,
                                                     const Downstream& downstream,
                                                     const std::string& uid) {
  base::Arena arena;
  PC_ASSIGN(const Value live, client.Get(downstream.ref.Path(), arena));
  std::optional<ObjectRef> out;
  if (uid.empty() || GenerateLabel(live, "trigger-uid") != uid) return out;
  const ResourcePtr resource =
      client.resources()->FindKind(match::ApiVersionString(GenerateLabel(live, "trigger-group"),
                                                           GenerateLabel(live, "trigger-version")),
                                   GenerateLabel(live, "trigger-kind"));
  if (resource == nullptr || !resource->is_stored) return out;
  out = {resource,
         std::string(resource->namespaced ? GenerateLabel(live, "trigger-namespace") : ""),
         {}};
  PC_ASSIGN(out->name, FindByUid(client, *resource, out->ns, uid));
  return out;
}

}  // namespace portcullis::background
