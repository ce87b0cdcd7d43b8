// Creates, updates and deletes the ValidatingAdmissionPolicies, MutatingAdmissionPolicies and
// bindings that are generated from Kyverno policies. It also decides when such a native policy
// replaces the Kyverno policy's webhook.

#include "controllers/native/native_controller.h"

#include <set>
#include <utility>
#include <vector>

#include "controllers/native/translate.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/text.h"
#include "go/url.h"
#include "json/json.h"
#include "webhooks/endpoint.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

// The time to wait, in milliseconds, until all API servers have loaded a change. They recompile
// their native policies once a second, and do not report when they have.
constexpr std::uint64_t kHandOverMilliseconds = 3'000;
// A rejected write is retried after this many milliseconds, because this controller gets no event
// for a change to RBAC or to another owner's object.
constexpr std::uint64_t kRetryRefusedMilliseconds = 30'000;

// Returns the webhook configurations, as JSON, without the webhooks whose URL path has one of the
// `revisions`. A configuration with no webhook left is dropped.
std::vector<std::string> WithoutWebhooks(const std::vector<std::string>& configurations,
                                         const std::set<std::string_view>& revisions) {
  std::vector<std::string> out;
  for (const std::string& text : configurations) {
    base::Arena arena;
    const Value configuration = *json::Parse(text, arena);
    doc::ListBuilder kept;
    for (const Value& hook : doc::Items(configuration, "webhooks")) {
      const auto endpoint =
          webhooks::Endpoint::Parse(doc::MapAt(hook, {"clientConfig", "service"}).StringAt("path"));
      if (!endpoint || !endpoint->route() || !revisions.contains(endpoint->route()->revision))
        kept.Add(hook);
    }
    if (kept.size() == 0) continue;
    out.push_back(
        json::ToString(doc::WithEntry(arena, configuration, "webhooks", kept.Build(arena))));
  }
  return out;
}

// Returns a JSON Patch that sets the owner and the spec to those of `wanted`. The patch keeps
// labels and annotations that others have added.
std::string NativePatch(const std::string& wanted, const std::string& version) {
  base::Arena arena;
  const Value object = *json::Parse(wanted, arena);
  return R"([{"op":"replace","path":"/metadata/resourceVersion","value":)" +
         go::GoJsonString(version) +
         R"(},{"op":"add","path":"/metadata/ownerReferences","value":)" +
         json::ToString(doc::FieldAt(object, {"metadata", "ownerReferences"})) +
         R"(},{"op":"add","path":"/spec","value":)" + json::ToString(doc::FieldAt(object, "spec")) +
         "}]";
}

}  // namespace

NativeController::NativeController(Manager& manager, telemetry::Log& log,
                                   std::function<void()> changed)
    : manager_(manager),
      log_(log),
      changed_(std::move(changed)),
      queue_(manager.AddQueue(2, std::bind_front(&NativeController::Reconcile, this))),
      refresh_(manager.client().loop(), [this] { Refresh(); }),
      objects_(manager.client(), log, [this] { refresh_.StartWithin(0); }) {
  manager.OnBeat([this] {
    if (manager_.may_write() && !manager_.election().is_off()) return;
    // This replica no longer manages the webhooks, so it cannot know whether they are still
    // registered.
    for (auto& [path, source] : sources_) source.in_webhook_since.reset();
  });
}

void NativeController::OnLoaded(std::shared_ptr<const LoadedState> loaded) {
  if (loaded == nullptr || loaded == loaded_) return;
  loaded_ = std::move(loaded);
  std::erase_if(sources_,
                [this](const auto& one) { return !loaded_->policies.contains(one.first); });
  for (const auto& [path, policy] : loaded_->policies) {
    const std::string_view place = policy.object->place;
    const std::string_view kind = place.substr(0, place.find(' '));
    const std::string name = NativeName(kind, place.substr(kind.size() + 1));
    if (name.empty()) continue;
    Source& source = sources_[path];
    if (source.object == policy.object && source.wanted == policy.native.objects) continue;
    source = {};
    source.object = policy.object;
    source.mutating = kind == "MutatingPolicy";
    source.names = {name, name + "-binding"};
    source.wanted = policy.native.objects;
    if (source.wanted[0].empty()) continue;
    base::Arena arena;
    for (const std::size_t part : {0U, 1U})
      source.fingerprints[part] = NativeFingerprint(*json::Parse(source.wanted[part], arena));
    queue_.Hurry(path);
  }
  Refresh();
}

