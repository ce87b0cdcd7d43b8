#include "server/routing.h"

#include <algorithm>

#include "controllers/native/translate.h"
#include "doc/path.h"
#include "json/json.h"
#include "webhooks/protected_requests.h"

namespace portcullis::server {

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
                        (need.policy->reads.roles || need.policy->exception_reads.roles);
    traits.named = webhooks::ProtectedUseOf(need.rules).named;
  }
  if (!target) return;
  Translate(needs, attached, *snapshot.types, target->generates_native);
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
                        const std::vector<doc::Value>& attached, const schema::TypeTable& types,
                        bool is_enabled) {
  // Their webhooks must fit into one object if all hand-overs fail.
  constexpr std::size_t kMaxTranslated = 200;
  std::size_t translated = 0;
  for (webhooks::PolicyNeed& need : needs) {
    const std::string place = need.policy->kind + " " + need.policy->name;
    // A policy in a file cannot own an object.
    if (need.policy->span.file != place || !controllers::AsksForNativePolicy(need.document))
      continue;
    controllers::NativeForm& form = native_[place];
    if (!is_enabled) {
      form.problem = "the native-policies controller is not enabled; " +
                     controllers::LeftInForce(need.document);
      continue;
    }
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
