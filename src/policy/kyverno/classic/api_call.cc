#include "policy/kyverno/classic/api_call.h"

#include <span>
#include <utility>
#include "go/text.h"

#include "doc/containers.h"
#include "policy/kyverno/classic/context.h"
#include "provider/providers.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using provider::Lookup;
using variables::Rendered;
using variables::Template;

constexpr std::string_view kNoAnswer = "no cluster and no context data are given";

Template PartOf(const Value& call, std::string_view name, base::Arena& arena) {
  const Value* part = doc::Member(call, name);
  if (part == nullptr) return {};
  variables::CompileOptions options;
  options.path = "/" + std::string(name);
  options.is_url = name == "urlPath";
  return Template::Compile(*part, options, arena);
}

// The next step of a path, which loses it.
std::string_view TakeStep(std::string_view& path) {
  const std::size_t end = path.find('/');
  const std::string_view step = path.substr(0, end);
  path = end == std::string_view::npos ? std::string_view() : path.substr(end + 1);
  return step;
}

// Steps that would lead elsewhere than the path says, also once the server has decoded them.
bool IsRelative(std::string_view url) {
  std::string decoded = go::ToLower(url.substr(0, url.find('?')));
  for (const auto& [escape, plain] : {std::pair("%2e", "."), {"%2f", "/"}}) {
    for (std::size_t at = 0; (at = decoded.find(escape, at)) != std::string::npos;)
      decoded.replace(at, std::string_view(escape).size(), plain);
  }
  std::string_view path = decoded;
  while (!path.empty()) {
    const std::string_view step = TakeStep(path);
    if (step == "." || step == "..") return true;
  }
  return false;
}

// The namespace of `/api/v1/namespaces/NS/...`; empty when the path is not in one.
std::string_view NamespaceOfPath(std::string_view path) {
  path = path.substr(0, path.find('?'));
  if (!path.starts_with("/api/") && !path.starts_with("/apis/")) return {};
  while (!path.empty()) {
    if (TakeStep(path) == "namespaces") return TakeStep(path);
  }
  return {};
}

// `data` as one object.
Value BodyOf(const Value& data, base::Arena& arena) {
  const std::span<const Value> pairs = data.is_list() ? data.as_list() : std::span<const Value>();
  const std::span<doc::MapEntry> entries(arena.AllocateArray<doc::MapEntry>(pairs.size()),
                                         pairs.size());
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    const Value* value = doc::Member(pairs[i], "value");
    entries[i] = {Value::String(pairs[i].StringAt("key")),
                  value == nullptr ? Value::Null() : *value};
  }
  return doc::MakeMapOfLast(arena, entries);
}

}  // namespace

ApiCall::ApiCall(std::string entry, const Value& call, base::Arena& arena)
    : entry_(std::move(entry)),
      written_path_(call.StringAt("urlPath")),
      method_(call.StringAt("method", "GET")),
      path_(PartOf(call, "urlPath", arena)),
      data_(PartOf(call, "data", arena)),
      service_(PartOf(call, "service", arena)),
      has_service_(doc::Member(call, "service") != nullptr) {
  if (method_.empty()) method_ = "GET";
}

bool ApiCall::Render(const Template& part, Context& context, Value& out,
                     std::string_view& error) const {
  const Rendered rendered = part.Render(context, context.arena());
  out = rendered.value;
  if (rendered.ok()) return true;
  error = context.arena().Join({"failed to substitute variables in context entry ", entry_, " ",
                                written_path_, ": ", rendered.error});
  return false;
}

ApiCall::Response ApiCall::Send(Context& context, const RuleName& rule) const {
  base::Arena& arena = context.arena();
  Response out;
  Value path;
  Value service;
  if (!Render(path_, context, path, out.error) || !Render(service_, context, service, out.error)) {
    return out;
  }
  const auto fail = [&](std::string_view error) {
    context.NoteLookup(Lookup::Failed({}));
    return Response{{}, error, false};
  };
  const std::string_view url = path.is_string() ? path.as_string() : std::string_view();
  if (const std::string_view ns = rule.policy_namespace; !ns.empty()) {
    const std::string_view of_path = NamespaceOfPath(url);
    const std::string_view shown = url.empty() ? "." : url;
    if (of_path.empty()) {
      return fail(arena.Join({"path ", shown,
                              " does not contain a namespace segment, which is required for "
                              "namespaced policies"}));
    }
    if (of_path != ns) {
      return fail(arena.Join({"path ", shown, " refers to namespace ", of_path,
                              ", which is different from the policy namespace ", ns}));
    }
  }
  if (method_ != "GET" && method_ != "POST") {
    return fail(arena.Join({"invalid request type ", method_, " for APICall ", entry_}));
  }
  if (url.empty() && !has_service_)
    return fail(arena.Join({"missing service for APICall ", entry_}));
  if (IsRelative(url)) return fail(arena.Join({"path ", url, " contains relative segments"}));
  if (!url.empty() && method_ == "GET") return Get(url, context);
  return Call(url.empty() ? service.StringAt("url") : url, service, context);
}

ApiCall::Response ApiCall::Get(std::string_view path, Context& context) const {
  base::Arena& arena = context.arena();
  const provider::KyvernoContext* world = context.request().providers.kyverno;
  const Lookup found = world == nullptr ? Lookup::Unknown() : world->ApiPath(path, arena);
  if (found.found()) return {found.object, {}, true};
  context.NoteLookup(found);
  if (found.state == Lookup::State::kUnknown) context.NobodyKnows();
  const std::string_view cause = found.state == Lookup::State::kError || !found.error.empty()
                                     ? std::string_view(found.error)
                                 : found.state == Lookup::State::kNotFound ? "not found"
                                                                           : kNoAnswer;
  return {{}, arena.Join({"failed to GET resource with raw url: ", path, ": ", cause}), true};
}

ApiCall::Response ApiCall::Call(std::string_view url, const Value& service,
                                Context& context) const {
  base::Arena& arena = context.arena();
  provider::HttpCall call;
  call.method = method_;
  call.url = url;
  call.is_api_call = true;
  call.ca_bundle = service.StringAt("caBundle");
  call.headers =
      BodyOf(service.is_map() && service.Find("headers") != nullptr ? *service.Find("headers")
                                                                    : Value::Null(),
             arena);
  if (method_ == "POST") {
    Response out;
    Value data;
    if (!Render(data_, context, data, out.error)) return out;
    call.body = BodyOf(data, arena);
  }
  const provider::KyvernoContext* world = context.request().providers.kyverno;
  const Lookup answer = world == nullptr ? Lookup::Unknown() : world->Http(call, arena);
  if (!answer.found()) {
    context.NoteLookup(answer);
    return {{},
            arena.Join({"failed to execute HTTP request for APICall ", entry_, ": ",
                        answer.error.empty() ? kNoAnswer : std::string_view(answer.error)}),
            true};
  }
  const Value* status = answer.object.Find("statusCode");
  const Value* body = answer.object.Find("body");
  const Value& content = body == nullptr ? answer.object : *body;
  if (status != nullptr && status->is_int() && status->as_int() / 100 != 2) {
    context.NoteLookup(status->as_int() == 404 ? Lookup::NotFound() : Lookup::Failed({}));
    return {{},
            arena.Join({"HTTP ", variables::ShownText(*status, arena), ": ",
                        variables::ShownText(content, arena)}),
            true};
  }
  return {content, {}, true};
}

}  // namespace portcullis::policy::kyverno::classic
