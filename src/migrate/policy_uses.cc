#include "migrate/policy_uses.h"

#include <algorithm>
#include <cstddef>

#include "go/text.h"
#include "schema/names.h"

namespace portcullis::migrate {
namespace {

// Adds the host of each URL in the text. False: there is none, or one is not written out.
bool AddHosts(std::string_view text, std::set<std::string>& hosts) {
  constexpr std::string_view kHostLetters = "abcdefghijklmnopqrstuvwxyz0123456789.-:";
  const std::string lower = go::ToLower(text);
  bool is_found = false;
  for (const std::string_view scheme : {"http://", "https://"}) {
    for (std::size_t at = lower.find(scheme); at != std::string::npos;
         at = lower.find(scheme, at)) {
      at += scheme.size();
      const std::string host = lower.substr(at, lower.find_first_of("/?#'\" \n", at) - at);
      if (host.find_first_not_of(kHostLetters) != std::string::npos || host.ends_with(':') ||
          !schema::IsDns1123Subdomain(host.substr(0, host.find(':'))))
        return false;
      hosts.insert(host);
      is_found = true;
    }
  }
  return is_found;
}

void AddSecret(std::string_view name, std::set<std::string>& secrets) {
  const std::size_t slash = name.find('/');
  if (schema::IsDns1123Subdomain(name.substr(slash + 1)) &&
      (slash == std::string_view::npos || schema::IsDns1123Label(name.substr(0, slash))))
    secrets.emplace(name);
}

bool CallsHttp(std::string_view expression) {
  const std::string lower = go::ToLower(expression);
  return Contains(lower, "http.get(") || Contains(lower, "http.post(") ||
         Contains(lower, "http.client(");
}

// Whether the first argument of each HTTP call starts with a literal URL, directly or in one of the
// policy's variables.
bool HasOnlyLiteralUrls(std::string_view expressions, const Value& spec) {
  const auto is_url = [](std::string_view text) {
    text = go::TrimSpace(text);
    return (text.starts_with('\'') || text.starts_with('"')) && text.substr(1).starts_with("http");
  };
  const auto names_url = [&](std::string_view argument) {
    argument = argument.substr(0, argument.find_first_of(",)+ \n"));
    return std::ranges::any_of(doc::Items(spec, "variables"), [&](const Value& variable) {
      return argument == "variables." + std::string(variable.StringAt("name")) &&
             is_url(variable.StringAt("expression"));
    });
  };
  for (const std::string_view call : {".Get(", ".get(", ".Post(", ".post("}) {
    for (std::size_t at = expressions.find(call); at != expressions.npos;
         at = expressions.find(call, at + 1)) {
      const std::string_view receiver = go::TrimSpace(expressions.substr(0, at));
      if (receiver.ends_with("resource") || receiver.ends_with("globalContext")) continue;
      const std::string_view argument = go::TrimSpace(expressions.substr(at + call.size()));
      if (!is_url(argument) && !names_url(argument)) return false;
    }
  }
  return true;
}

}  // namespace

PolicyUses UsesOf(const Value& policy) {
  PolicyUses out;
  std::string expressions;
  ForEachMember(MapAt(policy, "spec"), [&](std::string_view key, const Value& value) {
    if (value.is_string()) {
      const std::string_view text = go::TrimSpace(value.as_string());
      if (constexpr std::string_view kScheme = "k8s://"; text.starts_with(kScheme))
        AddSecret(text.substr(kScheme.size()), out.secrets);
      if (key == "expression") expressions.append(text).append("\n");
    }
    if (!value.is_map()) return;
    out.images =
        out.images || key == "verifyImages" || key == "attestors" || key == "imageRegistry";
    if (key == "apiCall" && value.Find("service") != nullptr) {
      out.http = true;
      if (!AddHosts(MapAt(value, "service").StringAt("url"), out.hosts))
        out.has_unknown_host = true;
    }
    if (key == "imageRegistryCredentials" || key == "credentials") {
      for (const std::string& name : StringsAt(value, "secrets")) AddSecret(name, out.secrets);
    }
    if (const Value secret = MapAt(value, "secret"); key == "keys" && secret.size() != 0)
      AddSecret(
          std::string(secret.StringAt("namespace")).append("/").append(secret.StringAt("name")),
          out.secrets);
    if (key == "signaturePullSecrets") AddSecret(value.StringAt("name"), out.secrets);
  });
  out.images = out.images || Contains(expressions, "etMetadata(");  // Get or get
  if (CallsHttp(expressions)) {
    out.http = true;
    if (!AddHosts(expressions, out.hosts) ||
        !HasOnlyLiteralUrls(expressions, MapAt(policy, "spec")))
      out.has_unknown_host = true;
  }
  return out;
}

std::vector<Value> RulesOf(const Value& policy) {
  const Value spec = MapAt(policy, "spec");
  const auto rules = doc::Items(spec, "rules");
  return rules.empty() ? std::vector{spec} : std::vector<Value>(rules.begin(), rules.end());
}

bool Mentions(const Value& value, std::string_view text) {
  bool is_found = false;
  ForEachMember(value, [&](std::string_view, const Value& one) {
    is_found = is_found || (one.is_string() && Contains(one.as_string(), text));
  });
  return is_found;
}

}  // namespace portcullis::migrate
