#include "engine/versions.h"

#include <algorithm>
#include <tuple>

#include "absl/container/flat_hash_set.h"
#include "apiserver/convert.h"
#include "base/text.h"

namespace portcullis::engine {
namespace {

// Returns true if the policy would match the request if it were made for `resource`, whose kind is
// `kind`.
bool NamesVersion(const policy::IndexEntry& entry, const match::AdmissionRequest& request,
                  const match::GroupVersionResource& resource, std::string_view kind) {
  const auto by_resource = [&](const match::Rule& rule) {
    return rule.MatchesResource(request, resource);
  };
  const auto by_kind = [&](const policy::IndexEntry::KindUse& use) {
    return (use.operations >> static_cast<unsigned>(request.operation) & 1U) != 0 &&
           base::WildcardMatch(use.kind.empty() ? use.pattern : use.kind, kind) &&
           base::WildcardMatch(use.subresource, request.sub_resource) &&
           base::WildcardMatch(use.group, resource.group) &&
           base::WildcardMatch(use.version, resource.version);
  };
  return std::ranges::any_of(entry.rules, by_resource) || std::ranges::any_of(entry.kinds, by_kind);
}

// Returns true if the policy may name the requested resource in another version or group. This is a
// cheap first test, which is false for nearly every request.
bool MayNameAnotherVersion(const policy::IndexEntry& entry,
                           const match::AdmissionRequest& request) {
  const auto by_resource = [&](const match::Rule& rule) {
    const match::RuleMember mismatch = rule.FirstMismatch(request, request.resource);
    return mismatch == match::RuleMember::kGroups || mismatch == match::RuleMember::kVersions;
  };
  const auto by_kind = [&](const policy::IndexEntry::KindUse& use) {
    return (use.kind.empty() || use.kind == request.kind.kind) &&
           !(base::WildcardMatch(use.group, request.resource.group) &&
             base::WildcardMatch(use.version, request.resource.version));
  };
  return std::ranges::any_of(entry.rules, by_resource) || std::ranges::any_of(entry.kinds, by_kind);
}

// Returns the kind that the request's object has in `version`. A subresource can have its own kind,
// such as Scale.
match::GroupVersionKind BodyKind(const match::AdmissionRequest& request,
                                 const schema::Kind& version) {
  const schema::Subresource* part =
      request.sub_resource.empty() ? nullptr : version.FindSubresource(request.sub_resource);
  return part == nullptr ? match::GroupVersionKind{version.group, version.version, version.kind}
                         : match::GroupVersionKind{part->group, part->version, part->kind};
}

}  // namespace

bool HasOneVersion(const match::GroupVersionResource& resource) {
  using Key = std::tuple<std::string_view, std::string_view, std::string_view>;
  static const auto* const resources = [] {
    const schema::TypeTable& builtin = schema::TypeTable::Builtin();
    auto* out = new absl::flat_hash_set<Key>;
    for (const schema::Kind& kind : schema::kBuiltinKinds) {
      if (match::EquivalentKinds(builtin, kind.group, kind.plural).size() == 1)
        out->insert({kind.group, kind.version, kind.plural});
    }
    return out;
  }();
  return resources->contains(Key{resource.group, resource.version, resource.resource});
}

const schema::Kind* VersionToConvertTo(const policy::IndexEntry& entry,
                                       const match::MatchContext& context) {
  const match::AdmissionRequest& request = context.request;
  const bool was_converted = WasConverted(request);
  if (!entry.equivalent || context.types == nullptr ||
      (!was_converted && !MayNameAnotherVersion(entry, request)))
    return nullptr;
  const auto versions =
      match::EquivalentKinds(*context.types, request.resource.group, request.resource.resource);
  // A built-in version that is not served cannot be converted. A custom resource is let through,
  // because its CRD may have gained the version after `types` was built.
  if (std::ranges::none_of(versions, [&](const schema::Kind* kind) {
        return kind->custom || kind->version == request.resource.version;
      }))
    return nullptr;
  const schema::Kind* first = nullptr;
  for (const schema::Kind* kind : versions) {
    const match::GroupVersionResource resource{kind->group, kind->version, kind->plural};
    if (!NamesVersion(entry, request, resource, kind->kind) ||
        (!request.sub_resource.empty() && kind->FindSubresource(request.sub_resource) == nullptr))
      continue;
    // The policy names the request's version, so it usually needs no conversion. But if the API
    // server has converted the request for a shared webhook, the policy gets the first version that
    // it names, as it would with its own webhook.
    if (resource == request.resource &&
        (first == nullptr || !was_converted || kind->has_conversion_webhook))
      return nullptr;
    if (first == nullptr) first = kind;
  }
  return first;
}

bool WasConverted(const match::AdmissionRequest& request) {
  return !request.request_resource.resource.empty() && request.request_resource != request.resource;
}

bool NeedsConversionWebhook(const match::AdmissionRequest& request, const schema::Kind& version) {
  return version.has_conversion_webhook && BodyKind(request, version) != request.kind;
}

std::optional<match::AdmissionRequest> InVersion(const match::MatchContext& context,
                                                 const schema::Kind& version, base::Arena& arena) {
  match::AdmissionRequest out = context.request;
  out.resource = {version.group, version.version, version.plural};
  out.kind = BodyKind(out, version);
  for (doc::Value* object : {&out.object, &out.old_object}) {
    const auto converted =
        apiserver::ConvertObject(*object, context.request.kind, out.kind, context.types, arena);
    if (!converted) return std::nullopt;
    *object = *converted;
  }
  return out;
}

}  // namespace portcullis::engine
