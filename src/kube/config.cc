#include "kube/config.h"

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "base/arena.h"
#include "base/small_file.h"
#include "doc/path.h"
#include "doc/value.h"
#include "go/encoding.h"
#include "go/text.h"
#include "go/url.h"
#include "yaml/yaml.h"

namespace portcullis::kube {
namespace {

using doc::Value;

constexpr const char* kAccount = "/var/run/secrets/kubernetes.io/serviceaccount";

base::Error ConfigError(std::string text) { return {base::ErrorCode::kInvalid, std::move(text)}; }

// The member `inner` of the item of `list` that has this name.
const Value* FindNamed(const Value& config, std::string_view list, std::string_view name,
                       std::string_view inner) {
  const Value* items = config.Find(list);
  if (items == nullptr || !items->is_list()) return nullptr;
  for (const Value& item : items->as_list()) {
    if (!item.is_map() || item.StringAt("name") != name) continue;
    const Value* found = item.Find(inner);
    return found != nullptr && found->is_map() ? found : nullptr;
  }
  return nullptr;
}

// `NAME-data` in base64, or the file that `NAME` names, relative to the kubeconfig.
base::Result<std::string> TextOf(const Value& map, const std::string& name,
                                 const std::filesystem::path& folder) {
  if (const std::string_view data = map.StringAt(name + "-data"); !data.empty()) {
    auto text = go::Base64Decode(data);
    if (text.ok()) return text;
    return ConfigError(name + "-data: " + text.error().message);
  }
  const std::string_view file = map.StringAt(name);
  if (file.empty()) return std::string();
  return base::ReadSmallFile((folder / file).string());
}

// The authorities that the system trusts, for clusters that name none.
base::Result<std::string> SystemAuthorities() {
  const char* chosen = std::getenv("SSL_CERT_FILE");
  for (const char* path :
       {chosen, "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (path == nullptr) continue;
    if (auto text = base::ReadSmallFile(path); text.ok()) return text;
  }
  return ConfigError("the cluster names no certificate-authority, and the system has none");
}

// The headers by which a user acts as another one.
base::Result<std::vector<std::string>> ActingAs(const Value& user) {
  if (user.Find("as-user-extra") != nullptr) {
    return ConfigError("users[].user.as-user-extra is not supported");
  }
  std::vector<std::string> out;
  const auto add = [&](std::string_view name, std::string_view value) {
    if (!value.empty()) out.emplace_back(name).append(": ").append(value);
    return value.find_first_of("\r\n") == std::string_view::npos;
  };
  bool good = add("Impersonate-User", user.StringAt("as"));
  good = add("Impersonate-Uid", user.StringAt("as-uid")) && good;
  for (const Value& group : doc::Items(user, "as-groups")) {
    if (group.is_string()) good = add("Impersonate-Group", group.as_string()) && good;
  }
  if (!good) return ConfigError("users[].user.as has a line break");
  return out;
}

base::Result<ApiServer> ReadContext(const Value& cluster, const Value& user,
                                    const std::filesystem::path& folder) {
  for (const char* name : {"auth-provider", "username"}) {
    if (user.Find(name) == nullptr) continue;
    return ConfigError("users with `" + std::string(name) +
                       "` are not supported: Kubernetes has removed that method");
  }
  PC_ASSIGN(const go::Url url, go::ParseUrl(cluster.StringAt("server")));
  if (url.scheme != "https" || url.Hostname().empty()) {
    return ConfigError("the server must be an https:// URL");
  }
  ApiServer out;
  out.host = url.Hostname();
  PC_ASSIGN(out.port, net::ReadPort(url.Port(), out.port));
  out.path = url.path;
  while (out.path.ends_with('/')) out.path.pop_back();
  out.certificate_name = cluster.StringAt("tls-server-name", out.host);
  if (const std::string_view proxy = cluster.StringAt("proxy-url"); !proxy.empty()) {
    PC_ASSIGN(out.proxy, net::ParseProxy(proxy));
  } else {
    PC_ASSIGN(out.proxy, net::ProxyFromEnvironment(out.host, out.port));
  }
  PC_ASSIGN(std::string authorities, TextOf(cluster, "certificate-authority", folder));
  const Value* insecure = cluster.Find("insecure-skip-tls-verify");
  if (insecure != nullptr && insecure->is_bool() && insecure->as_bool()) {
    authorities.clear();  // anybody is trusted
  } else if (authorities.empty()) {
    PC_ASSIGN(authorities, SystemAuthorities());
  }
  PC_ASSIGN(const std::string certificate, TextOf(user, "client-certificate", folder));
  PC_ASSIGN(const std::string key, TextOf(user, "client-key", folder));
  PC_ASSIGN(out.trust, MakeTlsOptions(authorities, certificate, key));
  PC_ASSIGN(out.headers, ActingAs(user));
  out.token = user.StringAt("token");
  if (const std::string_view file = user.StringAt("tokenFile"); !file.empty()) {
    out.token_file = (folder / file).string();
  }
  if (const Value* exec = user.Find("exec"); exec != nullptr && !exec->is_null()) {
    if (!exec->is_map()) return ConfigError("users[].user.exec is not an object");
    PC_ASSIGN(out.plugin,
              CredentialPlugin::Read(*exec, folder.string(), cluster, std::move(authorities)));
  }
  return out;
}

}  // namespace

base::Result<std::string> ApiServer::Token() const {
  if (token_file.empty()) return token;
  PC_ASSIGN(const std::string text, base::ReadSmallFile(token_file));
  return std::string(go::TrimSpace(text));
}

base::Result<ApiServer> ReadKubeconfig(const std::string& path, std::string_view chosen) {
  PC_ASSIGN(const std::string text, base::ReadSmallFile(path));
  base::Arena arena;
  const base::Result<Value> parsed = yaml::Parse(text, arena);
  if (!parsed.ok()) return ConfigError(path + ": " + parsed.error().message);
  const Value& config = *parsed;
  if (!config.is_map()) return ConfigError(path + " is not a kubeconfig");
  const std::string name(chosen.empty() ? config.StringAt("current-context") : chosen);
  if (name.empty()) return ConfigError(path + " has no current-context: name one with --context");
  const Value* context = FindNamed(config, "contexts", name, "context");
  if (context == nullptr) return ConfigError(path + ": the context " + name + " does not exist");
  const Value* cluster = FindNamed(config, "clusters", context->StringAt("cluster"), "cluster");
  if (cluster == nullptr) return ConfigError(path + ": the cluster of the context does not exist");
  const Value* named_user = FindNamed(config, "users", context->StringAt("user"), "user");
  base::Result<ApiServer> out =
      ReadContext(*cluster, named_user == nullptr ? Value::EmptyMap() : *named_user,
                  std::filesystem::path(path).parent_path());
  if (out.ok()) return out;
  return ConfigError(path + ": " + out.error().message);
}

base::Result<ApiServer> InClusterServer() {
  const char* host = std::getenv("KUBERNETES_SERVICE_HOST");
  const char* port = std::getenv("KUBERNETES_SERVICE_PORT");
  if (host == nullptr || port == nullptr) {
    return ConfigError("--in-cluster: not running in a Pod (KUBERNETES_SERVICE_HOST is not set)");
  }
  ApiServer out;
  out.host = host;
  PC_ASSIGN(out.port, net::ReadPort(port, out.port));
  out.certificate_name = out.host;
  PC_ASSIGN(out.proxy, net::ProxyFromEnvironment(out.host, out.port));
  PC_ASSIGN(const std::string authorities, base::ReadSmallFile(std::string(kAccount) + "/ca.crt"));
  PC_ASSIGN(out.trust, MakeTlsOptions(authorities, "", ""));
  out.token_file = std::string(kAccount) + "/token";
  return out;
}

}  // namespace portcullis::kube
