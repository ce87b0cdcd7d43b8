#include "project/discovery/other_tools.h"

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "base/text.h"
#include "input/files.h"
#include "input/template_names.h"
#include "project/discovery/computed_names.h"
#include "project/files/file_kind.h"
#include "project/graph/kustomization.h"

namespace portcullis::project {
namespace {

// Describes how to recognise the files of one deployment tool. Each field but `name` lists
// alternatives, separated by spaces.
struct OtherTool {
  std::string_view name;
  // Patterns for the file name, or for the whole path if they contain a slash.
  std::string_view files;
  // Key paths from the root, without list indexes. The file must have one of them, unless this is
  // empty.
  std::string_view keys;
  std::string_view charts;  // the keys, blocks or functions that name a chart
};

constexpr std::string_view kAnyYaml = "*.yaml *.yml *.yaml.gotmpl";
constexpr OtherTool kOtherTools[] = {
    {kUpdatecli, "updatecli*.y*ml */updatecli.d/*", "", ""},
    {kHelmfile, "helmfile*.y*ml* */helmfile.d/*", "", "chart"},
    {kHelmfile, kAnyYaml,
     "releases/chart releases/inherit releases/namespace helmfiles helmDefaults", "chart"},
    {kFleet, "fleet.y*ml", "helm kustomize yaml targetCustomizations", ""},
    {"Skaffold", kAnyYaml,
     "deploy/helm manifests/helm profiles/deploy/helm profiles/manifests/helm",
     "chartPath remoteChart"},
    {"DevSpace", "devspace*.y*ml", "", "chart"},
    {"Garden", "garden.y*ml *.garden.y*ml", "", "chart"},
    {"Ansible", kAnyYaml, "kubernetes.core.helm tasks/kubernetes.core.helm", "chart_ref"},
    {"Terraform", "*.tf *.tofu", "", "helm_release"},
    {"Tilt", "Tiltfile", "", "helm helm_remote helm_resource"},
    {kShell,
     "*.sh *.bash Makefile *.mk justfile Taskfile.y*ml .gitlab-ci.yml */.github/workflows/*", "",
     ""}};

// The keys with which the tools above pass values to a chart.
constexpr std::string_view kKeysOfValues =
    "values valuesFiles valueFiles values_files set set_list set_sensitive setValues "
    "setValueTemplates setFiles overrides patches flags";

constexpr std::string_view kKeysOfValuesFiles = "values valuesFiles valueFiles values_files";

// Splits `words` at `separator`, and returns true if `fits` accepts any part.
template <typename Fits>
bool AnyWord(std::string_view words, const Fits& fits, char separator = ' ') {
  for (std::size_t at = 0; at < words.size();) {
    const std::size_t end = std::min(words.find(separator, at), words.size());
    if (fits(words.substr(at, end - at))) return true;
    at = end + 1;
  }
  return false;
}

bool IsOneOf(std::string_view word, std::string_view words) {
  return AnyWord(words, [word](std::string_view one) { return one == word; });
}

bool HasNameOf(const OtherTool& tool, std::string_view file) {
  return AnyWord(tool.files, [file](std::string_view pattern) {
    return base::WildcardMatch(pattern,
                               pattern.find('/') == pattern.npos ? FileNameOf(file) : file);
  });
}

// Returns true if `value` has the key path `keys`, such as `deploy/helm`. In a list, any item may
// have it.
bool HasKeys(const doc::Value& value, std::string_view keys) {
  if (value.is_list())
    return std::ranges::any_of(value.as_list(),
                               [keys](const doc::Value& item) { return HasKeys(item, keys); });
  const std::size_t slash = keys.find('/');
  const doc::Value* member = value.Find(keys.substr(0, slash));
  return member != nullptr && (slash == keys.npos || HasKeys(*member, keys.substr(slash + 1)));
}

// A token of HCL, Starlark, Jsonnet, CUE or a template: a word, a string without its quotes, or a
// punctuation mark.
struct SourceToken {
  std::string_view text;
  bool is_string = false;

