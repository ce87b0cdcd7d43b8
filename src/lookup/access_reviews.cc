#include "lookup/access_reviews.h"

#include <algorithm>
#include <utility>

#include "base/arena.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "doc/path.h"
#include "json/json.h"
#include "lookup/call_size.h"

namespace portcullis::lookup {
namespace {

using doc::Value;
using provider::AuthorizationDecision;
using provider::AuthorizationRequest;
using provider::Lookup;
using State = AccessAnswer::State;

std::string SelectorOf(const Value& resource, std::string_view name) {
  const Value* selector = resource.Find(name);
  return selector == nullptr || !selector->is_map()
             ? std::string()
             : std::string(selector->StringAt("rawSelector"));
}

}  // namespace

std::string AccessReviewText(const AuthorizationRequest& request) {
  base::Arena arena;
  doc::MapBuilder spec(
      doc::MapWithoutUnset(arena, {{"user", request.user.username}, {"uid", request.user.uid}}));
  if (!request.user.groups.empty())
    spec.Set("groups", doc::MakeStringList(arena, request.user.groups));
  if (!request.user.extra.empty()) {
    doc::MapBuilder extra;
    for (const auto& [name, values] : request.user.extra) {
      extra.Set(Value::String(name), doc::MakeStringList(arena, values));
    }
    spec.Set("extra", extra.Build(arena));
  }
  if (request.resource_request) {
    doc::MapBuilder resource(doc::MapWithoutUnset(arena, {{"verb", request.verb},
                                                          {"group", request.api_group},
                                                          {"version", request.api_version},
                                                          {"resource", request.resource},
                                                          {"subresource", request.subresource},
                                                          {"namespace", request.ns},
                                                          {"name", request.name}}));
    if (!request.field_selector.empty()) {
      resource.Set("fieldSelector",
                   doc::MapWithoutUnset(arena, {{"rawSelector", request.field_selector}}));
    }
    if (!request.label_selector.empty()) {
      resource.Set("labelSelector",
                   doc::MapWithoutUnset(arena, {{"rawSelector", request.label_selector}}));
    }
    spec.Set("resourceAttributes", resource.Build(arena));
  } else {
    spec.Set("nonResourceAttributes",
             doc::MapWithoutUnset(arena, {{"verb", request.verb}, {"path", request.path}}));
  }
  doc::MapBuilder review;
  review.Set("apiVersion", Value::String("authorization.k8s.io/v1"));
  review.Set("kind", Value::String("SubjectAccessReview"));
  review.Set("spec", spec.Build(arena));
  // A review that is cut is never sent, because Session refuses far smaller calls.
  return json::Excerpt(review.Build(arena), kLargestCall);
}

AccessAnswer AccessReviews::ReadAnswer(int status, std::string_view body) {
  constexpr int kForbiddenStatus = 403;
  if (status == kForbiddenStatus) return {State::kForbidden, {}};
  base::Arena arena;
  const base::Result<Value> review = json::Parse(body, arena, {.input_outlives = true});
  const Value* found = review.ok() && review->is_map() ? review->Find("status") : nullptr;
  if (status / 100 != 2 || found == nullptr || !found->is_map()) return {State::kFailed, {}};
  const auto says = [found](std::string_view name) {
    const Value* value = found->Find(name);
    return value != nullptr && value->is_bool() && value->as_bool();
  };
  using Answer = AuthorizationDecision::Answer;
  AccessAnswer out{State::kDecided, {}};
  out.decision.answer = says("allowed")  ? Answer::kAllow
                        : says("denied") ? Answer::kDeny
                                         : Answer::kNoOpinion;
  out.decision.reason = found->StringAt("reason");
  out.decision.error = found->StringAt("evaluationError");
  return out;
}

Lookup AnswerAccessReview(const Value& review, const provider::Authorizer& authorizer,
                          base::Arena& arena) {
  if (!MaySend({review}, arena)) return Lookup::Refused(kCallTooLarge);
  const Value* spec = doc::Member(review, "spec");
  const Value* resource = spec == nullptr ? nullptr : doc::Member(*spec, "resourceAttributes");
  const Value* other = spec == nullptr ? nullptr : doc::Member(*spec, "nonResourceAttributes");
  const Value* attributes = resource != nullptr ? resource : other;
  if (attributes == nullptr || !attributes->is_map() || (resource != nullptr && other != nullptr)) {
    return Lookup::Failed(
        "a SubjectAccessReview has either spec.resourceAttributes or spec.nonResourceAttributes");
  }
  provider::AuthorizationRequest request;
  request.user.username = spec->StringAt("user");
  request.user.uid = spec->StringAt("uid");
  if (const Value* groups = spec->Find("groups")) request.user.groups = doc::StringsOf(*groups);
  if (const Value* extra = spec->Find("extra"); extra != nullptr && extra->is_map()) {
    for (const doc::MapEntry& entry : extra->as_map()) {
      if (!entry.key.is_string()) continue;
      request.user.extra.emplace_back(entry.key.as_string(), doc::StringsOf(entry.value));
    }
  }
  request.verb = attributes->StringAt("verb");
  request.resource_request = resource != nullptr;
  if (resource != nullptr) {
    request.api_group = resource->StringAt("group");
    request.api_version = resource->StringAt("version");
    request.resource = resource->StringAt("resource");
    request.subresource = resource->StringAt("subresource");
    request.ns = resource->StringAt("namespace");
    request.name = resource->StringAt("name");
    request.field_selector = SelectorOf(*resource, "fieldSelector");
    request.label_selector = SelectorOf(*resource, "labelSelector");
  } else {
    request.path = other->StringAt("path");
  }
  const AuthorizationDecision decision = authorizer.Authorize(request);
  using Answer = AuthorizationDecision::Answer;
  doc::MapBuilder status;
  status.Set("allowed", Value::Bool(decision.answer == Answer::kAllow));
  if (decision.answer == Answer::kDeny) status.Set("denied", Value::Bool(true));
  if (!decision.reason.empty()) status.Set("reason", doc::MakeString(arena, decision.reason));
  if (!decision.error.empty()) {
    status.Set("evaluationError", doc::MakeString(arena, decision.error));
  }
  return Lookup::Found(doc::WithEntry(arena, review, "status", status.Build(arena)));
}

void AccessReviews::Count(const AccessAnswer& answer) {
  counts_[static_cast<std::size_t>(answer.state)].fetch_add(1, std::memory_order_relaxed);
  if (answer.state == State::kFailed) return;
  const bool is_forbidden = answer.state == State::kForbidden;
  if (!told_forbidden_.exchange(is_forbidden) && is_forbidden) {
    log_.Write(telemetry::Level::kWarning,
               "the service account may not create subjectaccessreviews: `authorizer` is answered "
               "from RBAC objects");
  }
}

}  // namespace portcullis::lookup
