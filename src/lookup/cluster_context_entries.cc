// The part of ClusterContext that gets the data of GlobalContextEntries with an `apiCall`.

#include <string>

#include "doc/edit.h"
#include "json/json.h"
#include "lookup/api_target.h"
#include "lookup/cluster_context.h"
#include "lookup/service_call.h"

namespace portcullis::lookup {
namespace {

// Turns the `key` and `value` items of the field `list` into a map.
doc::Value MapOfPairs(const doc::Value& object, std::string_view list, base::Arena& arena) {
  doc::MapBuilder out;
  for (const doc::Value& pair : doc::Items(object, list)) {
    const doc::Value* value = doc::Member(pair, "value");
    out.Set(pair.StringAt("key"), value == nullptr ? doc::Value::Null() : *value);
  }
  return out.Build(arena);
}

// Turns a 404 into a failure. For a GlobalContextEntry, NotFound means that the entry is missing.
provider::Lookup AsDataOfEntry(provider::Lookup answer) {
  if (answer.state == provider::Lookup::State::kNotFound)
    answer.state = provider::Lookup::State::kError;
  return answer;
}

}  // namespace

provider::Lookup ClusterContext::EntryResponse(const std::string& call, base::Arena& arena) const {
  const doc::Value parsed = *json::Parse(call, arena);
  const std::string_view path = parsed.StringAt("urlPath");
  const std::size_t query = path.find('?');
  // Prefer the watch cache, which is newer than the last poll. The only queries that it supports
  // are for label equality.
  if (world::ApiName name; parsed.StringAt("method", "GET") == "GET" &&
                           world::ReadApiPath(path.substr(0, query), &name) &&
                           Cached(name.resource, name.ns) != nullptr) {
    if (query == std::string_view::npos) return AsDataOfEntry(ApiPath(path, arena));
    if (provider::Lookup cached = DocumentKyvernoContext::ApiPath(path, arena); cached.found())
      return cached;
  }
  const auto [held, is_new] = session_.memo().polled.try_emplace(call);
  if (is_new) held->second = session_.access().polled->Find(call);
  return held->second != nullptr ? held->second->answer : CallEntry(parsed, arena);
}

provider::Lookup ClusterContext::CallEntry(const doc::Value& call, base::Arena& arena) const {
  provider::HttpCall http;
  http.is_api_call = true;
  http.method = call.StringAt("method", "GET");
  http.url = call.StringAt("urlPath");
  if (const doc::Value* service = doc::Member(call, "service")) {
    http.url = service->StringAt("url");
    http.ca_bundle = service->StringAt("caBundle");
    http.headers = MapOfPairs(*service, "headers", arena);
  } else if (http.method == "GET") {
    return AsDataOfEntry(ApiPath(http.url, arena));
  }
  if (http.method == "POST") http.body = MapOfPairs(call, "data", arena);
  provider::Lookup answer =
      http.url.starts_with('/') ? Http(http, arena) : CallService(http, session_, arena);
  if (!answer.found()) return answer;
  const doc::Value* status = doc::Member(answer.object, "statusCode");
  if (status != nullptr && status->is_int() && status->as_int() / 100 != 2)
    return provider::Lookup::Failed("HTTP " + std::to_string(status->as_int()));
  const doc::Value* body = doc::Member(answer.object, "body");
  return body == nullptr || body->is_null() ? provider::Lookup::Failed("no data available")
                                            : provider::Lookup::Found(*body);
}

}  // namespace portcullis::lookup
