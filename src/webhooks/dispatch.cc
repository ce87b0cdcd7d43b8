#include "webhooks/dispatch.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "apiserver/convert.h"
#include "apiserver/decode.h"
#include "doc/edit.h"
#include "go/text.h"
#include "json/json.h"
#include "patch/json_patch.h"
#include "policy/common/reinvocation.h"
#include "policy/common/status.h"
#include "policy/native/common/invocation.h"
#include "policy/native/mutating/policy.h"
#include "schema/kubernetes_version.h"
#include "schema/names.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;
using match::GroupVersionKind;
using policy::RequestContext;
using policy::Status;
using policy::Verdict;

constexpr int kInternal = 500;

// An error that the API server passes on as it is.
Status BareError(std::string_view text, base::Arena& arena) {
  Status status;
  status.code = kInternal;
  status.message = arena.CopyString(text);
  status.has_details = false;
  return status;
}

Status TimeoutStatus() {
  constexpr int kGatewayTimeout = 504;
  Status status;
  status.code = kGatewayTimeout;
  status.reason = "Timeout";
  status.message = "Timeout: request did not complete within the allotted timeout";
  return status;
}

// The object as `to`. `error` is set when nothing is known about such a conversion.
Value Convert(const Value& object, const GroupVersionKind& from, const GroupVersionKind& to,
              RequestContext& context, std::string* error) {
  if (!object.is_map() || from == to) return object;
  const auto converted = apiserver::ConvertObject(object, from, to, context.types, context.arena);
  if (converted) return *converted;
  *error = "unable to convert to " + match::ToString(to) + ": unknown kind";
  return object;
}

void Record(const Hook& hook, const HookResult& result, RequestContext& context, Verdict& verdict) {
  if (result.annotations.is_map()) {
    for (const doc::MapEntry& entry : result.annotations.as_map()) {
      const std::string_view key = context.arena.Join({hook.name(), "/", entry.key.as_string()});
      if (!schema::IsQualifiedName(key)) continue;
      verdict.AddAuditAnnotation(key, entry.value.is_null() ? "" : entry.value.as_string());
    }
  }
  if (!result.warnings.is_list()) return;
  for (const Value& warning : result.warnings.as_list()) {
    if (warning.is_string()) verdict.warnings.push_back(warning.as_string());
  }
}

// `failed calling webhook "a.example.com": ...`
std::string CallError(const Hook& hook, const HookResult& result) {
  return "failed calling webhook " + go::GoQuote(hook.name()) + ": " + result.error;
}

std::string AnnotationKey(std::string_view kind, int round, std::size_t index) {
  return std::string(kind) + ".admission.k8s.io/round_" + std::to_string(round) + "_index_" +
         std::to_string(index);
}

}  // namespace

bool ExemptFromHooks(const match::AdmissionRequest& request) {
  constexpr int kFirstWithoutReviews = 37;
  if (request.resource.group == "admissionregistration.k8s.io") {
    return match::ExemptFromPolicies(request) ||
           request.resource.resource.ends_with("webhookconfigurations");
  }
  return match::ExemptFromPolicies(request) && schema::TargetKubernetes() >= kFirstWithoutReviews;
}

HookMatch MatchHook(const Hook& hook, const GroupVersionKind& kind, RequestContext& context) {
  HookMatch out;
  if (!hook.has_rules()) return out;
  out.match = hook.core.constraints.Match(context.match_context());
  if (!out.match.matched) return out;
  const auto fail = [&](Status status) {
    out.state = HookMatch::State::kError;
    out.refusal = status;
    return out;
  };
  if (out.match.error) {
    if (out.match.error->not_found_namespace) {
      return fail(policy::NamespaceNotFound(context.request.ns, context.arena));
    }
    return fail(policy::InternalErrorStatus(out.match.error->message, context.arena));
  }
  if (!hook.core.match_conditions.empty()) {
    policy::native::MatchedView view;
    std::string error;
    view.kind = out.match.kind;
    view.resource = out.match.resource;
    view.object = Convert(context.request.object, kind, view.kind, context, &error);
    view.old_object =
        Convert(context.request.old_object, context.request.kind, view.kind, context, &error);
    if (!error.empty()) return fail(policy::InternalErrorStatus(error, context.arena));
    view.request = context.RequestValue(view.kind, view.resource);
    const policy::ConditionsResult conditions =
        policy::native::EvaluateMatchConditions(hook.core, {}, view, context);
    out.conditions = conditions;
    using State = policy::ConditionsResult::State;
    if (conditions.state == State::kError && hook.core.fail) {
      return fail(policy::ForbiddenStatus(context.request, conditions.error, context.arena));
    }
    if (conditions.state != State::kTrue) {
      out.state = HookMatch::State::kCondition;
      return out;
    }
  }
  out.state = HookMatch::State::kAsked;
  return out;
}

