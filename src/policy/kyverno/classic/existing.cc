#include "policy/kyverno/classic/existing.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/join.h"
#include "base/text.h"
#include "doc/edit.h"
#include "policy/kyverno/common/objects.h"
#include "schema/names.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using provider::Lookup;

constexpr std::string_view kNoCluster = "existing objects cannot be looked up here";

// The resource that serves a kind, as `resource`, or why there is none.
Lookup FindResource(const ObjectName& name, RequestContext& request,
                    provider::ResourceName& resource) {
  const provider::KyvernoContext* world = request.providers.kyverno;
  if (world == nullptr) return Lookup::Failed(std::string(kNoCluster));
  schema::GroupVersion version = schema::ParseApiVersion(name.api_version);
  if (name.api_version.empty() && request.types != nullptr) {
    const auto kinds = request.types->KindsNamed(name.kind);
    if (!kinds.empty()) version = {kinds.front()->group, kinds.front()->version};
  }
  Lookup found = world->ResourceOfKind(version.group, version.version, name.kind, request.arena);
  if (found.found()) {
    resource = {found.object.StringAt("group"),
                found.object.StringAt("version"),
                found.object.StringAt("resource"),
                {},
                /*as_written=*/true};
  } else if (found.error.empty()) {
    found = Lookup::Failed("no resource serves kind " + std::string(name.kind));
  }
  return found;
}

Lookup WithText(Lookup answer, std::string_view kind) {
  if (answer.state != Lookup::State::kUnknown) return answer;
  return Lookup::Failed("no input says which objects of kind " + std::string(kind) + " exist");
}

}  // namespace

Lookup FindObject(const ObjectName& name, RequestContext& request) {
  provider::ResourceName resource;
  const Lookup served = FindResource(name, request, resource);
  if (!served.found()) return served;
  Lookup answer =
      WithText(request.providers.kyverno->GetResource(resource, name.ns, name.name, request.arena),
               name.kind);
  if (answer.found() && !answer.object.is_map())
    return Lookup::Failed("the response is not an object");
  if (answer.state == Lookup::State::kNotFound) {
    answer.error = std::string(resource.resource) + " \"" + std::string(name.name) + "\" not found";
  }
  return answer;
}

Objects ListObjects(const ObjectName& name, const doc::Value* selector, RequestContext& request) {
  const doc::Value wanted = selector == nullptr ? doc::Value::EmptyMap() : *selector;
  doc::MapBuilder exact;  // the API server knows no wildcards
  for (const auto& [key, value] : MapAt(wanted, "matchLabels").as_map()) {
    if (value.is_string() && schema::IsQualifiedName(key.as_string()) &&
        schema::IsLabelValue(value.as_string()))
      exact.Set(key, value);
  }
  provider::ResourceName resource;
  Lookup answer = FindResource(name, request, resource);
  if (answer.found())
    answer =
        WithText(request.ListExisting(resource, name.ns, exact.Build(request.arena)), name.kind);
  if (!answer.found()) return {{}, request.arena.CopyString(answer.error)};
  if (!std::ranges::all_of(doc::Items(answer.object, "items"), &doc::Value::is_map))
    return {{}, "an item of the response is not an object"};
  if (selector == nullptr) return {doc::Items(answer.object, "items"), {}};
  const WildcardSelector labels = WildcardSelector::Compile(wanted);
  doc::ListBuilder selected;
  for (const doc::Value& item : doc::Items(answer.object, "items")) {
    if (labels.Matches(match::LabelsOf(item))) selected.Add(item);
  }
  return {selected.Build(request.arena).as_list(), {}};
}

std::vector<const schema::Kind*> KindsMatching(const KindPattern& pattern,
                                               const schema::TypeTable& types) {
  const auto matches = [&](const schema::Kind* kind) {
    return base::WildcardMatch(pattern.kind, kind->kind) &&
           base::WildcardMatch(pattern.group, kind->group) &&
           base::WildcardMatch(pattern.version, kind->version);
  };
  std::vector<const schema::Kind*> out;
  for (const schema::Kind* kind : types.All()) {
    if (!matches(kind)) continue;
    const auto versions = types.Versions(kind->group, kind->kind);
    const auto preferred = std::ranges::find_if(versions, matches);
    if (preferred != versions.end() && *preferred == kind) out.push_back(kind);
  }
  return out;
}

base::Result<KindPattern> ResolveGroup(KindPattern pattern, const schema::TypeTable& types) {
  if (pattern.group != "*" || pattern.kind.find_first_of("*?") != std::string::npos) return pattern;
  std::vector<const schema::Kind*> found = KindsMatching(pattern, types);
  if (found.empty()) return pattern;
  // Of the two groups that serve Events, the core group comes first.
  std::ranges::sort(found, {},
                    [](const schema::Kind* one) { return std::pair(one->custom, one->group); });
  if (found.size() > 1 && found.front()->custom) {
    const auto full_name = [&](const schema::Kind* one) {
      return match::ApiVersionString(one->group, one->version) + "/" + pattern.kind;
    };
    return base::Error(base::ErrorCode::kInvalid, "several API groups have the kind " +
                                                      pattern.kind + "; name its group, as in " +
                                                      base::Join(found, " or ", full_name));
  }
  pattern.group = found.front()->group;
  return pattern;
}

}  // namespace portcullis::policy::kyverno::classic
