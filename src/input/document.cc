#include "input/document.h"

#include <algorithm>
#include <iterator>
#include <string>

#include "base/strings.h"
#include "base/text.h"
#include "go/text.h"
#include "yaml/events.h"

namespace portcullis::input {
namespace {

// The value of `line` if it is `key: value` with a value that needs no YAML reader.
bool PlainField(std::string_view line, std::string_view key, std::string_view* value) {
  if (!line.starts_with(key) || line.size() <= key.size() || line[key.size()] != ':') return false;
  line.remove_prefix(key.size() + 1);
  const std::size_t from = line.find_first_not_of(' ');
  if (from == 0 || from == std::string_view::npos) return false;
  const auto is_plain = [](char c) { return base::IsAlnum(c) || c == '.' || c == '/' || c == '-'; };
  std::size_t to = from;
  while (to < line.size() && is_plain(line[to])) ++to;
  *value = line.substr(from, to - from);
  const std::string_view behind = line.substr(to);
  return !value->empty() && behind.find_first_not_of(" \r") == std::string_view::npos &&
         yaml::IsPlainString(*value);
}

// Groups of files that programs read, and no API server has.
constexpr std::string_view kToolGroups[] = {
    "cli.kyverno.io",
    "kustomize.config.k8s.io",
    "chainsaw.kyverno.io",
    "kuttl.dev",
    "skaffold",
    "kind.x-k8s.io",
    "ctlptl.dev",
    "eksctl.io",
    "backstage.io",
    "kubeadm.k8s.io",
    "kubelet.config.k8s.io",
    "kubeproxy.config.k8s.io",
    "kubescheduler.config.k8s.io",
    "kubecontrollermanager.config.k8s.io",
    "apiserver.config.k8s.io",
    "apiserver.k8s.io",
    "audit.k8s.io",
    "client.authentication.k8s.io",
    "apidiscovery.k8s.io",
};
// The same in the core group: kubeconfigs, and what a server says about its kinds.
constexpr std::string_view kToolKinds[] = {"Config", "APIVersions", "APIGroup", "APIGroupList",
                                           "APIResourceList"};

}  // namespace

DocumentRole RoleOf(std::string_view api_version, std::string_view kind) {
  const std::string_view group = schema::ParseApiVersion(api_version).group;
  if (group == "admissionregistration.k8s.io") {
    if (kind == "ValidatingAdmissionPolicy" || kind == "MutatingAdmissionPolicy") {
      return DocumentRole::kNativePolicy;
    }
    if (kind == "ValidatingAdmissionPolicyBinding" || kind == "MutatingAdmissionPolicyBinding") {
      return DocumentRole::kNativeBinding;
    }
  } else if (group == "policies.kyverno.io") {
    return kind == "PolicyException" ? DocumentRole::kException : DocumentRole::kKyvernoCelPolicy;
  } else if (group == "kyverno.io") {
    if (kind == "PolicyException") return DocumentRole::kException;
    if (kind == "ClusterPolicy" || kind == "Policy" || kind == "CleanupPolicy" ||
        kind == "ClusterCleanupPolicy") {
      return DocumentRole::kKyvernoPolicy;
    }
    // Suites from before these files had a group of their own.
    if (kind == "Test" || kind == "Values" || kind == "UserInfo") return DocumentRole::kToolConfig;
  } else if (group == "apiextensions.k8s.io") {
    if (kind == "CustomResourceDefinition") return DocumentRole::kCrd;
  } else if (group == "rbac.authorization.k8s.io") {
    return DocumentRole::kRbac;
  } else if (api_version == "v1" && kind == "Namespace") {
    return DocumentRole::kNamespace;
  } else if (api_version == "builtin" ||  // Kustomize plug-ins
             std::ranges::find(kToolGroups, group) != std::end(kToolGroups) ||
             (api_version == "v1" && std::ranges::find(kToolKinds, kind) != std::end(kToolKinds))) {
    return DocumentRole::kToolConfig;
  }
  return DocumentRole::kResource;
}

std::string_view Document::name() const {
  const doc::Value* metadata = root.Find("metadata");
  return metadata == nullptr ? std::string_view() : metadata->StringAt("name");
}

std::string_view Document::namespace_name() const {
  const doc::Value* metadata = root.Find("metadata");
  return metadata == nullptr ? std::string_view() : metadata->StringAt("namespace");
}

base::SourceSpan Document::Locate(doc::PathView path) const {
  const doc::TextPosition at = source.At(doc::FindPlace(written, place, path).key);
  return {std::string(file), at.line, at.column};
}

namespace {

bool IsBlankCharacter(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

// Where a character of a value is written. `at` is the start of the value in `text`. Blanks may be
// written in many ways; everything else stands there in the order of the value, and only escapes
// come between.
std::size_t OffsetInScalar(std::string_view text, std::size_t at, std::string_view value,
                           std::size_t offset) {
  const std::size_t start = at;
  if (at >= text.size() || offset >= value.size()) return start;
  const bool escapes = text[at] == '"';
  if (text[at] == '|' || text[at] == '>') {
    at = text.find('\n', at);
  } else if (escapes || text[at] == '\'') {
    ++at;
  }
  for (std::size_t i = 0; i <= offset; ++i) {
    if (IsBlankCharacter(value[i])) continue;
    while (at < text.size() && text[at] != value[i]) {
      at += escapes && text[at] == '\\' && at + 1 < text.size() && text[at + 1] != value[i] ? 2 : 1;
    }
    if (at >= text.size()) return start;
    if (i != offset) ++at;
  }
  return at;
}

}  // namespace

base::SourceSpan Document::LocateCharacter(doc::PathView path, std::size_t offset) const {
  const doc::Value* value = doc::Lookup(root, path);
  const doc::PathPlace found = doc::FindPlace(written, place, path);
  if (value == nullptr || !value->is_string() || found.matched != path.size()) return Locate(path);
  const doc::TextPosition at =
      source.At(OffsetInScalar(source.text(), found.value, value->as_string(), offset));
  return {std::string(file), at.line, at.column};
}

std::vector<base::SourceSpan> Document::LocateAll(std::span<const doc::Path> paths) const {
  std::vector<base::SourceSpan> out;
  out.reserve(paths.size());
  for (const doc::Path& path : paths) out.push_back(Locate(path));
  return out;
}

base::SourceSpan Document::LocateField(std::string_view path) const {
  const base::Result<doc::Path> steps = doc::ParsePath(path);
  return Locate(steps.ok() ? doc::PathView(*steps) : doc::PathView());
}

bool IsEncrypted(const doc::Value& object) {
  const doc::Value* sops = object.is_map() ? object.Find("sops") : nullptr;
  return sops != nullptr && sops->is_map() && sops->Find("mac") != nullptr;
}

bool ScanHead(std::string_view text, std::string_view* api_version, std::string_view* kind) {
  int kinds = 0;
  int versions = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find('\n', at), text.size());
    const std::string_view line = text.substr(at, end - at);
    at = end + 1;
    if (line.empty()) continue;
    switch (line.front()) {
      case 'k':
        if (line.starts_with("kind")) {
          ++kinds;
          if (!PlainField(line, "kind", kind)) return false;
        }
        break;
      case 'a':
        if (line.starts_with("apiVersion")) {
          ++versions;
          if (!PlainField(line, "apiVersion", api_version)) return false;
        }
        break;
      // Other ways to write or to repeat those keys.
      case '"':
      case '\'':
      case '{':
      case '[':
      case '<':
      case '?':
      case '!':
      case '&':
      case '*':
      case '%':
      case '.':
        return false;
      default:
        break;
    }
  }
  return kinds == 1 && versions == 1 && !kind->ends_with("List");
}

