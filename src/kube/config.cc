#include "kube/config.h"

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "base/arena.h"
#include "base/small_file.h"
#include "base/strings.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "doc/value.h"
#include "go/encoding.h"
#include "go/text.h"
#include "go/url.h"
#include "kube/kubeconfig_file.h"
#include "kube/oidc_login.h"
#include "transport/trust_store.h"

namespace portcullis::kube {
namespace {

using doc::Value;

constexpr const char* kAccount = "/var/run/secrets/kubernetes.io/serviceaccount";

base::Error ConfigError(std::string text) { return {base::ErrorCode::kInvalid, std::move(text)}; }

// A context, cluster or user, and the file that defines it.
struct Entry {
  std::string name;
  Value fields = Value::EmptyMap();
  std::string path = {};  // empty: no file has it

  std::filesystem::path folder() const { return std::filesystem::path(path).parent_path(); }
  // The file that DataOrFile reads for a field, if any.
  std::string FileOf(const std::string& field) const {
    if (fields.StringAt(field).empty() || !fields.StringAt(field + "-data").empty()) return {};
    return (folder() / fields.StringAt(field)).string();
  }

  template <typename T>
  base::Result<T> Named(base::Result<T> result) const {
    if (result.ok()) return result;
    return ConfigError(path + ": " + result.error().message);
  }
};

// Percent-encodes what a header's name cannot hold.
std::string HeaderName(std::string_view text) {
  constexpr std::string_view kMarks = "!#$&'*+-.^_`|~";
  std::string out;
  for (const char c : text) {
    if (base::IsAlnum(c) || kMarks.find(c) != kMarks.npos) {
      out += c;
    } else {
      base::AppendPercentEscape(out, c);
    }
  }
  return out;
}

// The headers by which a user acts as another one.
base::Result<std::vector<std::string>> ActingAs(const Value& user) {
  std::vector<std::string> out;
  const auto add = [&](const std::string& name, std::string_view value) {
    if (!value.empty()) out.emplace_back("Impersonate-" + name).append(": ").append(value);
  };
  const auto add_all = [&](const std::string& name, const Value& owner, std::string_view list) {
    for (const Value& item : doc::Items(owner, list)) {
      if (item.is_string()) add(name, item.as_string());
    }
  };
  add("User", user.StringAt("as"));
  add("Uid", user.StringAt("as-uid"));
  add_all("Group", user, "as-groups");
  const Value extra = doc::MapAt(user, "as-user-extra");
  for (const doc::MapEntry& entry : extra.as_map()) {
    if (entry.key.is_string())
      add_all("Extra-" + HeaderName(entry.key.as_string()), extra, entry.key.as_string());
  }
  if (!out.empty() && user.StringAt("as").empty())
    return ConfigError("users[].user.as-uid, as-groups and as-user-extra need `as`");
  for (const std::string& header : out) {
    if (header.find_first_of("\r\n") != header.npos)
      return ConfigError("users[].user.as has a line break");
  }
  return out;
}

// The cluster as an exec plugin is told about it.
Value ClusterInfo(const Value& cluster, const std::string& authorities, base::Arena& arena) {
  doc::MapBuilder out;
  for (const char* name : {"server", "tls-server-name", "proxy-url"}) {
    if (!cluster.StringAt(name).empty()) out.Set(name, *cluster.Find(name));
  }
  for (const char* name : {"insecure-skip-tls-verify", "disable-compression"}) {
    if (doc::BoolAt(cluster, name)) out.Set(name, Value::Bool(true));
  }
  if (!authorities.empty())
    out.Set("certificate-authority-data", doc::MakeString(arena, go::Base64Encode(authorities)));
  const Value* entry = FindNamed(cluster, "extension", "client.authentication.k8s.io/exec");
  const Value* extension = entry == nullptr ? nullptr : entry->Find("extension");
  out.Set("config", extension == nullptr ? Value() : *extension);
  return out.Build(arena);
}

// The address and proxy.
base::Result<ApiServer> ReadAddress(const Value& cluster) {
  const std::string server(cluster.StringAt("server"));
  PC_ASSIGN(const go::Url url,
            go::ParseUrl(server.find("://") == server.npos ? "http://" + server : server));
  if ((url.scheme != "https" && url.scheme != "http") || url.Hostname().empty()) {
    return ConfigError("the server must be an https:// or http:// URL");
  }
  ApiServer out;
  out.is_tls = url.scheme == "https";
  out.host = url.Hostname();
  PC_ASSIGN(out.port, net::ReadPort(url.Port(), out.is_tls ? 443 : 80));
  out.path = url.EscapedPath();
  while (out.path.ends_with('/')) out.path.pop_back();
  if (out.is_tls) out.certificate_name = cluster.StringAt("tls-server-name");
  if (out.certificate_name.empty()) out.certificate_name = out.host;
  if (const std::string_view proxy = cluster.StringAt("proxy-url"); !proxy.empty()) {
    PC_ASSIGN(out.proxy, net::ParseProxy(proxy));
  } else {
    PC_ASSIGN(out.proxy, net::ProxyFromEnvironment(out.host, out.port, out.is_tls));
  }
  return out;
}

// `authorities` are those that the connection trusts.
base::Result<void> ReadLogin(const Entry& entry, const Value& cluster_info, std::string authorities,
                             Attendance attendance, ApiServer& out) {
  const Value& user = entry.fields;
  PC_ASSIGN(const std::string certificate, DataOrFile(user, "client-certificate", entry.folder()));
  std::string key;
  if (!certificate.empty()) {
    PC_ASSIGN(key, DataOrFile(user, "client-key", entry.folder()));
    out.certificate_file = entry.FileOf("client-certificate");
    out.key_file = entry.FileOf("client-key");
  }
  PC_ASSIGN(out.trust, MakeTlsOptions(authorities, certificate, key));
  out.token = user.StringAt("token");
  if (const std::string_view file = user.StringAt("tokenFile"); !file.empty()) {
    out.token_file = (entry.folder() / file).string();
  }
  const bool has_token = !out.token.empty() || !out.token_file.empty();
  const std::string username(user.StringAt("username"));
  if (!username.empty()) {
    if (has_token) return ConfigError("a user cannot have both a token and a username");
    out.headers.push_back(
        "Authorization: Basic " +
        go::Base64Encode(username + ":" + std::string(user.StringAt("password"))));
  }
  // As in kubectl, a login in the file comes before one that has to be fetched.
  if (has_token || !username.empty()) return {};
  const Value provider = doc::MapAt(user, "auth-provider");
  if (const Value* exec = user.Find("exec"); exec != nullptr && !exec->is_null()) {
    if (!exec->is_map()) return ConfigError("users[].user.exec is not an object");
    if (provider.size() != 0) return ConfigError("a user cannot have both exec and auth-provider");
    if (!certificate.empty()) return {};
    PC_ASSIGN(out.plugin, CredentialPlugin::Read(*exec, entry.folder().string(), cluster_info,
                                                 std::move(authorities), attendance));
  } else if (const std::string name(provider.StringAt("name")); name == "oidc") {
    PC_ASSIGN(out.plugin, ReadOidcLogin(doc::MapAt(provider, "config"), entry.path, entry.name));
  } else if (provider.size() != 0) {
    return ConfigError("the auth-provider \"" + name +
                       "\" is not supported, by kubectl either: use the cloud's exec plugin");
  }
  return {};
}

base::Result<ApiServer> ReadContext(const Entry& cluster, const Entry& user,
                                    Attendance attendance) {
  PC_ASSIGN(ApiServer out, cluster.Named(ReadAddress(cluster.fields)));
  PC_ASSIGN(out.headers, user.Named(ActingAs(user.fields)));
  out.compresses_lists =
      attendance == Attendance::kAttended && !doc::BoolAt(cluster.fields, "disable-compression");
  if (!out.is_tls) return out;
  out.ca_file = cluster.FileOf("certificate-authority");
  if (user.path.empty() && !user.name.empty())
    return ConfigError(cluster.path + ": the user " + user.name + " does not exist");
  PC_ASSIGN(std::string authorities,
            cluster.Named(DataOrFile(cluster.fields, "certificate-authority", cluster.folder())));
  base::Arena arena;
  const Value info = ClusterInfo(cluster.fields, authorities, arena);
  if (doc::BoolAt(cluster.fields, "insecure-skip-tls-verify")) {
    if (!authorities.empty())
      return ConfigError(cluster.path +
                         ": insecure-skip-tls-verify cannot be used with a certificate-authority");
  } else if (authorities.empty()) {
    authorities = transport::SystemCasAsPem();
    if (authorities.empty()) {
      return ConfigError(cluster.path +
                         ": the cluster names no certificate-authority, and the system has none");
    }
  }
  const Entry& source = user.path.empty() ? cluster : user;
  PC_TRY(source.Named(ReadLogin(user, info, std::move(authorities), attendance, out)));
  return out;
}

}  // namespace

base::Result<std::string> ApiServer::Token() const {
  if (token_file.empty()) return token;
  const base::Result<std::string> text = base::ReadSmallFile(token_file);
  if (text.ok() && !go::TrimSpace(*text).empty()) return std::string(go::TrimSpace(*text));
  if (token.empty() && !text.ok()) return text.error();
  return token;
}

void ApiServer::ReloadTrust() {
  if (trust == nullptr) return;
  const auto current = [](const std::string& file, const std::string& known) {
    std::string text = file.empty() ? std::string() : base::ReadSmallFile(file).value_or("");
    return text.empty() ? known : text;  // an empty CA would turn verification off
  };
  const std::string ca = current(ca_file, trust->ca);
  const std::string certificate = current(certificate_file, trust->certificate);
  const std::string key = current(key_file, trust->key);
  if (ca == trust->ca && certificate == trust->certificate && key == trust->key) return;
  if (const auto checked = MakeTlsOptions(ca, certificate, key); checked.ok()) trust = *checked;
}

base::Result<ApiServer> ReadKubeconfig(const std::string& path, std::string_view context) {
  return ReadKubeconfigs({path}, context, Attendance::kUnattended);
}

base::Result<ApiServer> ReadKubeconfigs(const std::vector<std::string>& paths,
                                        std::string_view chosen, Attendance attendance) {
  base::Arena arena;
  std::vector<Value> files;
  std::string all;
  for (const std::string& path : paths) {
    PC_ASSIGN(const Value file, ParseKubeconfig(path, arena));
    files.push_back(file);
    if (chosen.empty()) chosen = files.back().StringAt("current-context");
    all.append(all.empty() ? "" : ":").append(path);
  }
  const auto find = [&](std::string_view kind, std::string_view name) {
    for (std::size_t i = 0; i < files.size(); ++i) {
      if (const Value* item = FindNamed(files[i], kind, name))
        return Entry{std::string(name), doc::MapAt(*item, kind), paths[i]};
    }
    return Entry{std::string(name)};
  };
  if (chosen.empty()) return ConfigError(all + " has no current-context: name one with --context");
  const Entry context = find("context", chosen);
  if (context.path.empty()) {
    base::Error error = ConfigError(all + ": the context " + context.name + " does not exist");
    error.hint = "`kubectl config get-contexts` lists those that do";
    return error;
  }
  const Entry cluster = find("cluster", context.fields.StringAt("cluster"));
  if (cluster.path.empty()) return ConfigError(all + ": the cluster of the context does not exist");
  return ReadContext(cluster, find("user", context.fields.StringAt("user")), attendance);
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
  out.ca_file = std::string(kAccount) + "/ca.crt";
  PC_ASSIGN(const std::string authorities, base::ReadSmallFile(out.ca_file));
  if (authorities.empty()) return ConfigError(out.ca_file + " is empty");
  PC_ASSIGN(out.trust, MakeTlsOptions(authorities, "", ""));
  out.token_file = std::string(kAccount) + "/token";
  return out;
}

}  // namespace portcullis::kube
