#include "project/gitops/argo_source.h"

#include <fnmatch.h>
#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/strings.h"
#include "doc/edit.h"
#include "input/files.h"
#include "project/gitops/gitops_index.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/releases.h"

namespace portcullis::project {
namespace {

using doc::Value;

// Returns true if any option is set. Argo CD ignores options that hold only zero values.
bool HasOptions(const Value& options) {
  if (!options.is_map()) return !IsEmptyField(options);
  return std::ranges::any_of(options.as_map(), HasOptions, &doc::MapEntry::value);
}

// Returns true if an `include` or `exclude` pattern matches the path. `*` also matches slashes, and
// `{a,b}` matches a or b. `budget` limits the number of alternatives that are tried.
bool MatchesArgoPattern(const std::string& pattern, const std::string& path, int& budget) {
  const std::size_t close = pattern.find('}');
  const std::size_t open = close == std::string::npos ? close : pattern.rfind('{', close);
  if (open == std::string::npos) return ::fnmatch(pattern.c_str(), path.c_str(), 0) == 0;
  for (std::size_t at = open; at < close && --budget > 0;) {
    const std::size_t end = pattern.find_first_of(",}", at + 1);
    const std::string one =
        pattern.substr(0, open) + pattern.substr(at + 1, end - at - 1) + pattern.substr(close + 1);
    if (MatchesArgoPattern(one, path, budget)) return true;
    at = end;
  }
  return false;
}

bool IsSelectedByArgo(const Value& options, const std::string& path) {
  int budget = 10'000;
  const std::string exclude(options.StringAt("exclude"));
  const std::string include(options.StringAt("include"));
  if (!exclude.empty() && MatchesArgoPattern(exclude, path, budget)) return false;
  return include.empty() || MatchesArgoPattern(include, path, budget) || budget <= 0;
}

// Substitutes Argo CD's build variables, such as `$ARGOCD_APP_NAME`, in the fields of one source.
class ArgoVariables {
 public:
  ArgoVariables(const Value& application, const Value& source, base::Arena& arena)
      : values_{{"$", "$"},
                {"ARGOCD_APP_NAME", FieldAt(application, {"metadata"}).StringAt("name")},
                {"ARGOCD_APP_NAMESPACE",
                 FieldAt(application, {"spec", "destination"}).StringAt("namespace")},
                {"ARGOCD_APP_PROJECT_NAME", FieldAt(application, {"spec"}).StringAt("project")},
                {"ARGOCD_APP_SOURCE_REPO_URL", source.StringAt("repoURL")},
                {"ARGOCD_APP_SOURCE_PATH", source.StringAt("path")},
                {"ARGOCD_APP_SOURCE_TARGET_REVISION", source.StringAt("targetRevision")}},
        arena_(arena) {}

  // Applies `change` to each item of the list or map at `tool.field`.
  template <typename Change>
  Value Edit(const Value& source, const char* tool, const char* field, const Change& change) {
    Value edited = FieldAt(source, {tool, field});
    if (edited.is_list()) {
      doc::ListBuilder items;
      for (const Value& item : edited.as_list()) items.Add(change(item));
      edited = items.Build(arena_);
    } else if (edited.is_map()) {
      doc::MapBuilder entries;
      for (const auto& [key, value] : edited.as_map()) entries.Set(key, change(value));
      edited = entries.Build(arena_);
    }
    if (edited.is_null()) return source;
    return doc::SetAt(arena_, source, doc::Path{tool, field}, edited).value_or(source);
  }

  // Substitutes the variables in a string as Go's os.Expand does: an unknown variable becomes
  // empty.
  Value Expand(const Value& value) {
    if (!value.is_string()) return value;
    std::string out;
    for (std::string_view rest = value.as_string(); !rest.empty();) {
      const char first = rest.front();
      rest.remove_prefix(1);
      const auto [name, length] = first == '$' ? NameAt(rest) : Name();
      if (length == 0) {
        out += first;
      } else if (const auto known = values_.find(name); known != values_.end()) {
        out += known->second;
      }
      uses_revision_ = uses_revision_ || name.starts_with("ARGOCD_APP_REVISION");
      rest.remove_prefix(length);
    }
    return doc::MakeString(arena_, out);
  }