namespace {

// ---- mutating hooks -----------------------------------------------------------------------------

// Whether the server keeps `managedFields` for the object: it has members that somebody may own.
bool HasOwnedFields(const Value& object) {
  static const std::set<std::string_view> kOwnedByNobody = {
      "name",       "namespace", "generateName", "uid", "creationTimestamp", "resourceVersion",
      "generation", "selfLink",  "managedFields"};
  for (const doc::MapEntry& entry : object.as_map()) {
    const std::string_view name = entry.key.as_string();
    if (name == "apiVersion" || name == "kind" || name == "status") continue;
    if (name != "metadata" || !entry.value.is_map()) return true;
    for (const doc::MapEntry& member : entry.value.as_map()) {
      if (!kOwnedByNobody.contains(member.key.as_string())) return true;
    }
  }
  return false;
}

// What lasts from the first pass to the second.
struct PassState final : policy::MutationState {
  policy::ReinvocationState reinvocation;
  bool patched = false;  // some hook has sent a patch
};

class Mutation {
 public:
  Mutation(HookServer& server, int pass, PassState& state, RequestContext& context,
           Verdict& verdict)
      : server_(server),
        pass_(pass),
        state_(state.reinvocation),
        patched_(state.patched),
        context_(context),
        verdict_(verdict),
        types_(context.types != nullptr ? *context.types : schema::TypeTable::Builtin()),
        original_(context.request.object),
        kind_(context.request.kind) {}

  // True: the object changed.
  bool Run(const std::vector<Hook>& hooks, std::span<const std::uint32_t> candidates) {
    if (pass_ > 0 && state_.OutputChanged(context_.request.object)) state_.MarkPrevious();
    for (const std::uint32_t index : candidates) {
      if (!Ask(hooks[index], index)) break;
    }
    if (!verdict_.fatal) WriteBack();
    state_.SetOutput(context_.request.object);
    return changed_;
  }

 private:
  // False: the request has ended.
  bool Ask(const Hook& hook, std::size_t index) {
    const HookMatch found = MatchHook(hook, kind_, context_);
    server_.OnCompared(hook, found, context_.match_context());
    if (found.state == HookMatch::State::kError) return End(found.refusal);
    if (found.state != HookMatch::State::kAsked) return true;
    const policy::InvocationKey key{hook.configuration, hook.name(), {}};
    if (pass_ > 0 && !state_.Marked(key)) return true;
    std::string error;
    Value object = Convert(context_.request.object, kind_, found.match.kind, context_, &error);
    const Value old_object = Convert(context_.request.old_object, context_.request.kind,
                                     found.match.kind, context_, &error);
    if (!error.empty()) return End(policy::InternalErrorStatus(error, context_.arena));
    const HookResult result =
        CallHook(server_, hook, RequestMembers(found.match, object, old_object, context_), pass_,
                 context_.arena);
    server_.elapsed += result.milliseconds;
    Record(hook, result, context_, verdict_);
    using State = HookResult::State;
    if (result.state == State::kTimeout) {
      if (hook.core.fail) AnnotateCall(hook, index, false);
      return End(TimeoutStatus());
    }
    bool mutated = false;
    std::optional<Status> end;
    if (result.state == State::kRefused) end = result.refusal;
    if (result.state == State::kAllowed && result.patch.is_list()) {
      end = Apply(hook, result, found.match.kind, object, &mutated);
      if (!end) AnnotatePatch(hook, index, result);
    }
    AnnotateCall(hook, index, mutated);
    if (mutated) {
      state_.MarkPrevious();
      changed_ = true;
    }
    if (hook.reinvoke_if_needed) state_.Keep(key);
    if (end) return End(*end);
    if (result.state != State::kFailed) return true;
    if (hook.core.fail) {
      return End(policy::InternalErrorStatus(CallError(hook, result), context_.arena));
    }
    Annotate(AnnotationKey("failed-open.mutation.webhook", pass_, index), hook.name());
    return true;
  }

