#include "background/triggers/run/observed_lookups.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "go/url.h"
#include "json/json.h"
#include "lookup/access_reviews.h"
#include "match/selector_text.h"
#include "world/api_path.h"

namespace portcullis::background {
namespace {

using doc::Value;
using provider::Lookup;

std::uint64_t HashOfText(std::string_view text) { return base::HashBytes(text); }

// A stored object keeps its UID and resourceVersion until it changes.
std::uint64_t HashOfVersion(const Value& object) {
  const std::string_view version = MetadataField(object, "resourceVersion");
  if (version.empty()) return HashOf(object);
  return std::hash<std::string>()(std::string(MetadataField(object, "uid")).append(version));
}

// Returns the `labelSelector` of a list request, or null.
Value SelectorInQuery(std::string_view url_path, base::Arena& arena) {
  const std::size_t mark = url_path.find('?');
  if (mark == std::string_view::npos) return {};
  for (const auto& [option, text] : go::ParseQuery(std::string(url_path.substr(mark + 1)))) {
    // The API server reads only the first such parameter.
    if (option == "labelSelector")
      return match::ParseLabelSelector(arena.CopyString(text), arena).value_or(Value());
  }
  return {};
}

}  // namespace

void ObservedLookups::Intercept(provider::Providers& providers) {
  lookups_ = {};
  reads_.clear();
  context_ = providers.kyverno;
  namespaces_ = providers.namespaces;
  authorizer_ = providers.authorizer;
  if (authorizer_ != nullptr) providers.authorizer = this;
  if (context_ != nullptr) providers.kyverno = this;
  if (namespaces_ != nullptr) providers.namespaces = this;
}

Lookups ObservedLookups::Result(std::int64_t now) const {
  Lookups out = lookups_;
  if (rule_.reads_exceptions)
    out.answers.emplace_back(HashOfText("exceptions"), catalog_.ExceptionsDigest(rule_, now));
  std::ranges::sort(out.answers);
  out.answers.erase(std::ranges::unique(out.answers).begin(), out.answers.end());
  return out;
}

bool ObservedLookups::IsVisible(const Value& object) const {
  if (!object.is_map() || LabelsOf(object).Find(kPolicyNameLabel) == nullptr) return true;
  const Owner holder = Owner::Of(object, catalog_);
  if (std::ranges::count(hidden_, holder) != 0) return false;
  lookups_.holders.insert(holder);
  return true;
}

Value ObservedLookups::VisibleItems(const Value& list, base::Arena& arena,
                                    const std::function<void(const Value&)>& visit) const {
  doc::ListBuilder visible;
  for (const Value& item : list.as_list()) {
    if (!IsVisible(item)) continue;
    visible.Add(item);
    visit(item);
  }
  return visible.size() == list.size() ? list : visible.Build(arena);
}

Lookup ObservedLookups::Observe(const ResourceName& resource, std::string_view ns,
                                std::string_view name, const Value& selector, Lookup answer,
                                base::Arena& arena) const {
  const ResourcePtr served = served_.Find(resource.group, resource.version, resource.resource);
  if (served == nullptr || !served->is_stored || !resource.subresource.empty())
    return ObserveOther(std::string(resource.resource).append(ns).append(name), answer, arena);
  SourceRef source{{served, std::string(served->namespaced ? ns : ""), std::string(name)}};
  // Only equalities are sure to mean the same to the watch.
  if (const Value labels = MapAt(selector, "matchLabels"); name.empty())
    source.selector = !rule_.source_selector.empty() || labels.size() == 0
                          ? rule_.source_selector
                          : json::ToString(MapWithoutUnset(arena, {{"matchLabels", labels}}));
  lookups_.sources.push_back(source);
  lookups_.has_failed = lookups_.has_failed || answer.is_refused;

  std::uint64_t hash = 0;
  const auto note = [&](const Value& object) {
    hash += HashOfVersion(object);
    if (rule_.has_sources) reads_.push_back({served, object, !name.empty()});
  };
  if (name.empty()) {
    if (const Value items = FieldAt(answer.object, "items"); items.is_list())
      answer.object =
          doc::WithEntry(arena, answer.object, "items", VisibleItems(items, arena, note));
  } else if (answer.found() && IsVisible(answer.object)) {
    note(answer.object);
  } else {
    if (answer.found()) answer = Lookup::NotFound();
    lookups_.missing.push_back(source);
  }
  if (served->name() != "namespaces" || name.empty() || name != ns_)
    lookups_.answers.emplace_back(HashOfText(source.Key() + json::ToString(selector)), hash);
  return answer;
}

Lookup ObservedLookups::ObserveOther(const std::string& question, Lookup answer,
                                     base::Arena& arena) const {
  if (answer.object.is_list()) answer.object = VisibleItems(answer.object, arena, [](auto&&) {});
  NoteUnwatched(question, answer.found() ? HashOf(answer.object) : 0);
  return answer;
}

void ObservedLookups::NoteUnwatched(std::string_view question, std::uint64_t hash) const {
  lookups_.has_other_sources = true;
  lookups_.answers.emplace_back(HashOfText(question), hash);
}

provider::AuthorizationDecision ObservedLookups::Authorize(
    const provider::AuthorizationRequest& request) const {
  provider::AuthorizationDecision decision = authorizer_->Authorize(request);
  lookups_.has_failed = lookups_.has_failed || !decision.error.empty();
  NoteUnwatched(lookup::AccessReviewText(request), static_cast<std::uint64_t>(decision.answer));
  return decision;
}

// The engine asks for the roles under every classic rule. Only those that matter to the rule count,
// because any other answer would change with the bindings that the rule itself generates.
void ObservedLookups::VisitRolesIn(std::string_view request_ns, std::string_view username,
                                   std::span<const std::string_view> groups,
                                   RoleVisitor visit) const {
  if (!rule_.reads_roles) return authorizer_->VisitRolesIn(request_ns, username, groups, visit);
  std::set<std::string> roles;
  authorizer_->VisitRolesIn(
      request_ns, username, groups, [&](std::string_view ns, std::string_view name) {
        visit(ns, name);
        std::string role =
            ns.empty() ? std::string(name) : std::string(ns).append(":").append(name);
        if (rule_.named_roles.empty() || rule_.named_roles.contains(role))
          roles.insert(std::move(role));
      });
  NoteUnwatched("the requester's roles", HashOfText(base::Join(roles, "\n")));
}

Lookup ObservedLookups::Find(std::string_view name) const {
  if (const ResourcePtr namespaces = served_.Find("", "v1", "namespaces"); namespaces != nullptr)
    lookups_.sources.push_back({{namespaces, "", std::string(name)}});
  return namespaces_->Find(name);
}

Lookup ObservedLookups::GetResource(const ResourceName& resource, std::string_view ns,
                                    std::string_view name, base::Arena& arena) const {
  Lookup answer = context_->GetResource(resource, ns, name, arena);
  lookups_.has_failed = lookups_.has_failed || answer.state == Lookup::State::kError;
  return name.empty() ? answer : Observe(resource, ns, name, {}, std::move(answer), arena);
}

Lookup ObservedLookups::ListResources(const ResourceName& resource, std::string_view ns,
                                      const Value& labels, base::Arena& arena) const {
  Lookup answer = context_->ListResources(resource, ns, labels, arena);
  lookups_.has_failed = lookups_.has_failed || answer.state == Lookup::State::kError;
  return Observe(resource, ns, {}, MapWithoutUnset(arena, {{"matchLabels", labels}}),
                 std::move(answer), arena);
}

// The cluster answers a path that does not exist with an error, so the caller must tell a failure
// from the status of the response.
Lookup ObservedLookups::ApiPath(std::string_view url_path, base::Arena& arena) const {
  Lookup answer = context_->ApiPath(url_path, arena);
  world::ApiName name;
  const bool is_resource = world::ReadApiPath(url_path.substr(0, url_path.find('?')), &name);
  const base::Result<std::string> object = go::PathUnescape(name.name);
  if (!is_resource || !object.ok()) return ObserveOther(std::string(url_path), answer, arena);
  answer = Observe(name.resource, name.ns, *object, SelectorInQuery(url_path, arena),
                   std::move(answer), arena);
  return answer.state == Lookup::State::kNotFound
             ? Lookup::Failed("the server could not find the requested resource")
             : answer;
}

Lookup ObservedLookups::PostResource(const ResourceName& resource, std::string_view ns,
                                     const Value& payload, base::Arena& arena) const {
  Lookup answer = context_->PostResource(resource, ns, payload, arena);
  lookups_.has_failed = lookups_.has_failed || !answer.found();
  return ObserveOther(json::ToString(payload), std::move(answer), arena);
}

Lookup ObservedLookups::Http(const provider::HttpCall& call, base::Arena& arena) const {
  Lookup answer = context_->Http(call, arena);
  const std::int64_t status = IntegerAt(answer.object, "statusCode");
  lookups_.has_failed = lookups_.has_failed || !answer.found() || (status >= 400 && status != 404);
  return ObserveOther(std::string(call.url) + json::ToString(call.body), std::move(answer), arena);
}

Lookup ObservedLookups::GlobalReference(std::string_view name, std::string_view projection,
                                        base::Arena& arena) const {
  Lookup answer = context_->GlobalReference(name, projection, arena);
  // An entry that does not exist is no answer either, because it may only not be loaded yet.
  lookups_.has_failed = lookups_.has_failed || !answer.found();
  return ObserveOther(std::string(name).append("/").append(projection), std::move(answer), arena);
}

Lookup ObservedLookups::ImageData(std::string_view image, base::Arena& arena) const {
  Lookup answer = context_->ImageData(image, arena);
  lookups_.has_failed = lookups_.has_failed || answer.state == Lookup::State::kError;
  return ObserveOther(std::string(image), std::move(answer), arena);
}

bool HasChangedAnswer(const Answers& before, const Answers& now) {
  return !std::ranges::includes(before, now);
}

}  // namespace portcullis::background
