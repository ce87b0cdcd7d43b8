#include "background/triggers/leader/update_requests.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "background/triggers/journal/recorded_request.h"
#include "background/triggers/model/rule_task.h"
#include "background/triggers/run/downstream_calls.h"
#include "engine/review.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;

constexpr std::uint64_t kUpdateRequestsPeriodMilliseconds = 30'000;
constexpr std::uint64_t kUpdateRequestsRetryMilliseconds = 1000;

using DatedNames = std::vector<std::pair<Moment, std::string>>;

// Returns the creation time and name of each object of `resource` in `ns`, oldest first.
base::Result<DatedNames> OldestFirst(ClusterClient& client, const ApiResource& resource,
                                     const std::string& ns) {
  DatedNames out;
  PC_TRY(client.List(resource, {.ns = ns, .metadata_only = true}, [&](const Value& object) {
    out.emplace_back(CreationOf(object), MetadataField(object, "name"));
    return true;
  }));
  std::ranges::sort(out);
  return out;
}

// Returns the rule that an UpdateRequest names, or null if that rule is not loaded.
const TriggerRule* RequestedRule(const Catalog& catalog, const Value& spec, std::string_view name) {
  const std::string_view type = spec.StringAt("requestType");
  for (const TriggerRule& rule : catalog.rules()) {
    const std::string_view its_type = rule.is_cel()
                                          ? (rule.generates ? "cel-generate" : "cel-mutate")
                                          : (rule.generates ? "generate" : "mutate");
    if (type == its_type && rule.policy->Name() == spec.StringAt("policy") && rule.Owns(name))
      return &rule;
  }
  return nullptr;
}

// Returns the work for an UpdateRequest without an admission request. Kyverno writes those when a
// policy, clone source or generated object changes. A new leader does most of that work anyway, but
// would not know that a trigger once had a generated object that is missing now.
base::Result<std::vector<RequestedWork>> WorkWithoutRequest(ClusterClient& client,
                                                            const TriggerRule& rule,
                                                            const Value& entry) {
  std::vector<RequestedWork> out;
  const Value trigger = MapAt(entry, "trigger");
  const std::string uid(trigger.StringAt("uid"));
  if (!rule.synchronizes || uid.empty() || BoolAt(entry, {"deleteDownstream"}) ||
      BoolAt(entry, {"cacheRestore"}))
    return out;
  PC_ASSIGN(const ResourcePtr resource,
            client.ResourceOf(trigger.StringAt("apiVersion"), trigger.StringAt("kind")));
  if (!resource->is_stored) return out;
  ObjectRef ref{resource, std::string(resource->namespaced ? trigger.StringAt("namespace") : ""),
                std::string(trigger.StringAt("name"))};
  if (ref.name.empty()) {
    PC_ASSIGN(ref.name, FindByUid(client, *resource, ref.ns, uid));
  }
  if (ref.is_valid()) out.push_back({rule.id, ref, uid, kAskedByKyverno});
  return out;
}

// Returns the work for an UpdateRequest with an admission request. Kyverno writes it before the API
// server has stored the change, so the request may have been rejected. `admitted` is the
// UpdateRequest's creationTimestamp, in Unix seconds.
base::Result<std::vector<RequestedWork>> WorkOfRequest(ClusterClient& client,
                                                       const PolicyView& view,
                                                       const TriggerRule& rule, const Value& given,
                                                       std::int64_t admitted) {
  std::vector<RequestedWork> out;
  PC_ASSIGN(const match::AdmissionRequest request, engine::ReadRequest(given));
  if (HasNoEffect(request)) return out;
  const Value subject = request.object.is_null() ? request.old_object : request.object;
  ObjectRef ref{client.resources()->Find(request.resource.group, request.resource.version,
                                         request.resource.resource),
                {},
                std::string(request.name.empty() ? MetadataField(subject, "name") : request.name)};
  if (ref.resource == nullptr)
    return base::Error(base::ErrorCode::kNotFound, "the resource of its trigger is not served");
  if (ref.resource->namespaced) ref.ns = request.ns;
  // The age is taken first, because the request may be stored while the read is under way.
  const std::chrono::seconds age(client.NowSeconds() - admitted);
  base::Arena arena;
  Value stored;
  if (ref.resource->is_stored && ref.is_valid()) {
    PC_ASSIGN(stored, client.Get(ref.Path(), arena));
  }
  // A mutating webhook sees a new object before it has a UID.
  const bool lacks_uid = !request.sub_resource.empty() || MetadataField(subject, "uid").empty();
  const std::string uid(MetadataField(lacks_uid ? stored : subject, "uid"));
  const bool needs_request = rule.NeedsRecord(request.operation, request.sub_resource) ||
                             rule.WantsRecord(request.operation, request.sub_resource);
  Fate fate = Fate::kStored;
  if (request.operation == Operation::kCreate && request.sub_resource.empty() && lacks_uid) {
    if (stored.is_null()) fate = Fate::kUndecided;
  } else if (needs_request || request.operation != Operation::kUpdate) {
    PC_ASSIGN(fate, FateOf(client, view, request, admitted, ref, stored));
  }
  const Disposal disposal = DisposalOf(fate, age);
  if (disposal == Disposal::kWait) return Transient("its request may still be stored");
  if (disposal != Disposal::kHandle) return out;
  if (needs_request) {
    std::string seen = json::ToString(given);
    if (SeesStoredVersion(rule)) {
      PC_ASSIGN(seen, WithStoredVersion(client, given, ref, stored));
    }
    out.push_back({rule.id, ref, uid, 0, std::move(seen)});
  } else if (request.operation != Operation::kDelete) {
    out.push_back(
        {rule.id, ref, uid, request.operation == Operation::kCreate ? kCreated : kUpdated});
  } else if (rule.synchronizes) {
    out.push_back({rule.id, ref, uid, kResync});
  }
  return out;
}

}  // namespace