  bool End(const Status& status) {
    verdict_.fatal = status;
    return false;
  }

  // The patched document as the server decodes it: as the kind that it names, which may be another
  // one now. Returns why it does not decode.
  std::string Decode(const GroupVersionKind& kind, bool custom, Value& object) {
    if (custom) {
      if (!object.StringAt("kind").empty()) return {};
      return "Object 'Kind' is missing in '" + json::ToString(object) + "'";
    }
    base::Arena& arena = context_.arena;
    if (object.StringAt("kind").empty()) {
      object = doc::WithEntry(arena, object, "kind", Value::String(kind.kind));
    }
    if (object.StringAt("apiVersion").empty()) {
      const std::string version = match::ApiVersionString(kind.group, kind.version);
      object = doc::WithEntry(arena, object, "apiVersion", doc::MakeString(arena, version));
    }
    const std::string_view api_version = object.StringAt("apiVersion");
    const schema::Kind* known = types_.FindKind(api_version, object.StringAt("kind"));
    if (known == nullptr || known->custom || known->schema == nullptr) {
      return "no kind " + go::GoQuote(object.StringAt("kind")) + " is registered for version " +
             go::GoQuote(api_version) +
             " in scheme \"k8s.io/kubernetes/pkg/api/legacyscheme/scheme.go:30\"";
    }
    return apiserver::CheckDecode(*known->schema, object).error;
  }

  // Puts the patched object in the place of the request's, or says why the request fails whatever
  // the failurePolicy (4.4). `object` is of the kind `kind`, as the hook saw it.
  std::optional<Status> Apply(const Hook& hook, const HookResult& result,
                              const GroupVersionKind& kind, const Value& object, bool* mutated) {
    base::Arena& arena = context_.arena;
    if (!object.is_map()) {
      return policy::InternalErrorStatus(
          "admission webhook " + go::GoQuote(hook.name()) +
              " attempted to modify the object, which is not supported for this operation",
          arena);
    }
    const auto operations = patch::DecodeJsonPatch(result.patch);
    patch::JsonPatchResult patched = patch::ApplyJsonPatch(arena, object, *operations);
    if (!patched.ok()) return policy::InternalErrorStatus(patched.error, arena);
    const schema::Kind* known = types_.FindKind(kind.group, kind.version, kind.kind);
    const bool custom = known == nullptr || known->custom;
    const std::string error = Decode(kind, custom, patched.value);
    if (!error.empty()) return policy::InternalErrorStatus(error, arena);
    const schema::GroupVersion version =
        schema::ParseApiVersion(patched.value.StringAt("apiVersion"));
    const Value completed = apiserver::CompleteMutated(
        patched.value, {version.group, version.version, patched.value.StringAt("kind")},
        context_.types, context_.arena);
    // The first patch shortens the times that the server keeps for a native object with members
    // that somebody owns: the server counts that as a change.
    *mutated = !doc::DataEqual(object, custom ? patched.value : completed) ||
               (!custom && !patched_ && HasOwnedFields(object));
    patched_ = true;
    if (!doc::DataEqual(object, completed)) {
      context_.request.object = completed;
      kind_ = kind;
      dirty_ = true;
    }
    return std::nullopt;
  }

  // The object in the version of the request, when all hooks have seen it.
  void WriteBack() {
    if (!dirty_) {
      context_.request.object = original_;
      return;
    }
    const GroupVersionKind& wanted = context_.request.kind;
    std::string error;
    const Value object = Convert(context_.request.object, kind_, wanted, context_, &error);
    std::string changed = policy::native::ChangedKindError(
        error.empty() ? object : context_.request.object, wanted, context_.types);
    constexpr std::string_view kPrefix = "failed to convert object: ";
    if (changed.starts_with(kPrefix)) changed.erase(0, kPrefix.size());
    if (!changed.empty()) {
      verdict_.fatal = BareError(changed, context_.arena);
      return;
    }
    context_.request.object = object;
  }

