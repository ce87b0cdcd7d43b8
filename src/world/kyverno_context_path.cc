// Reads of the Kubernetes API by their path, for `context.apiCall` of classic policies.

#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/url.h"
#include "match/selector_text.h"
#include "world/api_path.h"
#include "world/kyverno_context.h"

namespace portcullis::world {
namespace {

using doc::Value;
using provider::Lookup;
using provider::ResourceName;

// `a=b,c==d` as a map of strings; false for every other kind of selector.
bool ReadEqualities(std::string_view selector, base::Arena& arena, Value* labels) {
  const auto parsed = match::ParseLabelSelector(selector, arena);
  if (!parsed || !doc::Items(*parsed, "matchExpressions").empty()) return false;
  *labels = doc::MapAt(*parsed, "matchLabels");
  return true;
}

// The query of a list; the error text, or empty.
std::string ReadQuery(std::string_view query, base::Arena& arena, Value* labels) {
  while (!query.empty()) {
    const std::size_t end = query.find('&');
    const std::string_view part = query.substr(0, end);
    query = end == std::string_view::npos ? std::string_view() : query.substr(end + 1);
    const std::size_t equals = part.find('=');
    const std::string_view name = part.substr(0, equals);
    const auto value = go::QueryUnescape(
        equals == std::string_view::npos ? std::string_view() : part.substr(equals + 1));
    if (name != "labelSelector" || !value.ok() || !ReadEqualities(*value, arena, labels)) {
      return std::string("the query ").append(part).append(" is not available offline");
    }
  }
  return {};
}

}  // namespace

bool ReadApiPath(std::string_view path, ApiName* out) {
  std::vector<std::string_view> parts;
  while (!path.empty()) {
    const std::size_t slash = path.find('/');
    if (slash != 0) parts.push_back(path.substr(0, slash));
    path = slash == std::string_view::npos ? std::string_view() : path.substr(slash + 1);
  }
  std::size_t at = 0;
  if (parts.size() > 2 && parts[0] == "api") {
    out->resource.version = parts[1];
    at = 2;
  } else if (parts.size() > 3 && parts[0] == "apis") {
    out->resource.group = parts[1];
    out->resource.version = parts[2];
    at = 3;
  } else {
    return false;
  }
  const bool in_namespace = parts[at] == "namespaces" && parts.size() > at + 2 &&
                            parts[at + 2] != "status" && parts[at + 2] != "finalize";
  if (in_namespace) {
    out->ns = parts[at + 1];
    at += 2;
  }
  out->resource.resource = parts[at];
  if (parts.size() > at + 1) out->name = parts[at + 1];
  if (parts.size() > at + 2) out->resource.subresource = parts[at + 2];
  return parts.size() <= at + 3;
}

Lookup DocumentKyvernoContext::ApiPath(std::string_view url_path, base::Arena& arena) const {
  auto mock = data_->mocks_.find(std::string("GET:").append(url_path));
  if (mock == data_->mocks_.end()) mock = data_->mocks_.find(url_path);
  if (mock != data_->mocks_.end()) {
    const auto status = mock->second.status;
    if (status / 100 == 2) return Lookup::Found(mock->second.body);
    Lookup answer = status == 404 ? Lookup::NotFound() : Lookup::Failed({});
    answer.error.append("HTTP ").append(std::to_string(status));
    return answer;
  }
  const std::size_t question = url_path.find('?');
  ApiName name;
  if (!ReadApiPath(url_path.substr(0, question), &name)) {
    return Lookup::Failed(std::string("no mock for GET ").append(url_path).append(" (offline)"));
  }
  Value labels;
  if (question != std::string_view::npos) {
    std::string problem = ReadQuery(url_path.substr(question + 1), arena, &labels);
    if (!problem.empty()) return Lookup::Failed(std::move(problem));
  }
  if (name.name.empty()) {
    // None among the inputs says nothing about a cluster, and a rule that counts must not pass.
    if (!HasAll(name.resource)) return UnknownList(name.resource);
    return ListResources(name.resource, name.ns, labels, arena);
  }
  Lookup answer = GetResource(name.resource, name.ns, name.name, arena);
  if (answer.state != Lookup::State::kNotFound) return answer;
  // All that a client learns who asks for a path and not for an object.
  answer.error = "the server could not find the requested resource";
  return answer;
}

}  // namespace portcullis::world