void NativeController::OnRegistered(const LoadedState& registered) {
  for (auto& [path, source] : sources_) {
    const auto policy = registered.policies.find(path);
    if (policy == registered.policies.end() || policy->second.object != source.object ||
        policy->second.native.is_enforced || !policy->second.unregistered.empty()) {
      source.in_webhook_since.reset();
    } else if (!source.in_webhook_since) {
      source.in_webhook_since = Now();
      if (Find(source, 0) != nullptr || Find(source, 1) != nullptr)
        queue_.Hurry(path, kHandOverMilliseconds);
    }
  }
}

const NativeController::Stored* NativeController::Find(const Source& source, std::size_t part) {
  const NativeObjects::Cache* cache = objects_.Of(source.mutating, part);
  if (cache == nullptr) return nullptr;
  const auto found = cache->entries().find({"", source.names[part]});
  return found != cache->entries().end() && found->second.stored.owner == source.object->place
             ? &found->second
             : nullptr;
}

std::string NativeController::Unavailable(const Source& source) {
  for (const std::size_t part : {0U, 1U}) {
    const NativeObjects::Cache* cache = objects_.Of(source.mutating, part);
    if (cache == nullptr) return "the cluster does not serve the native kind";
    if (!cache->is_synced() || cache->problem_status() == 403 || cache->problem_status() == 404)
      return "cannot watch " + cache->target().path + ": " + cache->problem();
  }
  return {};
}

bool NativeController::IsEnforced(const Source& source) {
  for (const std::size_t part : {0U, 1U}) {
    const Stored* found = Find(source, part);
    if (found == nullptr || found->stored.fingerprint != source.fingerprints[part]) return false;
    if (const std::uint64_t due = found->stored.since + kHandOverMilliseconds; Now() < due) {
      refresh_.StartWithin(due - Now());
      return false;
    }
  }
  return true;
}

// Returns true once the controller may publish its state. If native objects already exist, it first
// waits kHandOverMilliseconds, after which they can count as enforced, so that a restart does not
// briefly register their webhooks again.
bool NativeController::HasStarted() {
  if (!start_ && objects_.is_decided())
    start_ = Now() + (objects_.empty() ? 0 : kHandOverMilliseconds);
  if (start_ && Now() < *start_) refresh_.StartWithin(*start_ - Now());
  return start_ && Now() >= *start_;
}

void NativeController::Refresh() {
  if (!HasStarted() || loaded_ == nullptr) return;
  auto next = std::make_shared<LoadedState>(*loaded_);
  std::set<std::string_view> handed_over;
  for (auto& [path, source] : sources_) {
    for (const std::size_t part : {0U, 1U}) {
      const Stored* found = Find(source, part);
      const std::string version = found == nullptr ? std::string() : found->version;
      if (std::exchange(source.versions[part], version) != version) queue_.Hurry(path);
    }
    if (source.wanted[0].empty()) continue;
    NativeForm& form = next->policies.at(path).native;
    form.problem = Unavailable(source);
    form.is_enforced = form.problem.empty() && IsEnforced(source);
    if (form.is_enforced) {
      source.in_webhook_since.reset();
      if (!form.is_partial) handed_over.insert(form.revision);
    } else if (form.problem.empty()) {
      form.problem = source.refusal;
    }
  }
  if (!handed_over.empty()) next->webhooks = WithoutWebhooks(next->webhooks, handed_over);
  if (state_ != nullptr && *state_ == *next) return;
  state_ = std::move(next);
  changed_();
}

