#include "project/config/schema_locations.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "go/text.h"
#include "schema/kubernetes_version.h"
#include "schema/schema.h"

namespace portcullis::project {
namespace {

constexpr std::pair<std::string_view, std::string_view> kCatalogs[] = {
    {"crds-catalog", "https://raw.githubusercontent.com/datreeio/CRDs-catalog/main"},
    {"flux-schema", "https://raw.githubusercontent.com/fluxcd/flux-schema/main/catalog/latest"}};

// The paths at which a schema may lie below a location. Both catalogues above use the first layout.
// The others come from kubeconform and its converter.
constexpr std::string_view kSchemaLayouts[] = {
    "{{.Group}}/{{.Kind}}_{{.Version}}.json",
    "{{.NormalizedKubernetesVersion}}-standalone-strict/{{.Kind}}{{.KindSuffix}}.json",
    "{{.NormalizedKubernetesVersion}}-standalone/{{.Kind}}{{.KindSuffix}}.json",
    "{{.Kind}}{{.KindSuffix}}.json", "{{.Kind}}_{{.Version}}.json"};

using TemplateValues = std::map<std::string_view, std::string>;

// Replaces each variable, such as `{{.Kind}}`, with its value. An unknown variable is an error.
base::Result<std::string> FillTemplate(std::string text, const TemplateValues& values) {
  for (std::size_t at = text.find("{{"); at != std::string::npos; at = text.find("{{")) {
    const std::size_t end = text.find("}}", at);
    const std::string action = text.substr(at + 2, end - at - 2);
    const auto value = values.find(go::TrimSpace(action));
    if (end == std::string::npos || value == values.end())
      return base::Error(base::ErrorCode::kUnsupported, "unknown variable {{" + action + "}}");
    text.replace(at, end + 2 - at, value->second);
  }
  return text;
}

// Returns true if a group, version or kind is safe to put into a path or URL. These names come from
// manifests, which must not be able to choose the path.
bool IsPlainName(const std::string& name) {
  return !name.empty() && !name.starts_with('.') &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string::npos;
}

}  // namespace

std::string_view ResolveCatalogName(std::string_view location) {
  for (const auto& [name, url] : kCatalogs) {
    if (location == name) return url;
  }
  return location;
}

bool IsCatalogName(std::string_view location) { return ResolveCatalogName(location) != location; }

bool IsSchemaUrl(std::string_view location) {
  return location.starts_with("https://") || location.starts_with("http://");
}

base::Result<std::vector<std::string>> SchemaPlaces(std::string_view location,
                                                    std::string_view api_version,
                                                    std::string_view kind) {
  location = ResolveCatalogName(location);
  const schema::GroupVersion parsed = schema::ParseApiVersion(api_version);
  const std::string group(parsed.group);
  const std::string prefix = group.substr(0, group.find('.'));
  const std::string version(parsed.version);
  const std::string name = go::ToLower(kind);
  std::vector<std::string> places;
  if (!IsPlainName(group) || !IsPlainName(version) || !IsPlainName(name)) return places;
  TemplateValues values = {{".Group", group},
                           {".GroupPrefix", prefix},
                           {".Kind", name},
                           {".ResourceKind", name},
                           {".Version", version},
                           {".ResourceAPIVersion", version},
                           {".KindSuffix", "-" + prefix + "-" + version},
                           {".StrictSuffix", "-strict"}};
  const std::string_view stem =
      IsSchemaUrl(location) ? location.substr(0, location.find('?')) : location;
  std::vector<std::string> templates;
  if (stem.ends_with("json") && stem.contains("{{")) {
    templates.emplace_back(location);
  } else {
    for (const std::string_view layout : kSchemaLayouts) {
      templates.push_back(std::string(stem)
                              .append(stem.ends_with('/') ? "" : "/")
                              .append(layout)
                              .append(location.substr(stem.size())));
      // For a URL, only the first layout is tried, because each would cost a request.
      if (IsSchemaUrl(location)) break;
    }
  }
  for (const std::string& text : templates) {
    for (const std::string& release :
         {"v" + schema::KubernetesName() + ".0", std::string("master")}) {
      values[".NormalizedKubernetesVersion"] = release;
      PC_ASSIGN(std::string place, FillTemplate(text, values));
      if (std::ranges::count(places, place) == 0) places.push_back(std::move(place));
    }
  }
  return places;
}

std::string CatalogInComment(std::string_view text, std::string_view api_version,
                             std::string_view kind) {
  constexpr std::string_view kComment = "yaml-language-server: $schema=";
  // The URL is shown as part of a shell command, so only these characters are accepted.
  constexpr std::string_view kSafe =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._:/";
  const std::size_t at = text.find(kComment);
  if (at == std::string_view::npos) return {};
  std::string_view url = text.substr(at + kComment.size());
  url = url.substr(0, url.find_first_not_of(kSafe));
  const schema::GroupVersion parsed = schema::ParseApiVersion(api_version);
  const std::string file = "/" + std::string(parsed.group) + "/" + go::ToLower(kind) + "_" +
                           std::string(parsed.version) + ".json";
  if (!IsSchemaUrl(url) || !url.ends_with(file)) return {};
  return std::string(url.substr(0, url.size() - file.size()));
}

}  // namespace portcullis::project
