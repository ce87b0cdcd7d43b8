#include "controllers/requirements/secret_exposure.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "doc/accessors.h"

namespace portcullis::controllers {
namespace {

// Returns the values of a flag among the chart's `arguments` and `extraArgs`.
std::vector<std::string> ValuesOfExtraFlag(const doc::Value& values, std::string_view flag) {
  std::vector<std::string> out;
  bool is_inside = false;
  for (const std::string_view list : {"arguments", "extraArgs"}) {
    for (std::string_view word : doc::StringViewsAt(values, list)) {
      if (word.starts_with('-')) {
        is_inside = word.substr(0, word.find('=')) == flag;
        word.remove_prefix(std::min(word.size(), flag.size() + 1));
      }
      if (is_inside && !word.empty()) out.emplace_back(word);
    }
  }
  return out;
}

bool HasExtraFlag(const doc::Value& values, std::string_view flag) {
  const auto is_flag = [&](std::string_view word) {
    return word.substr(0, word.find('=')) == flag;
  };
  return std::ranges::any_of(doc::StringViewsAt(values, "arguments"), is_flag) ||
         std::ranges::any_of(doc::StringViewsAt(values, "extraArgs"), is_flag);
}

bool MayLookUpSecrets(const doc::Value& values) {
  if (HasExtraFlag(values, "--secret-parameters")) return true;
  std::vector<std::string> lists = ValuesOfExtraFlag(values, "--look-up");
  for (std::string& list : doc::StringsAt(values, "lookUp")) lists.push_back(std::move(list));
  for (const std::string& list : lists) {
    const std::vector<std::string> entries = absl::StrSplit(list, ',');
    for (const std::string& entry : entries) {
      std::string resource = entry.substr(0, entry.find('@'));
      absl::StripAsciiWhitespace(&resource);
      // Kubernetes expands $(NAME) in an argument, so that may name any resource.
      if (resource == "secrets" || resource.contains("$(")) return true;
    }
  }
  // An entry of `parameters` becomes an RBAC rule, in which wildcards work.
  constexpr std::string_view kWithSecrets[] = {"secrets", "/secrets", "*/secrets",
                                               "*",       "/*",       "*/*"};
  return std::ranges::any_of(doc::StringViewsAt(values, "parameters"), [&](std::string_view entry) {
    return std::ranges::count(kWithSecrets, entry) != 0;
  });
}

// Returns true if a peer of a NetworkPolicy stands for all addresses, or for all Pods.
bool IsEveryPeer(const doc::Value& peer) {
  if (const doc::Value* block = doc::Member(peer, "ipBlock"))
    return block->StringAt("cidr").ends_with("/0") && doc::Items(*block, "except").empty();
  const auto selects_all = [&](std::string_view name) {
    const doc::Value selector = doc::MapAt(peer, name);
    return doc::MapAt(selector, "matchLabels").size() == 0 &&
           doc::Items(selector, "matchExpressions").empty();
  };
  return doc::Member(peer, "namespaceSelector") != nullptr && selects_all("namespaceSelector") &&
         selects_all("podSelector");
}

bool LimitsIngress(const doc::Value& values) {
  const doc::Value settings = doc::MapAt(values, "networkPolicy");
  const auto peers = doc::Items(settings, "ingressFrom");
  return doc::BoolAt(settings, "enabled", true) && !doc::BoolAt(values, "hostNetwork") &&
         !peers.empty() && std::ranges::none_of(peers, IsEveryPeer);
}

}  // namespace

bool ExposesSecrets(const doc::Value& values) {
  return MayLookUpSecrets(values) && values.StringAt("clientCA").empty() &&
         ValuesOfExtraFlag(values, "--client-ca").empty() && !LimitsIngress(values) &&
         !doc::BoolAt(values, kAcceptSecretExposure);
}

}  // namespace portcullis::controllers