void NativeController::Reconcile(const std::string& path, const WorkQueue::Done& done) {
  if (!sources_.contains(path)) return done({});
  Source& source = sources_.at(path);
  if (state_ == nullptr || manager_.election().is_off() || manager_.is_paused() ||
      !Unavailable(source).empty())
    return done({.retry = true});
  if (source.wanted[0].empty()) return Remove(source, 0, done);
  // The binding is written last, so that it never activates a native policy of another owner.
  for (const std::size_t part : {0U, 1U}) {
    const Stored* found = Find(source, part);
    if (found == nullptr || found->stored.fingerprint != source.fingerprints[part])
      return Write(path, part, done);
  }
  if (!std::exchange(source.refusal, {}).empty()) refresh_.StartWithin(0);
  done({});
}

void NativeController::Write(const std::string& path, std::size_t part,
                             const WorkQueue::Done& done) {
  const Source& source = sources_.at(path);
  const std::string& collection = objects_.Of(source.mutating, part)->target().path;
  const auto on_answer = [this, path, part, done,
                          wanted = source.wanted](const kube::ApiAnswer& answer) {
    if (!sources_.contains(path) || sources_.at(path).wanted != wanted) return done({});
    OnWritten(path, part, answer, done);
  };
  // Without strict validation, the API server would silently drop a field that it does not know.
  constexpr const char* kStrict = "?fieldValidation=Strict";
  if (const Stored* found = Find(source, part)) {
    manager_.client().Send(
        {.target = collection + "/" + go::PathEscape(source.names[part]) + kStrict,
         .method = "PATCH",
         .content_type = "application/json-patch+json",
         .body = NativePatch(source.wanted[part], found->version)},
        on_answer);
  } else {
    manager_.client().Send(
        {.target = collection + kStrict, .method = "POST", .body = source.wanted[part]}, on_answer);
  }
}

void NativeController::OnWritten(const std::string& path, std::size_t part,
                                 const kube::ApiAnswer& answer, const WorkQueue::Done& done) {
  Source& source = sources_.at(path);
  refresh_.StartWithin(0);
  if (answer.ok()) {
    // The watch will deliver this write to the cache, and that event queues the next step.
    if (NativeFingerprint(answer.object) != source.fingerprints[part])
      source.refusal = "the API server stored " + source.names[part] + " with different content";
    done({});
    return queue_.Add(path, kRetryRefusedMilliseconds);
  }
  const bool is_taken =
      answer.object.StringAt("reason") == "AlreadyExists" && Find(source, part) == nullptr;
  if (!is_taken && (!answer.is_refused() || answer.is_absent()))
    return done({true, answer.retry_after});
  if (std::exchange(source.refusal, answer.problem) != answer.problem) {
    log_.Write(telemetry::Level::kWarning,
               "cannot generate a native policy; the webhook enforces the policy",
               {{"policy", source.object->place}, {"problem", answer.problem}});
  }
  if (Find(source, part) == nullptr && Find(source, 1) == nullptr) {
    done({});
    return queue_.Add(path, kRetryRefusedMilliseconds);
  }
  // Native objects from an earlier version of the Kyverno policy must not stay enforced, so they
  // are deleted.
  Remove(source, part, done);
}

void NativeController::Remove(const Source& source, std::size_t first_part,
                              const WorkQueue::Done& done) {
  const std::size_t part = Find(source, 1) != nullptr ? 1 : first_part;
  const Stored* found = Find(source, part);
  if (found == nullptr) return done({});
  if (!source.in_webhook_since || !manager_.may_write()) return done({.retry = true});
  if (const std::uint64_t due = *source.in_webhook_since + kHandOverMilliseconds; Now() < due)
    return done({true, due - Now()});
  manager_.client().Send(
      {.target = objects_.Of(source.mutating, part)->target().path + "/" +
                 go::PathEscape(source.names[part]),
       .method = "DELETE",
       .body = R"({"preconditions":{"uid":)" + go::GoJsonString(found->stored.uid) +
               R"(,"resourceVersion":)" + go::GoJsonString(found->version) + "}}"},
      [done](const kube::ApiAnswer& answer) { done({!answer.ok(), answer.retry_after}); });
}

}  // namespace portcullis::controllers