struct UpdateRequests::Reading {
  bool is_ours = false;  // it is pending, and all its rules are loaded and enabled
  std::vector<RequestedWork> work = {};
};

UpdateRequests::UpdateRequests(Environment& env, std::function<bool()> has_room, Handler handler)
    : env_(env),
      has_room_(std::move(has_room)),
      handler_(std::move(handler)),
      list_(env.loop(), [this] { List(); }),
      read_(env.loop(), [this] { ReadNext(); }),
      jobs_(env),
      deletions_(
          env.loop(), 2, [this] { return !env_.paused; },
          std::bind_front(&UpdateRequests::Delete, this)) {
  list_.Start(0);
}

void UpdateRequests::Reconsider() {
  for (const std::string& name : std::exchange(left_, {})) known_.erase(name);
  deletions_.Resume();
  list_.StartWithin(0);
}

ObjectRef UpdateRequests::RefOf(const std::string& name) const {
  return {resource_, env_.tuning.update_requests_from, name};
}

void UpdateRequests::List() {
  list_.Start(kUpdateRequestsPeriodMilliseconds);
  const ResourcePtr served = env_.client.resources()->Find("kyverno.io", {}, "updaterequests");
  if (served == nullptr) return env_.complaints.Tell("list UpdateRequests", "");
  if (env_.paused || std::exchange(is_listing_, true)) return;
  resource_ = served;
  jobs_.Run(
      [served](Environment& env) {
        return OldestFirst(env.client, *served, env.tuning.update_requests_from);
      },
      [this](const base::Result<DatedNames>& found) {
        is_listing_ = false;
        env_.complaints.Tell("list UpdateRequests", found.ok() ? "" : found.error().message);
        if (!found.ok()) return;
        for (const auto& [created, name] : *found) {
          if (known_.insert(name).second) waiting_.push_back(name);
        }
        read_.StartWithin(0);
      });
}

base::Result<UpdateRequests::Reading> UpdateRequests::Read(Environment& env, const PolicyView& view,
                                                           const ObjectRef& ref) {
  base::Arena arena;
  PC_ASSIGN(const Value object, env.client.Get(ref.Path(), arena));
  const std::string_view state = MapAt(object, "status").StringAt("state");
  if (object.is_null() || state == "Completed" || state == "Skip") return Reading();
  const Value spec = MapAt(object, "spec");
  const Value request = FieldAt(spec, {"context", "admissionRequestInfo", "admissionRequest"});
  std::span<const Value> entries = doc::Items(spec, "ruleContext");
  if (entries.empty()) entries = {&spec, 1};  // `spec` itself names the only rule
  Reading out{true};
  for (const Value& entry : entries) {
    const TriggerRule* rule = RequestedRule(*view.catalog, spec, entry.StringAt("rule"));
    if (rule == nullptr || !rule->IsEnabled(env.enabled)) return Reading();
    std::vector<RequestedWork> work;
    if (request.is_null()) {
      PC_ASSIGN(work, WorkWithoutRequest(env.client, *rule, entry));
    } else {
      PC_ASSIGN(work, WorkOfRequest(env.client, view, *rule, request, CreationOf(object).seconds));
    }
    out.work.insert(out.work.end(), work.begin(), work.end());
  }
  return out;
}

void UpdateRequests::ReadNext() {
  if (waiting_.empty() || is_reading_) return;
  if (env_.paused || !has_room_()) return read_.Start(kUpdateRequestsRetryMilliseconds);
  is_reading_ = true;
  jobs_.Run([view = env_.view,
             ref = RefOf(waiting_.front())](Environment& env) { return Read(env, *view, ref); },
            [this](const base::Result<Reading>& reading) {
              is_reading_ = false;
              // Later UpdateRequests wait for this one, because they may be about the same trigger.
              if (!reading.ok() && IsTransient(reading.error()))
                return read_.Start(kUpdateRequestsRetryMilliseconds);
              const std::string name = std::move(waiting_.front());
              waiting_.pop_front();
              OnRead(name, reading);
              read_.StartWithin(0);
            });
}

void UpdateRequests::OnRead(const std::string& name, const base::Result<Reading>& reading) {
  if (!reading.ok()) env_.Fail(Controller::kGenerate, RefOf(name).Describe(), reading.error());
  if (!reading.ok() || !reading->is_ours) {
    left_.insert(name);
    return;
  }
  const auto unfinished = std::make_shared<std::size_t>(reading->work.size() + 1);
  const auto done = [this, name, unfinished] {
    if (--*unfinished == 0) deletions_.Add(name);
  };
  for (const RequestedWork& work : reading->work) handler_(work, done);
  done();
}

void UpdateRequests::Delete(const std::string& name, const controllers::WorkQueue::Done& done) {
  jobs_.Run(
      [ref = RefOf(name),
       writer = jobs_.LeaderWriter(Controller::kGenerate)](Environment& env) -> base::Result<void> {
        base::Arena arena;
        PC_ASSIGN(const Value live, env.client.Get(ref.Path(), arena));
        return live.is_null() ? base::Result<void>() : writer.Delete(ref, live);
      },
      [this, name, done](const base::Result<void>& deleted) {
        if (deleted.ok()) {
          known_.erase(name);
        } else if (!IsTransient(deleted.error())) {
          env_.Fail(Controller::kGenerate, RefOf(name).Describe(), deleted.error());
        }
        done({!deleted.ok() && IsTransient(deleted.error())});
      });
}

}  // namespace portcullis::background