  void Annotate(std::string_view key, std::string_view value) {
    verdict_.AddAuditAnnotation(context_.arena.CopyString(key), context_.arena.CopyString(value));
  }

  static std::string Start(const Hook& hook) {
    return "{\"configuration\":" + go::GoJsonString(hook.configuration) +
           ",\"webhook\":" + go::GoJsonString(hook.name());
  }
  void AnnotateCall(const Hook& hook, std::size_t index, bool mutated) {
    Annotate(AnnotationKey("mutation.webhook", pass_, index),
             Start(hook) + ",\"mutated\":" + (mutated ? "true" : "false") + "}");
  }
  void AnnotatePatch(const Hook& hook, std::size_t index, const HookResult& result) {
    // The operations are shown with sorted members, their values as they came.
    std::string text = "[";
    for (const Value& operation : result.patch.as_list()) {
      if (text.size() > 1) text += ',';
      if (!operation.is_map()) {
        text += json::ToString(operation);
        continue;
      }
      text += '{';
      bool first = true;
      for (const std::uint32_t number : doc::KeyOrder(operation)) {
        const doc::MapEntry& entry = operation.as_map()[number];
        if (!first) text += ',';
        first = false;
        text += go::GoJsonString(entry.key.as_string()) + ":";
        json::Write(entry.value, &text, {.escape_html = true});
      }
      text += '}';
    }
    Annotate(AnnotationKey("patch.webhook", pass_, index),
             Start(hook) + ",\"patch\":" + text + "],\"patchType\":\"JSONPatch\"}");
  }

  HookServer& server_;
  int pass_;
  policy::ReinvocationState& state_;
  bool& patched_;
  RequestContext& context_;
  Verdict& verdict_;
  const schema::TypeTable& types_;
  const Value original_;
  GroupVersionKind kind_;  // in which the last hook that changed the object saw it
  bool dirty_ = false;     // the object is no longer the original one
  bool changed_ = false;
};

// ---- validating hooks ---------------------------------------------------------------------------

// All hooks are asked at once; the refusal that arrives first is the answer.
void AskValidating(HookServer& server, const std::vector<Hook>& hooks,
                   std::span<const std::uint32_t> candidates, RequestContext& context,
                   Verdict& verdict) {
  struct Asked {
    const Hook* hook;
    Value request;
  };
  std::vector<Asked> asked;
  for (const std::uint32_t index : candidates) {
    const HookMatch found = MatchHook(hooks[index], context.request.kind, context);
    server.OnCompared(hooks[index], found, context.match_context());
    if (found.state == HookMatch::State::kError) {
      verdict.fatal = found.refusal;
      return;
    }
    if (found.state != HookMatch::State::kAsked) continue;
    std::string error;
    const GroupVersionKind& kind = found.match.kind;
    const GroupVersionKind& own = context.request.kind;
    const Value object = Convert(context.request.object, own, kind, context, &error);
    const Value old_object = Convert(context.request.old_object, own, kind, context, &error);
    if (!error.empty()) {
      verdict.fatal = policy::InternalErrorStatus(error, context.arena);
      return;
    }
    asked.push_back({&hooks[index], RequestMembers(found.match, object, old_object, context)});
  }
  std::int64_t longest = 0;
  std::int64_t first_at = 0;
  std::optional<Status> first;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const Hook& hook = *asked[i].hook;
    const HookResult result = CallHook(server, hook, asked[i].request, 0, context.arena);
    Record(hook, result, context, verdict);
    longest = std::max(longest, result.milliseconds);
    std::optional<Status> status;
    if (result.state == HookResult::State::kRefused) {
      status = result.refusal;
    } else if (result.state == HookResult::State::kTimeout) {
      status = TimeoutStatus();
    } else if (result.state == HookResult::State::kFailed && hook.core.fail) {
      status = policy::InternalErrorStatus(CallError(hook, result), context.arena);
    } else if (result.state == HookResult::State::kFailed) {
      const std::string key = AnnotationKey("failed-open.validating.webhook", 0, i);
      verdict.AddAuditAnnotation(context.arena.CopyString(key), hook.name());
    }
    if (!status || (first && result.milliseconds >= first_at)) continue;
    first = status;
    first_at = result.milliseconds;
  }
  server.elapsed += longest;
  if (first) verdict.fatal = first;
}