namespace {

// A kind of the group; null when nothing is known about it.
const schema::Kind* AnyKindOf(const schema::TypeTable& types, std::string_view group) {
  for (const schema::Kind* kind : types.All()) {
    if (kind->group == group) return kind;
  }
  return nullptr;
}

// The custom kind of this name, if `group` is its group with parts of the CRD's name added, as in
// `example.com.example.com` or `queues.example.com`.
const schema::Kind* KindOfGarbledGroup(const schema::TypeTable& types, std::string_view group,
                                       std::string_view name) {
  for (const schema::Kind* kind : types.KindsNamed(name)) {
    if (!kind->custom || group.find(kind->group) == std::string_view::npos) continue;
    const std::string labels =
        std::string(".").append(kind->plural).append(".").append(kind->group) + ".";
    bool is_garbled = true;
    for (std::size_t at = 0, end = 0; at < group.size(); at = end + 1) {
      end = std::min(group.find('.', at), group.size());
      const std::string label = std::string(".").append(group.substr(at, end - at)) + ".";
      is_garbled = is_garbled && labels.find(label) != std::string::npos;
    }
    if (is_garbled) return kind;
  }
  return nullptr;
}

}  // namespace

std::optional<Diagnostic> CheckType(const Document& document, const schema::TypeTable& types) {
  const std::string_view api_version = document.api_version;
  const std::string_view kind = document.kind;
  if (document.role == DocumentRole::kToolConfig || types.FindKind(api_version, kind) != nullptr) {
    return std::nullopt;
  }
  const schema::GroupVersion gv = schema::ParseApiVersion(api_version);
  const bool is_lower = kind.front() >= 'a' && kind.front() <= 'z';
  const std::string near_version = types.ClosestApiVersion(api_version, kind);
  // In groups that Kubernetes has itself an unknown kind is a mistake unless it looks like an
  // add-on's.
  const schema::Kind* relative = AnyKindOf(types, gv.group);
  const bool group_is_known = relative != nullptr;
  // Foreign groups may well have a Service or a Job of their own. Without a dot a group is no
  // foreign one, and *.k8s.io is close enough for a warning.
  const bool group_is_foreign = !group_is_known && gv.group.find('.') != std::string_view::npos;
  const bool judges_version =
      !near_version.empty() && (!group_is_foreign || gv.group.ends_with(".k8s.io"));
  const schema::Kind* meant =
      group_is_foreign ? KindOfGarbledGroup(types, gv.group, kind) : nullptr;
  if (group_is_foreign && !judges_version && !is_lower && meant == nullptr) return std::nullopt;

  Diagnostic diagnostic;
  base::Error& error = diagnostic.error;
  error.code = base::ErrorCode::kNotFound;
  error.message =
      "no matches for kind " + go::GoQuote(kind) + " in version " + go::GoQuote(api_version);
  error.path = "kind";
  const doc::PathStep kind_step[] = {doc::PathStep("kind")};
  const doc::PathStep version_step[] = {doc::PathStep("apiVersion")};
  error.span = document.Locate(kind_step);
  // Policies are also about versions that are gone, to tell people that they are.
  const bool is_gone = !is_lower && schema::IsPreRelease(gv.version) &&
                       (!types.HasGroupVersion(gv.group, gv.version) ||
                        types.PreferredKind(gv.group, kind) != nullptr);
  if (meant == nullptr && (group_is_foreign || is_gone)) diagnostic.severity = Severity::kWarning;
  if (judges_version || meant != nullptr) {
    error.hint = "did you mean apiVersion " +
                 (meant == nullptr ? near_version
                                   : std::string(meant->group).append("/").append(meant->version)) +
                 "?";
    error.path = "apiVersion";
    error.span = document.Locate(version_step);
    return diagnostic;
  }
  const std::string_view near = types.ClosestKind(kind, api_version);
  // Of a custom group only some definitions may be there, and its kinds are often named alike.
  const bool is_other =
      relative != nullptr && relative->custom && base::EditDistance(kind, near, 2) > 2;
  if (!near.empty() && !is_other) {
    error.hint = "did you mean " + std::string(near) + "?";
  } else if (is_lower) {
    error.hint = "kinds begin with a capital letter";
  } else {
    diagnostic.severity = Severity::kWarning;  // like nothing known: no slip of the pen
  }
  return diagnostic;
}

}  // namespace portcullis::input
