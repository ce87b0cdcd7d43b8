#include "world/untrusted_exceptions.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "model/exception.h"
#include "policy/common/kinds.h"

namespace portcullis::world {
namespace {

bool IsDeletingPolicyKind(std::string_view name) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(name);
  return kind != nullptr && kind->family == policy::Family::kKyvernoCel &&
         kind->verb == policy::Verb::kDelete;
}

bool HasKindOfReference(const model::PolicyReference& reference, std::string_view kind_name) {
  if (!reference.is_classic && reference.kind != "ClusterPolicy")
    return kind_name == reference.kind;
  const policy::PolicyKind* kind = policy::FindPolicyKind(kind_name);
  return kind != nullptr && kind->family == policy::Family::kKyvernoClassic;
}

// Returns the DeletingPolicies that the exception may mean, whether or not they exist. Like that of
// a trusted exception, a reference with the wrong kind means one if no other policy fits.
PolicyNames DeletingPoliciesMeantBy(const model::Exception& exception,
                                    const PolicyNames& policies) {
  PolicyNames out;
  if (exception.containers) return out;  // such an exception concerns only validation
  for (const model::PolicyReference& reference : exception.references) {
    const std::string name(model::BareName(reference.name));
    if (IsDeletingPolicyKind(reference.kind)) out.emplace(name, reference.kind);
    auto namesakes = std::ranges::subrange(policies.lower_bound({name, ""}), policies.end()) |
                     std::views::take_while([&](const auto& one) { return one.first == name; }) |
                     std::views::values;
    const auto fits = [&](const std::string& kind) { return HasKindOfReference(reference, kind); };
    if (std::ranges::any_of(namesakes, fits)) continue;
    for (const std::string& kind : namesakes) {
      if (IsDeletingPolicyKind(kind)) out.emplace(name, kind);
    }
  }
  return out;
}

// Returns null if the exception stops none of `policies`.
doc::Value StandInFor(const doc::Value& exception, const PolicyNames& policies,
                      base::Arena& arena) {
  const model::Exception decoded = model::DecodeException(exception);
  doc::ListBuilder list;
  for (const auto& meant : DeletingPoliciesMeantBy(decoded, policies)) {
    if (!policies.contains(meant)) continue;
    list.Add(doc::MapWithoutUnset(arena, {{"name", doc::MakeString(arena, meant.first)},
                                          {"kind", doc::MakeString(arena, meant.second)}}));
  }
  const doc::Value references = list.Build(arena);
  if (references.size() == 0) return {};
  const model::PolicyId id = model::PolicyId::Of(exception);
  return doc::MapWithoutUnset(
      arena, {{"apiVersion", "policies.kyverno.io/v1"},
              {"kind", "PolicyException"},
              {"metadata", doc::MapWithoutUnset(arena, {{"name", id.name}, {"namespace", id.ns}})},
              {"spec", doc::MapWithoutUnset(arena, {{"policyRefs", references},
                                                    {"expiresAt", decoded.expires_at}})}});
}

}  // namespace

bool AddStandIn(const doc::Value& exception, const PolicyNames& policies,
                const ExceptionSettings& settings, policy::LoadMode mode,
                engine::PolicySetBuilder& builder) {
  base::Arena arena;
  const doc::Value stand_in = StandInFor(exception, policies, arena);
  if (stand_in.is_null()) return false;
  const policy::ExceptionUse use{.is_tenants = !settings.ReadsNone(), .is_untrusted = true};
  builder.Add({.value = stand_in, .span = {}, .exception_use = use}, mode);
  return true;
}

std::string_view EffectOfUntrusted(const doc::Value& exception, const PolicyNames& policies,
                                   const ExceptionSettings& settings) {
  if (DeletingPoliciesMeantBy(model::DecodeException(exception), policies).empty()) return {};
  if (settings.ReadsNone()) return "stops the DeletingPolicy that it names, for every object";
  return "stops the DeletingPolicy that it names, for its own Namespace and every object in it";
}

std::optional<base::Error> WarningOfUntrusted(const input::Document& exception,
                                              const PolicyNames& policies,
                                              const ExceptionSettings& settings) {
  const std::string_view effect = EffectOfUntrusted(exception.root, policies, settings);
  if (effect.empty() && settings.self_service) return std::nullopt;
  base::Error out(base::ErrorCode::kForbidden,
                  "PolicyException " + std::string(exception.name()) + " " +
                      std::string(effect.empty() ? "is ignored" : effect) +
                      ": its namespace is not in --exception-namespace");
  // Self-service is no way to keep single objects from a DeletingPolicy.
  out.hint = std::string("move it to a namespace that is listed there") +
             (effect.empty() ? ", or use --self-service-exceptions" : "") +
             ". Do not list a tenant's namespace: a listed namespace can exempt objects in the "
             "whole cluster";
  return out;
}

}  // namespace portcullis::world