  bool IsSign(std::string_view signs) const { return !is_string && signs.find(text) != signs.npos; }
};

std::vector<SourceToken> SourceTokensOf(std::string_view text) {
  const auto is_word = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '/';
  };
  std::vector<SourceToken> tokens;
  while (!text.empty()) {
    std::size_t size = 1;
    if (text[0] == '#' || (text[0] == '/' && text.starts_with("//"))) {
      size = text.find('\n');
    } else if (text.starts_with('"') || text.starts_with('\'')) {
      while (size < text.size() && text[size] != text[0] && text[size] != '\n')
        size += text[size] == '\\' ? 2U : 1U;
      tokens.push_back({text.substr(1, size++ - 1), true});
    } else if (static_cast<unsigned char>(text[0]) > ' ') {
      size = std::max<std::size_t>(
          1, static_cast<std::size_t>(std::ranges::find_if_not(text, is_word) - text.begin()));
      tokens.push_back({text.substr(0, size)});
    }
    text.remove_prefix(std::min(size, text.size()));
  }
  return tokens;
}

// Collects, for each chart that a tool's file installs, the strings that may name the chart.
struct NamedCharts {
  void Add(const doc::Value& value, bool names_chart) {
    if (names_chart && value.is_string()) charts.back().push_back(value.as_string());
    if (value.is_list()) {
      for (const doc::Value& item : value.as_list()) Add(item, names_chart);
    }
    if (!value.is_map()) return;
    for (const auto& [key, member] : value.as_map()) {
      gives_values |= IsOneOf(key.as_string(), kKeysOfValues);
      const bool begins = !names_chart && IsOneOf(key.as_string(), tool.charts);
      if (begins) charts.emplace_back();
      Add(member, names_chart || begins);
    }
  }

  // Adds the charts that are named in the forms `NAME: TEXT`, `NAME(...)` and `"NAME" "label"
  // {...}`.
  void Add(const std::vector<SourceToken>& tokens) {
    int depth = 0;  // The bracket depth within a call or block that names a chart.
    for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
      const SourceToken& token = tokens[i];
      gives_values |= IsOneOf(token.text, kKeysOfValues) && tokens[i + 1].IsSign(":={");
      if (depth != 0) {
        depth += static_cast<int>(token.IsSign("({")) - static_cast<int>(token.IsSign(")}"));
        if (token.is_string) charts.back().push_back(token.text);
      } else if (i + 2 < tokens.size() && IsOneOf(token.text, tool.charts)) {
        if (tokens[i + 1].IsSign(":")) charts.push_back({tokens[i + 2].text});
        if (tokens[i + 1].is_string) ++i;
        if (!tokens[i + 1].IsSign("({")) continue;
        charts.emplace_back();
        depth = 1;
        ++i;
      }
    }
  }

  const OtherTool& tool;
  std::vector<std::vector<std::string_view>> charts = {};
  bool gives_values = false;
};

// Returns the absolute path that `name` refers to in `file`, or an empty string. A tool may be run
// from its file's directory or from one above it, so each is tried. If `mark` is not empty, the
// path must be a directory that contains a file of that name.
std::string PathNamedIn(const std::string& file, std::string_view name, std::string_view mark) {
  name.remove_prefix(name.rfind('}') + 1);  // A variable may precede the path.
  if (name.starts_with('/')) name.remove_prefix(1);
  for (std::filesystem::path at = file;
       !name.empty() && at.has_relative_path() && !Exists(at / ".git");) {
    at = at.parent_path();
    if (Exists(mark.empty() ? at / name : at / name / mark))
      return AbsolutePath(JoinPath(at, name));
  }
  return {};
}