// ---- the family ---------------------------------------------------------------------------------

class HookSet final : public policy::FamilySet {
 public:
  HookSet(HookServer& server, std::vector<Hook> hooks, bool mutating)
      : server_(server), hooks_(std::move(hooks)), mutating_(mutating) {
    for (const Hook& hook : hooks_) server_.OnLoaded(hook);
  }

  std::size_t size() const override { return hooks_.size(); }
  const policy::PolicyInfo& info(std::size_t number) const override {
    return hooks_[number].core.info;
  }
  policy::IndexEntry index_entry(std::size_t number) const override {
    return {hooks_[number].core.constraints.rules, hooks_[number].core.constraints.equivalent, {}};
  }
  bool mutates() const override { return mutating_; }
  bool takes_part(policy::Phase phase) const override {
    return !mutating_ && phase == policy::Phase::kValidate;
  }
  std::unique_ptr<policy::MutationState> NewMutationState() const override {
    return std::make_unique<PassState>();
  }
  bool Mutate(std::span<const std::uint32_t> candidates, int pass, policy::MutationState* state,
              RequestContext& context, Verdict& verdict) const override {
    if (ExemptFromHooks(context.request)) return false;
    return Mutation(server_, pass, static_cast<PassState&>(*state), context, verdict)
        .Run(hooks_, candidates);
  }
  void Evaluate(policy::Phase /*phase*/, std::span<const std::uint32_t> candidates,
                RequestContext& context, Verdict& verdict) const override {
    if (!ExemptFromHooks(context.request)) {
      AskValidating(server_, hooks_, candidates, context, verdict);
    }
  }

 private:
  HookServer& server_;
  std::vector<Hook> hooks_;
  bool mutating_;
};

// A webhook configuration.
struct LoadedHooks final : policy::LoadedDocument {
  std::string key;  // kind and name
  std::vector<Hook> hooks;
};

class HookLoader final : public policy::FamilyLoader {
 public:
  explicit HookLoader(HookServer& server) : server_(server) {}

  std::string_view name() const override { return "webhooks"; }
  bool Handles(std::string_view api_version, std::string_view kind) const override {
    return IsConfiguration(api_version, kind);
  }
  std::shared_ptr<const policy::LoadedDocument> Add(const policy::SourceDocument& document,
                                                    policy::LoadMode mode, base::Arena& arena,
                                                    policy::LoadReport& report) override {
    auto out = std::make_shared<LoadedHooks>();
    out->hooks = LoadConfiguration(document, mode, arena, report);
    if (!report.errors.empty()) return nullptr;
    out->key =
        std::string(document.value.StringAt("kind")) + "/" + policy::native::NameOf(document.value);
    Take(*out, document.span);
    return out;
  }
  void Take(const policy::LoadedDocument& document, const base::SourceSpan& span) override {
    const auto& loaded = static_cast<const LoadedHooks&>(document);
    // A later document of the same name replaces an earlier one.
    std::vector<Hook>& hooks = configurations_[loaded.key];
    hooks = loaded.hooks;
    for (Hook& hook : hooks) hook.core.info.span = span;
  }
  policy::FamilySets Finish(bool /*unbound_deny*/) override {
    std::vector<Hook> mutating;
    std::vector<Hook> validating;
    for (auto& [key, hooks] : configurations_) {
      for (Hook& hook : hooks) (hook.mutating ? mutating : validating).push_back(std::move(hook));
    }
    SortHooks(mutating);
    SortHooks(validating);
    policy::FamilySets sets;
    sets.push_back(std::make_unique<HookSet>(server_, std::move(mutating), true));
    sets.push_back(std::make_unique<HookSet>(server_, std::move(validating), false));
    return sets;
  }

 private:
  HookServer& server_;
  std::map<std::string, std::vector<Hook>> configurations_;  // by kind and name
};

}  // namespace

std::unique_ptr<policy::FamilyLoader> NewHookLoader(HookServer& server) {
  return std::make_unique<HookLoader>(server);
}

}  // namespace portcullis::webhooks
