#include "project/discovery/computed_names.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>

#include "base/strings.h"
#include "base/text.h"
#include "input/files.h"
#include "input/template_names.h"
#include "json/json.h"
#include "project/files/file_kind.h"
#include "project/files/search.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {
namespace {

constexpr std::string_view kPlaceholder = "__computed__";

// Returns the length of the `{{ }}` action, variable or wildcard at the start of the text, or 0 if
// there is none.
std::size_t ComputedLength(std::string_view text) {
  const auto through = [text](std::string_view end) {
    const std::size_t at = text.find(end);
    return at == text.npos ? text.size() : at + end.size();
  };
  if (text.starts_with("{{")) return through("}}");
  if (text.starts_with("${")) return through("}");
  if (text.starts_with("$ARGOCD_"))
    return std::min(text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_", 1), text.size());
  if (text.starts_with("**/")) return 3;
  if (text.starts_with("%s") || text.starts_with("%v")) return 2;
  return text.starts_with('*') ? 1 : 0;
}

// Returns the text that replaces a template action, variable or wildcard.
std::string_view StandInFor(std::string_view action) {
  if (action == "${path.module}" || action == "${path.root}") return ".";
  // `toYaml` and `toJson` insert values rather than a file name, so they get no placeholder.
  return Mentions(action, "toYaml") || Mentions(action, "toJson") ? "" : kPlaceholder;
}

std::string ReplaceComputed(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const bool is_alias =
        out.ends_with(' ') && text.size() > 1 && text[0] == '*' && base::IsLetter(text[1]);
    const std::size_t length = is_alias ? 0 : ComputedLength(text);
    out += length == 0 ? text.substr(0, 1) : StandInFor(text.substr(0, length));
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return out;
}

std::string WithStars(std::string_view text) { return base::ReplaceAll(text, kPlaceholder, "*"); }

// Returns true if the file may hold Helm values, rather than manifests or Kustomize, chart or
// Portcullis configuration.
bool HoldsValues(Graph& graph, const std::string& file) {
  if (IsKustomizationName(file) || FileNameOf(file) == "Chart.yaml" ||
      !graph.DescriptionOf(file).empty())
    return false;
  const std::string text = FileText(file);
  const FileKind kind = KindOfFile(file, text);
  return kind.role == FileKind::Role::kOther && kind.description != kOwnFile &&
         !OuterKeys(text).empty() && !IsBaselineText(text);
}

}  // namespace

std::string WithPlaceholders(std::string_view text) {
  const std::string replaced = ReplaceComputed(text);
  std::string out;
  for (const std::string_view line : base::SplitNonEmpty(replaced, '\n')) {
    if (WithStars(line).find_first_not_of("* \t\r") != std::string::npos)
      out.append(line).append("\n");
  }
  return out;
}

std::vector<input::Document> ReadWithPlaceholders(std::string_view text, base::Arena& arena) {
  input::InputFile file = input::TextInput("template", arena.CopyString(WithPlaceholders(text)));
  file.may_repeat_keys = true;  // The branches of an `if` may set the same key.
  return ReadValues(file, arena);
}

std::string PatternOfName(std::string_view name) {
  std::string pattern = WithStars(ReplaceComputed(name));
  // The remaining glob wildcards, `?`, `[...]` and `{...}`, also become `*`.
  for (std::size_t at = pattern.find_first_of("?[{"); at != pattern.npos;
       at = pattern.find_first_of("?[{", at)) {
    const std::size_t end = pattern[at] == '?' ? at : pattern.find_first_of("]}", at);
    pattern.replace(at, end == pattern.npos ? end : end + 1 - at, "*");
  }
  return pattern;
}

std::set<std::string> ValuesFilesMatching(Graph& graph, const std::string& root,
                                          const std::string& directory, std::string pattern) {
  std::string start = directory;
  // A `../` after a wildcard may lead anywhere, so the search then starts at the root.
  if (const std::size_t up = pattern.rfind("../"); up != pattern.npos && up > pattern.find('*')) {
    pattern = "*" + pattern.substr(up + 3);
    start = root;
  }
  pattern = std::filesystem::path(pattern).relative_path().lexically_normal().string();
  const std::size_t fixed = pattern.rfind('/', pattern.find('*')) + 1;
  const std::string top = AbsolutePath(JoinPath(start, pattern.substr(0, fixed)));
  std::set<std::string> files;
  if (!(top + "/").starts_with(root + "/")) return files;
  RepositoryFiles ignored{SearchOptions()};
  for (const std::string& file : VisibleFilesBelow(top)) {
    const bool may_be_yaml = !pattern.ends_with('*') || input::HasManifestExtension(file) ||
                             input::HasTemplateName(file);
    if (may_be_yaml && base::WildcardMatch(pattern.substr(fixed), file.substr(top.size() + 1)) &&
        !ignored.IsOmitted(file) && HoldsValues(graph, file))
      files.insert(file);
  }
  return files;
}

std::set<std::string> ValuesFilesInChart(const std::string& chart) {
  std::set<std::string> files;
  for (const std::string& file : VisibleEntriesOf(chart)) {
    if (FileNameOf(file).find("values") != std::string_view::npos && IsFile(file))
      files.insert(file);
  }
  return files;
}

std::vector<std::string> TextsWithNames(const std::set<std::string>& files) {
  if (files.empty()) return {};
  const std::string& first = *files.begin();
  const auto same = std::ranges::mismatch(first, *files.rbegin()).in1 - first.begin();
  const std::size_t shared = first.substr(0, static_cast<std::size_t>(same)).rfind('/') + 1;
  std::vector<std::string> texts;
  for (const std::string& file : files) {
    const std::string_view name = std::string_view(file).substr(shared);
    texts.push_back(json::ToString(doc::Value::String(name)) + "\n---\n" + FileText(file));
  }
  return texts;
}

}  // namespace portcullis::project
