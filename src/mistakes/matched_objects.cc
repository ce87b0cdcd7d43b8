// Finds the schemas of the kinds that a policy matches, so that its expressions can be checked for
// unknown fields. `Members` describes the fields that a value may have.

#include "mistakes/matched_objects.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "doc/accessors.h"
#include "match/match_resources.h"
#include "model/cel_spec.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;
using guide::Members;
using Kinds = std::vector<const schema::Kind*>;

// Returns the kind of the object in a request to a resource such as `pods`, or to a subresource
// such as `pods/exec`. Returns null if it is unknown.
const schema::Kind* KindOf(std::string_view group, std::string_view version,
                           std::string_view resource, const schema::TypeTable& types) {
  const std::size_t slash = resource.find('/');
  const std::string_view plural = resource.substr(0, slash);
  const schema::Kind* kind = version == "*" ? types.PreferredResource(group, plural)
                                            : types.FindResource(group, version, plural);
  if (kind == nullptr || slash == std::string_view::npos) return kind;
  const schema::Subresource* part = kind->FindSubresource(resource.substr(slash + 1));
  return part == nullptr ? nullptr : types.FindKind(part->group, part->version, part->kind);
}

}  // namespace

Kinds KindsOfRule(const Value& rule, const schema::TypeTable& types) {
  const Value* match = doc::Member(rule, "match");
  if (match == nullptr) return {};
  Kinds out;
  const auto block = policy::kyverno::classic::Block::Compile(*match);
  for (const auto& filter : block.filters()) {
    if (filter.kinds.empty()) out.push_back(nullptr);
    for (const auto& pattern : filter.kinds) {
      const std::size_t before = out.size();
      for (const schema::Kind* kind : types.KindsNamed(pattern.kind)) {
        if (!pattern.subresource.empty() || !base::WildcardMatch(pattern.group, kind->group)) {
          continue;
        }
        const bool any_version = base::HasWildcard(pattern.version);
        out.push_back(any_version ? kind
                                  : types.FindKind(kind->group, pattern.version, kind->kind));
      }
      if (out.size() == before) out.push_back(nullptr);
    }
  }
  return out;
}

Kinds KindsOfConstraints(const Value& spec, const schema::TypeTable& types) {
  Kinds out;
  for (const Value& rule : model::CelSpec(spec).constraints().rules()) {
    if (!rule.is_map()) continue;
    constexpr std::size_t kMaxCombinations = 2048;
    if (doc::StringViewsAt(rule, "apiGroups").size() *
            doc::StringViewsAt(rule, "apiVersions").size() *
            doc::StringViewsAt(rule, "resources").size() >
        kMaxCombinations)
      return {};
    for (const std::string_view group : doc::StringViewsAt(rule, "apiGroups")) {
      for (const std::string_view version : doc::StringViewsAt(rule, "apiVersions")) {
        for (const std::string_view resource : doc::StringViewsAt(rule, "resources")) {
          out.push_back(KindOf(group, version, resource, types));
        }
      }
    }
  }
  return out;
}

bool MatchesRequest(const Value& spec, match::Operation operation,
                    const match::GroupVersionResource& resource, std::string_view subresource) {
  match::AdmissionRequest request;
  request.operation = operation;
  request.resource = resource;
  request.sub_resource = subresource;
  request.ns = "default";
  return std::ranges::any_of(model::CelSpec(spec).constraints().rules(), [&](const Value& rule) {
    return match::Rule::FromValue(rule).MatchesResource(request, resource);
  });
}

Members ObjectOfConstraints(const Value& spec, const schema::TypeTable& types) {
  return Members::OfObject(KindsOfConstraints(spec, types));
}

bool IsAboutRequests(const Value& policy) {
  return model::ModeOf(policy) == model::Mode::kKubernetes && !model::CelSpec::Of(policy).targets();
}

guide::KnownVariables VariablesOfRequest(const Members& object, const schema::TypeTable& types) {
  const schema::Kind* ns[] = {types.FindKind("v1", "Namespace")};
  return {{"object", object},
          {"oldObject", object},
          {"request.object", object},
          {"request.oldObject", object},
          {"namespaceObject", Members::OfObject(ns)}};
}

Members ObjectOfRule(const Value& rule, const schema::TypeTable& types) {
  return Members::OfObject(KindsOfRule(rule, types));
}

Members ObjectNamed(const Value& object, const schema::TypeTable& types) {
  const schema::Kind* kinds[] = {
      types.FindKind(object.StringAt("apiVersion"), object.StringAt("kind"))};
  return Members::OfObject(kinds);
}

}  // namespace portcullis::mistakes