// Returns all charts that a script names, if it has a Helm command that installs with values. Shell
// variables hide which chart that command is for.
std::set<std::string> ChartsOfScript(const std::string& file, std::string text) {
  std::erase_if(text, [](char c) { return c == '"' || c == '\''; });
  if (!Mentions(text, "helm") && !Mentions(text, "HELM")) return {};
  std::vector<std::string_view> words = {""};
  for (const SourceToken& token : SourceTokensOf(text)) words.push_back(token.text);
  words.insert(words.end(), {";", ""});
  const auto among = [](std::string_view some) {
    return [some](std::string_view word) { return IsOneOf(word, some); };
  };
  bool gives_values = false;
  for (auto at = words.begin(); at != words.end(); ++at) {
    if (!IsOneOf(FileNameOf(*at), "helm HELM")) continue;
    const auto end = std::find_if(at + 1, words.end(), among("helm HELM | ; &"));
    const auto command = std::find_if(at, end, among("install upgrade template lint package"));
    gives_values |= (IsOneOf(*command, "install upgrade") || end[1] == "kubectl") &&
                    std::any_of(at, end, [](auto flag) {
                      return flag.starts_with("--set") || flag == "--values" || flag == "-f";
                    });
  }
  std::set<std::string> charts;
  // Each word is tried once, because a try takes several system calls.
  std::set<std::pair<std::string_view, bool>> tried;
  for (std::size_t i = 1; gives_values && i + 1 < words.size(); ++i) {
    const auto word =
        words[i].substr(words[i - 1] == "$" ? std::min(words[i].find('/'), words[i].size()) : 0);
    const bool is_open = word.ends_with('/') && IsOneOf(words[i + 1], "$ *");
    if (!tried.emplace(word, is_open).second) continue;
    const std::string found = PathNamedIn(file, word, is_open ? "" : "Chart.yaml");
    if (!found.empty()) charts.insert(is_open ? JoinPath(found, "*") : found);
  }
  return charts;
}

bool IsFileOf(const OtherTool& tool, const std::string& file, std::string_view text) {
  const auto is_absent = [text](std::string_view key) { return !Mentions(text, key); };
  const auto has = [&](std::string_view keys) {
    if (AnyWord(keys, is_absent, '/')) return false;
    base::Arena arena;
    const auto documents = ReadValues(input::TextInput(file, text), arena);
    if (HasTemplateActions(text))
      return std::ranges::count(OuterKeys(text), keys.substr(0, keys.find('/'))) != 0;
    return std::ranges::any_of(
        documents, [keys](const input::Document& one) { return HasKeys(one.root, keys); });
  };
  return HasNameOf(tool, file) && (tool.keys.empty() || AnyWord(tool.keys, has));
}

bool HasNameOfValues(std::string_view name) {
  return input::HasManifestExtension(name) || input::HasTemplateName(name);
}

std::set<std::string> FilesNamedIn(const std::string& file, std::string_view text) {
  std::set<std::string> files;
  for (const SourceToken& token : SourceTokensOf(text)) {
    std::string path = HasNameOfValues(token.text) ? PathNamedIn(file, token.text, "") : "";
    if (IsFile(path)) files.insert(std::move(path));
  }
  return files;
}

// Adds to `patterns` the items of every list of values files in `value`.
void AddListedNames(const doc::Value& value, bool is_listed, std::set<std::string>& patterns) {
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) {
      if (is_listed && item.is_string()) patterns.insert(PatternOfName(item.as_string()));
      AddListedNames(item, false, patterns);
    }
  } else if (value.is_map()) {
    for (const auto& [key, member] : value.as_map())
      AddListedNames(member, IsOneOf(key.as_string(), kKeysOfValuesFiles), patterns);
  }
}

// Adds to `patterns` the words with a YAML, JSON or template extension, and the files that
// Terraform's `values` or a template's `readFile` reads.
void AddNamesInTokens(const std::vector<SourceToken>& tokens, std::set<std::string>& patterns) {
  int depth = 0;  // The bracket depth after `values =`.
  bool follows_values = false;
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    const SourceToken& token = tokens[i];
    const SourceToken& before = tokens[i - 1];
    const bool is_read = (depth != 0 && before.IsSign("(") &&
                          IsOneOf(tokens[i - 2].text, "file templatefile format")) ||
                         (before.text == "readFile" && !token.IsSign("("));
    if ((is_read && token.text != "format") || HasNameOfValues(token.text)) {
      const bool is_literal = token.is_string || !is_read;
      patterns.insert((before.IsSign("+") || !is_literal ? "*" : "") +
                      (is_literal ? PatternOfName(token.text) : ""));
    }
    follows_values |= token.IsSign("=") && IsOneOf(before.text, kKeysOfValuesFiles);
    if (!follows_values) continue;
    depth += static_cast<int>(token.IsSign("([")) - static_cast<int>(token.IsSign(")]"));
    follows_values = depth > 0 || !token.IsSign(")]}");
    depth = std::max(depth, 0);
  }
}

