#include "lookup/service_call.h"

#include <algorithm>
#include <memory>
#include <string>

#include "doc/edit.h"
#include "go/text.h"
#include "json/json.h"
#include "lookup/call_size.h"
#include "lookup/remote_images.h"
#include "registry/service.h"

namespace portcullis::lookup {
namespace {

using doc::Value;
using provider::Lookup;

constexpr std::size_t kMaxServiceResponse = 10'000'000;

// Returns true if a policy may set this header. Headers that frame or route a request are refused,
// because they could make it reach a host that is not allowed.
bool IsSettableHeader(std::string_view lowercase) {
  constexpr std::string_view kReserved[] = {
      "", "host", "content-length", "transfer-encoding", "connection", "upgrade"};
  return std::ranges::count(kReserved, lowercase) == 0 &&
         lowercase.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`|~") ==
             lowercase.npos;
}

base::Result<net::HttpRequest> RequestOf(const provider::HttpCall& call) {
  net::HttpRequest out;
  out.url = call.url;
  out.method = call.method;
  out.max_buffered = kMaxServiceResponse;
  out.idle_timeout = 30'000;
  if (!call.ca_bundle.empty())
    out.tls =
        std::make_shared<net::TlsOptions>(net::TlsOptions{std::string(call.ca_bundle), {}, {}});
  bool has_type = false;
  for (const auto& [key, value] :
       (call.headers.is_map() ? call.headers : Value::EmptyMap()).as_map()) {
    const std::string name(key.is_string() ? key.as_string() : "");
    if (!IsSettableHeader(go::ToLower(name)) || !value.is_string() ||
        value.as_string().find_first_of(std::string_view("\r\n\0", 3)) != std::string_view::npos) {
      return base::Error(base::ErrorCode::kInvalid,
                         "the header \"" + name + "\" is reserved or has an invalid value");
    }
    has_type = has_type || go::EqualFold(name, "content-type");
    out.headers.push_back(name + ": " + std::string(value.as_string()));
  }
  if (call.method != "POST") return out;
  out.body = CallText(call.body, {.sort_keys = true});
  if (!has_type) out.headers.emplace_back("Content-Type: application/json");
  return out;
}

// Converts a task's result, a three-digit HTTP status followed by the body, into the value that the
// policy sees.
Lookup ReadServiceResponse(std::string_view result, bool is_api_call, base::Arena& arena) {
  const int status = std::stoi(std::string(result.substr(0, 3)));
  const std::string_view text = result.substr(3);
  Lookup body = ParseResult(text, arena);
  if (body.state == Lookup::State::kError) return body;
  if (is_api_call && !body.found()) {
    if (status / 100 == 2) return Lookup::Failed(body.error);
    body.object = Value::String(text);
  }
  const bool is_merged = !is_api_call && body.object.is_map();
  doc::MapBuilder out(is_merged ? body.object : Value::EmptyMap());
  if (!is_merged) out.Set("body", body.object);
  out.Set("statusCode", Value::Int(status));
  return Lookup::Found(out.Build(arena));
}

}  // namespace

Lookup CallService(const provider::HttpCall& call, TaskRunner& runner, base::Arena& arena) {
  if (!MaySend({Value::String(call.url), Value::String(call.ca_bundle), call.headers, call.body},
               arena))
    return Lookup::Refused(kCallTooLarge);
  const auto endpoint = net::ParseEndpoint(call.url);
  if (!endpoint.ok()) return Lookup::Failed(endpoint.error().message);
  if (runner.service() == nullptr)
    return Lookup::Refused("--allow-http does not allow the host " + endpoint->url.host);
  const auto request = RequestOf(call);
  if (!request.ok()) return Lookup::Failed(request.error().message);
  std::string key = request->method + " " + request->url + "\n" + request->body + "\n";
  for (const std::string& header : request->headers) key.append(header).append("\n");
  key.append(call.ca_bundle);
  std::optional<TaskAnswer> answer = runner.FindTask(key);
  if (!answer) {
    // A POST waits while other lookups are pending, because its body may have been built from their
    // default values.
    answer = call.method == "POST" && runner.is_waiting()
                 ? TaskAnswer()
                 : runner.StartTask(key, runner.service()->Call(*request, endpoint->url.host));
  }
  if (answer->state == TaskAnswer::State::kUndecided || answer->hit_own_limit)
    runner.NoteUndecided(answer->text);
  if (answer->hit_own_limit) return runner.RefuseAtLimit(std::string(answer->text));
  if (answer->state == TaskAnswer::State::kRefused)
    return Lookup::Refused(std::string(answer->text));
  if (!answer->is_done()) return Lookup::Failed(std::string(answer->text));
  return ReadServiceResponse(answer->text, call.is_api_call, arena);
}

}  // namespace portcullis::lookup
