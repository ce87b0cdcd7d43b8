#include "engine/versions.h"

#include <algorithm>

#include "apiserver/convert.h"
#include "base/text.h"

namespace portcullis::engine {
namespace {

// Whether the policy is about the request, had that been made for `resource`, whose kind is `kind`.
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

match::GroupVersionKind BodyKind(const match::AdmissionRequest& request,
                                 const schema::Kind& version) {
  const schema::Subresource* part =
      request.sub_resource.empty() ? nullptr : version.FindSubresource(request.sub_resource);
  return part == nullptr ? match::GroupVersionKind{version.group, version.version, version.kind}
                         : match::GroupVersionKind{part->group, part->version, part->kind};
}

}  // namespace

const schema::Kind* VersionToConvertTo(const policy::IndexEntry& entry,
                                       const match::MatchContext& context) {
  const match::AdmissionRequest& request = context.request;
  if (!entry.equivalent || (request.sub_resource.empty() &&
                            NamesVersion(entry, request, request.resource, request.kind.kind)))
    return nullptr;
  for (const schema::Kind* other : match::OtherVersions(context)) {
    if (NamesVersion(entry, request, request.resource, other->kind)) return nullptr;
    if (NamesVersion(entry, request, {other->group, other->version, other->plural}, other->kind))
      return other;
  }
  return nullptr;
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