// Returns the names of the values files in a text. A templated name is returned as a pattern.
std::set<std::string> NamesOfValuesIn(const std::string& file, std::string_view text) {
  std::set<std::string> patterns;
  const std::string plain = WithPlaceholders(text);
  AddNamesInTokens(SourceTokensOf(plain), patterns);
  if (HasNameOfValues(file)) {
    // An action may hold a name, as in `{{ readFile (printf "%s.yaml" .Release.Name) }}`.
    for (std::size_t at = text.find("{{"); at != text.npos;) {
      const std::size_t end = text.find("}}", at);
      AddNamesInTokens(SourceTokensOf(text.substr(at, end - at)), patterns);
      at = text.find("{{", end);
    }
    base::Arena arena;
    for (const input::Document& document : ReadWithPlaceholders(text, arena))
      AddListedNames(document.root, false, patterns);
  }
  return patterns;
}

// Returns the values files that match `pattern` in the tool's `file`. The search starts in the
// file's directory and moves up, because the tool may be run from there. The pattern `*` may match
// anywhere in the repository.
std::set<std::string> FilesMeantBy(Graph& graph, const std::string& file,
                                   const std::string& pattern) {
  std::filesystem::path at = std::filesystem::path(file).parent_path();
  std::string root = RepositoryOf(at);
  if (root.empty())
    root = file.starts_with(AbsolutePath(".") + "/") ? AbsolutePath(".") : at.string();
  if (pattern == "*") at = root;
  for (;; at = at.parent_path()) {
    std::set<std::string> files = ValuesFilesMatching(graph, root, at, pattern);
    files.erase(file);
    if (!files.empty() || at == root || !at.has_relative_path()) return files;
  }
}

// Returns the names that the file lists as values files. A template may not parse as YAML even with
// placeholders, so every list item in a template is returned.
std::set<std::string> ListedNamesIn(const std::string& file, std::string_view text) {
  std::set<std::string> names;
  base::Arena arena;
  if (!HasTemplateActions(text)) {
    for (const input::Document& document : ReadValues(input::TextInput(file, text), arena))
      AddListedNames(document.root, false, names);
    return names;
  }
  const std::vector<SourceToken> tokens = SourceTokensOf(text);
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    if (tokens[i - 1].IsSign("-") || tokens[i - 1].text == "readFile")
      names.emplace(tokens[i].text);
  }
  return names;
}

// Adds the values files that the tool's file names, whatever their extension. A file that it
// includes, such as a base of a Helmfile, may list further ones.
void AddListedFiles(const std::string& tool_file, std::set<std::string>& files) {
  std::vector<std::string> pending(files.begin(), files.end());
  pending.push_back(tool_file);
  while (!pending.empty()) {
    const std::string file = pending.back();
    pending.pop_back();
    const std::string text = FileText(file);
    std::set<std::string> names = ListedNamesIn(file, text);
    if (file == tool_file) names.merge(NamesOfValuesIn(file, text));
    for (const std::string& name : names) {
      for (const std::string* from : {&file, &tool_file}) {
        const std::string path = PathNamedIn(*from, name, "");
        if (IsFile(path) && path != tool_file && files.insert(path).second) pending.push_back(path);
      }
    }
  }
}

}  // namespace

