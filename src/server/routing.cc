#include "server/routing.h"

#include <algorithm>

#include "controllers/native/translate.h"
#include "doc/path.h"
#include "json/json.h"
#include "webhooks/protected_requests.h"

namespace portcullis::server {
namespace {

bool MentionsRoles(const doc::Value& value) {
  if (value.is_string()) {
    const std::string_view text = value.as_string();
    return text.find("request.roles") != std::string_view::npos ||
           text.find("request.clusterRoles") != std::string_view::npos;
  }
  if (value.is_list()) return std::ranges::any_of(value.as_list(), MentionsRoles);
  return value.is_map() &&
         (!doc::Items(value, "roles").empty() || !doc::Items(value, "clusterRoles").empty() ||
          std::ranges::any_of(value.as_map(), MentionsRoles, &doc::MapEntry::value));
}

}  // namespace

Routing::Routing(world::Builder& builder, const engine::Snapshot& snapshot,
                 const std::optional<webhooks::WebhookTarget>& target, input::Diagnostics& notes,
                 std::vector<webhooks::PolicyNeed> recordings) {
  const auto document_of = [&builder](const policy::PolicyInfo& policy) -> const doc::Value* {
    const world::PolicySource* source = builder.policies().Find(policy.span);
    return source == nullptr ? nullptr : &source->document.root;
  };
  const std::vector<doc::Value> attached = builder.policies().Attached();
  input::Diagnostics ignored;
  std::vector<webhooks::PolicyNeed> needs = webhooks::NeedsOf(
      snapshot, document_of, attached, target ? notes : ignored, /*notes_idle=*/false);
  for (const webhooks::PolicyNeed& need : needs) {
    PolicyTraits& traits = traits_[need.policy];
    traits.enforces =
        need.can_deny || (need.mutates && need.policy->type->verb != policy::Verb::kVerifyImages);
    traits.uses_roles = need.policy->type->family == policy::Family::kKyvernoClassic &&
                        MentionsRoles(need.document);
    traits.named = webhooks::ProtectedUseOf(need.rules).named;
  }
  if (!target) return;
  if (target->generates_native) Translate(needs, attached, *snapshot.types);
  std::ranges::move(recordings, std::back_inserter(needs));
  std::vector<webhooks::HookPlan> plans =
      webhooks::PlanHooks(needs, {target->timeout_seconds, target->kyverno_names}, *snapshot.types);
  webhooks::PinHooks(plans, attached);
  for (const webhooks::HookPlan& plan : plans) {
    for (const webhooks::PolicyNeed* need : plan.policies) {
      if (need->records) {
        recording_hooks_[need->policy] = &hooks_[plan.revision];
        continue;
      }
      PolicyTraits& traits = traits_[need->policy];
      (plan.mutating ? traits.mutating_hook : traits.validating_hook) = &hooks_[plan.revision];
      if (need->alone) native_[need->policy->span.file].revision = plan.revision;
    }
  }
  base::Arena arena;
  for (const doc::Value& configuration :
       webhooks::GenerateConfigurations(plans, *target, *snapshot.types, arena))
    configurations_.push_back(json::ToString(configuration));
}

void Routing::Translate(std::vector<webhooks::PolicyNeed>& needs,
                        const std::vector<doc::Value>& attached, const schema::TypeTable& types) {
  // Their webhooks must fit into one object if all hand-overs fail.
  constexpr std::size_t kMaxTranslated = 200;
  std::size_t translated = 0;
  for (webhooks::PolicyNeed& need : needs) {
    const std::string place = need.policy->kind + " " + need.policy->name;
    // A policy in a file cannot own an object.
    if (need.policy->span.file != place || !controllers::AsksForNativePolicy(need.document))
      continue;
    controllers::NativeForm& form = native_[place];
    if (translated == kMaxTranslated) {
      form.problem = "at most " + std::to_string(kMaxTranslated) + " native policies are generated";
      continue;
    }
    form = controllers::TranslateToNative(need.document, attached, types);
    need.alone = form.problem.empty();
    if (need.alone) ++translated;
  }
}

bool Routing::IsAboutGuard(const match::AdmissionRequest& request) const {
  return std::ranges::any_of(traits_, [&](const auto& item) {
    const policy::PolicyInfo& policy = *item.first;
    return (item.second.named & webhooks::kPolicyChanges) != 0 &&
           policy.kind == request.kind.kind && policy.ns == request.ns &&
           policy.name == request.name;
  });
}

}  // namespace portcullis::server
