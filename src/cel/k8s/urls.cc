// The library of URLs, and find and findAll of the regex library (docs/spec/cel.md 16.2).

#include <algorithm>
#include <limits>
#include <string>

#include "cel/k8s/libraries.h"
#include "cel/lib/call_support.h"
#include "go/regex.h"
#include "go/url.h"

namespace portcullis::cel {
namespace {

using doc::Value;

// All texts live in the arena.
struct UrlRep : doc::HostRep {
  std::string_view text;
  std::string_view scheme;
  std::string_view host;
  std::string_view hostname;
  std::string_view port;
  std::string_view escaped_path;
  std::string_view raw_query;
};

Value EqualUrls(CallContext& context, const Value& a, const Value& b);
std::string UrlText(const Value& value) { return std::string(k8s::RepOf<UrlRep>(value).text); }

constexpr Type kUrlType{TypeKind::kOpaque, "kubernetes.URL", {}};
constexpr CelHostType kUrlHost = k8s::MakeHostType(kUrlType, EqualUrls, UrlText);

Value EqualUrls(CallContext& context, const Value& a, const Value& b) {
  if (!IsHost(b, kUrlHost)) return context.NoSuchOverload();
  return Value::Bool(k8s::RepOf<UrlRep>(a).text == k8s::RepOf<UrlRep>(b).text);
}

// A request URI, read again as a general one so that it may have a fragment and an authority.
base::Result<go::Url> Parse(std::string_view text) {
  PC_TRY(go::ParseRequestUri(text));
  return go::ParseUrl(text);
}

Value MakeUrl(CallContext& context, Args args) noexcept {
  const base::Result<go::Url> url = Parse(args[0].as_string());
  if (!url.ok()) {
    return context.Error("URL parse error during conversion from string: " + url.error().message);
  }
  base::Arena& arena = context.arena;
  return k8s::NewHost<UrlRep>(
      arena, kUrlHost, arena.CopyString(url->ToString()), arena.CopyString(url->scheme),
      arena.CopyString(url->host), arena.CopyString(url->Hostname()), arena.CopyString(url->Port()),
      arena.CopyString(url->EscapedPath()), arena.CopyString(url->raw_query));
}

Value IsUrl(CallContext&, Args args) noexcept {
  return Value::Bool(Parse(args[0].as_string()).ok());
}

template <std::string_view UrlRep::* kField>
Value UrlsGet(CallContext&, Args args) noexcept {
  return Value::String(k8s::RepOf<UrlRep>(args[0]).*kField);
}

// name -> values in order of appearance, names sorted by first appearance.
Value GetQuery(CallContext& context, Args args) noexcept {
  const auto pairs = go::ParseQuery(k8s::RepOf<UrlRep>(args[0]).raw_query);
  std::vector<doc::MapEntry> entries;
  std::vector<std::vector<Value>> lists;
  for (const auto& [name, value] : pairs) {
    std::size_t at = 0;
    while (at < entries.size() && entries[at].key.as_string() != name) ++at;
    if (at == entries.size()) {
      entries.push_back({context.String(name), Value()});
      lists.emplace_back();
    }
    lists[at].push_back(context.String(value));
  }
  for (std::size_t i = 0; i < entries.size(); ++i) {
    entries[i].value = doc::MakeList(context.arena, lists[i]);
  }
  return doc::MakeMap(context.arena, entries);
}

constexpr Overload kUrlsOverloads[] = {
    {"string_to_url", "url", "(string) -> kubernetes.URL", MakeUrl},
    {"is_url_string", "isURL", "(string) -> bool", IsUrl},
    {"url_get_scheme", "getScheme", "(kubernetes.URL) -> string", UrlsGet<&UrlRep::scheme>,
     kMember},
    {"url_get_host", "getHost", "(kubernetes.URL) -> string", UrlsGet<&UrlRep::host>, kMember},
    {"url_get_hostname", "getHostname", "(kubernetes.URL) -> string", UrlsGet<&UrlRep::hostname>,
     kMember},
    {"url_get_port", "getPort", "(kubernetes.URL) -> string", UrlsGet<&UrlRep::port>, kMember},
    {"url_get_escaped_path", "getEscapedPath", "(kubernetes.URL) -> string",
     UrlsGet<&UrlRep::escaped_path>, kMember},
    {"url_get_query", "getQuery", "(kubernetes.URL) -> map(string, list(string))", GetQuery,
     kMember},
};

constexpr FunctionCost kUrlsCosts[] = {{"url", k8s::TenthOfFirst}};

constexpr Library kUrlsLibrary{"k8s.urls", kUrlsOverloads, kUrlsCosts};

}  // namespace

const Library& KubernetesUrlsLibrary() { return kUrlsLibrary; }

namespace {

using doc::Value;

Value IllegalRegex(CallContext& context, const base::Error& error) {
  return context.Error("Illegal regex: " + error.message);
}

Value Find(CallContext& context, Args args) noexcept {
  if (!args[0].is_string() || !args[1].is_string()) return context.NoSuchOverload();
  const auto& compiled = go::Cached(args[1].as_string());
  if (!compiled.ok()) return IllegalRegex(context, compiled.error());
  const auto match = compiled.value()->Find(args[0].as_string());
  return match ? Slice(args[0], *match) : Value::String("", Value::kAscii);
}

Value FindUpTo(CallContext& context, const Value& text, const Value& pattern, std::int64_t limit) {
  if (!text.is_string() || !pattern.is_string()) return context.NoSuchOverload();
  const auto& compiled = go::Cached(pattern.as_string());
  if (!compiled.ok()) return IllegalRegex(context, compiled.error());
  ListBuilder found(context.arena);
  compiled.value()->ForEachMatch(text.as_string(), limit,
                                 [&](std::string_view, const auto& groups) {
                                   found.Add(Slice(text, *groups[0]));
                                   return !context.arena.exhausted();
                                 });
  if (context.arena.exhausted()) return TooLarge(context, "findAll");
  return found.Finish();
}

Value FindAll(CallContext& context, Args args) noexcept {
  return FindUpTo(context, args[0], args[1], -1);
}

Value FindAllLimited(CallContext& context, Args args) noexcept {
  if (!args[2].is_int()) return context.NoSuchOverload();
  return FindUpTo(context, args[0], args[1], args[2].as_int());
}

// Unguarded: a pattern that is constant is bound early in Kubernetes, and then a text of another
// kind fails without naming the call.
constexpr Overload kFindOverloads[] = {
    {"string_find_string", "find", "(string, string) -> string", Find, kMember | kUnguarded},
    {"string_find_all_string", "findAll", "(string, string) -> list(string)", FindAll,
     kMember | kUnguarded},
    {"string_find_all_string_int", "findAll", "(string, string, int) -> list(string)",
     FindAllLimited, kMember | kUnguarded},
};

constexpr FunctionCost kRegexCosts[] = {
    {"find", costs::RegexMatch},
    {"findAll", costs::RegexMatch},
};

constexpr Library kFindLibrary{"k8s.regex", kFindOverloads, kRegexCosts};

}  // namespace

const Library& KubernetesRegexLibrary() { return kFindLibrary; }

}  // namespace portcullis::cel