ToolFile ReadToolFile(const std::string& file, std::string_view text) {
  constexpr std::size_t kLargest = 256 << 10;
  ToolFile out{file};
  if (text.size() > kLargest ||
      (FileNameOf(file).starts_with("values") && input::HasManifestExtension(file)))
    return out;
  const auto* tool = std::ranges::find_if(
      kOtherTools, [&](const OtherTool& one) { return IsFileOf(one, file, text); });
  if (tool == std::end(kOtherTools) || HoldsNothing(text)) return out;
  // A Kubernetes manifest may happen to have the name of a tool's file.
  if (tool->keys.empty() && input::HasManifestExtension(file) && tool->name != "Garden" &&
      KindOfFile(file, text).role != FileKind::Role::kOther)
    return out;
  out.tool = tool->name;
  if (tool->name == kShell) return {file, kShell, ChartsOfScript(file, std::string(text))};
  NamedCharts named{*tool};
  base::Arena arena;
  if (input::HasManifestExtension(file) && !HasTemplateActions(text)) {
    for (const input::Document& one : ReadValues(input::TextInput(file, text), arena))
      named.Add(one.root, false);
  } else {
    named.Add(SourceTokensOf(text));
  }
  for (const std::vector<std::string_view>& names : named.charts) {
    std::string chart;
    for (std::size_t i = 0; i < names.size() && chart.empty(); ++i)
      chart = PathNamedIn(file, names[i], "Chart.yaml");
    out.has_remote_chart |= chart.empty();
    if (!chart.empty() && named.gives_values) out.configured.insert(std::move(chart));
  }
  return out;
}

std::vector<ToolFile> ChartInstallersIn(const std::string& path, bool with_yaml,
                                        SearchFilter& filter) {
  std::vector<ToolFile> found;
  const auto add = [&](const std::string& file) {
    if ((!with_yaml && (input::HasManifestExtension(file) || input::HasTemplateName(file))) ||
        std::ranges::none_of(kOtherTools,
                             [&](const OtherTool& tool) { return HasNameOf(tool, file); }))
      return;
    ToolFile read = ReadToolFile(file, FileText(file));
    if (read.has_remote_chart || !read.configured.empty()) found.push_back(std::move(read));
  };
  add(path);
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator
           at(path, std::filesystem::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    const std::string& entry = at->path().native();
    std::error_code ignored;
    const bool is_directory = at->is_directory(ignored);
    const std::string_view name = FileNameOf(entry);
    if ((name.starts_with('.') && !(with_yaml && IsOneOf(name, ".github .gitlab-ci.yml"))) ||
        filter.LeavesOut(entry, is_directory)) {
      at.disable_recursion_pending();
    } else if (!is_directory) {
      add(entry);
    }
  }
  std::ranges::sort(found, {}, &ToolFile::file);
  return found;
}

NamedValues ValuesNamedIn(Graph& graph, const std::string& file, std::string_view text) {
  NamedValues named{FilesNamedIn(AbsolutePath(file), text)};
  named.all = named.literal;
  const auto add_computed = [&](const std::string& path, std::string_view source) {
    for (const std::string& pattern : NamesOfValuesIn(path, source)) {
      if (IsComputed(pattern)) named.all.merge(FilesMeantBy(graph, path, pattern));
    }
  };
  add_computed(AbsolutePath(file), text);
  const std::set<std::string> direct = named.all;
  for (const std::string& path : direct) {
    if (!path.ends_with(".gotmpl")) continue;
    const std::string source = FileText(path);
    named.all.merge(FilesNamedIn(path, source));
    add_computed(path, source);
  }
  named.by_extension = named.all;
  AddListedFiles(AbsolutePath(file), named.all);
  return named;
}

void NamedValues::AddTo(UncheckedReason& reason) const {
  reason.possible = TextsWithNames(all);
  reason.old.possible = TextsWithNames(by_extension);
}

bool MayGiveManifests(std::string_view text) {
  if (!Mentions(text, "apiVersion") && !Mentions(text, "k.libsonnet")) return false;
  const std::vector<SourceToken> tokens = SourceTokensOf(text);
  std::set<std::string_view> fields;
  for (std::size_t i = 0; i + 1 < tokens.size(); ++i) {
    if (tokens[i + 1].IsSign(":")) fields.insert(tokens[i].text);
    if (tokens[i].text == "import" && FileNameOf(tokens[i + 1].text) == "k.libsonnet") return true;
  }
  return fields.contains("apiVersion") && fields.contains("kind");
}

}  // namespace portcullis::project