  bool uses_revision() const { return uses_revision_; }

 private:
  // A variable's name, and its length in the text including any braces.
  using Name = std::pair<std::string_view, std::size_t>;

  static Name NameAt(std::string_view text) {
    if (text.starts_with('{')) {
      const std::size_t close = text.find('}');
      return close == std::string_view::npos ? Name({}, 1)
                                             : Name(text.substr(1, close - 1), close + 1);
    }
    if (text.find_first_of("*#$@!?-0123456789") == 0) return {text.substr(0, 1), 1};
    std::size_t end = 0;
    while (end < text.size() && (base::IsAlnum(text[end]) || text[end] == '_')) ++end;
    return {text.substr(0, end), end};
  }

  std::map<std::string_view, std::string_view> values_;
  base::Arena& arena_;
  bool uses_revision_ = false;
};

}  // namespace

ArgoTool ArgoToolOf(const Value& source, const std::string& directory) {
  std::optional<ArgoTool> named;
  for (const auto& [field, tool] :
       {std::pair{"kustomize", ArgoTool::kKustomize}, std::pair{"helm", ArgoTool::kHelm},
        std::pair{"directory", ArgoTool::kDirectory}}) {
    if (HasOptions(FieldAt(source, {field}))) named = named ? ArgoTool::kSeveral : tool;
  }
  if (named) return *named;
  if (HasKustomization(directory)) return ArgoTool::kKustomize;
  return IsChart(directory) ? ArgoTool::kHelm : ArgoTool::kDirectory;
}

std::vector<std::string> ArgoFilesIn(const Value& source, const std::string& directory) {
  const Value options = FieldAt(source, {"directory"});
  const bool recurses = !IsEmptyField(FieldAt(options, {"recurse"}));
  std::vector<std::string> files;
  for (const std::string& path :
       recurses ? VisibleFilesBelow(directory) : VisibleEntriesOf(directory)) {
    if ((input::HasManifestExtension(path) || path.ends_with(".jsonnet")) && IsFile(path) &&
        IsSelectedByArgo(options, path.substr(directory.size() + 1)) &&
        FileText(path).find("+argocd:skip-file-rendering") == std::string::npos)
      files.push_back(path);
  }
  return files;
}

std::optional<Value> WithArgoVariables(const Value& application, const Value& source,
                                       base::Arena& arena) {
  ArgoVariables variables(application, source, arena);
  const auto expand = [&](const Value& value) { return variables.Expand(value); };
  Value out = variables.Edit(source, "helm", "parameters", [&](const Value& parameter) {
    if (!parameter.is_map()) return parameter;
    return doc::WithEntry(arena, parameter, "value", expand(FieldAt(parameter, {"value"})));
  });
  const auto sources = doc::Items(FieldAt(application, {"spec"}), "sources");
  out = variables.Edit(out, "helm", "valueFiles", [&](const Value& file) {
    // A prefix such as `$values/` names another source, so its dollar sign is escaped to keep it
    // from being substituted.
    const auto is_named = [&](const Value& other) {
      return file.as_string().starts_with("$" + std::string(other.StringAt("ref")) + "/");
    };
    if (!file.is_string() || std::ranges::none_of(sources, is_named)) return expand(file);
    return expand(doc::MakeString(arena, "$" + std::string(file.as_string())));
  });
  out = variables.Edit(out, "kustomize", "images", expand);
  out = variables.Edit(out, "kustomize", "commonLabels", expand);
  if (!IsEmptyField(FieldAt(source, {"kustomize", "commonAnnotationsEnvsubst"})))
    out = variables.Edit(out, "kustomize", "commonAnnotations", expand);
  if (variables.uses_revision()) return std::nullopt;
  return out;
}

}  // namespace portcullis::project
