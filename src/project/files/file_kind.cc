#include "project/files/file_kind.h"

#include <algorithm>
#include <span>

#include "base/strings.h"
#include "base/text.h"
#include "project/system/paths.h"
#include "yaml/line_breaks.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

constexpr std::string_view kBlanks = " \t\r";
constexpr const char* kNotAMapping = "not a mapping";
constexpr const char* kNotAnObject = "neither apiVersion nor kind";
constexpr const char* kNotRendered = "template that was not rendered";
constexpr const char* kNotText = "binary file";

bool IsKeyCharacter(char c) {
  return base::IsWordCharacter(c) || c == '-' || c == '.' || c == '$' || c == '/';
}

// The key of `key: value`, of `"key": value` and of `'key': value` at the start of `text`; empty if
// there is none.
std::string_view KeyAt(std::string_view text) {
  std::size_t end = 0;
  std::string_view key;
  if (text.starts_with('"') || text.starts_with('\'')) {
    end = text.find(text.front(), 1);
    if (end == std::string_view::npos) return {};
    key = text.substr(1, end - 1);
    ++end;
  } else {
    while (end < text.size() && IsKeyCharacter(text[end])) ++end;
    key = text.substr(0, end);
  }
  while (end < text.size() && text[end] == ' ') ++end;
  if (end == text.size() || text[end] != ':') return {};
  const bool ends_well = end + 1 == text.size() || kBlanks.find(text[end + 1]) != kBlanks.npos;
  return ends_well || text.starts_with('"') ? key : std::string_view();
}

// Keys of block-style YAML: those of the lines with the least indentation, and of the lines behind
// the dash when they are items of a list.
void AddBlockKeys(std::string_view text, std::vector<std::string>& keys) {
  constexpr std::size_t kUnknown = ~std::size_t{0};
  std::size_t margin = kUnknown;
  std::size_t item_margin = kUnknown;
  std::string_view parent;  // the last outermost key, whose list may be written without indentation
  for (const std::string_view line : base::SplitNonEmpty(text, '\n')) {
    if (line.starts_with("---")) parent = {};
    std::size_t start = line.find_first_not_of(kBlanks);
    if (start == std::string_view::npos || line[start] == '#' || line.starts_with("---") ||
        line.substr(start).starts_with("{{") || line.substr(start).starts_with("{%"))
      continue;
    if (margin == kUnknown) margin = start;
    if (start == margin && line.substr(start).starts_with("- ")) {
      start = std::min(line.find_first_not_of(kBlanks, start + 1), line.size());
      item_margin = start;
    } else if (start == margin) {
      parent = KeyAt(line.substr(start));
    } else if (start != item_margin) {
      continue;
    }
    if (start != margin && !parent.empty() && parent != "items") continue;
    if (const std::string_view key = KeyAt(line.substr(start)); !key.empty())
      keys.emplace_back(key);
  }
}

// Keys of JSON and flow-style YAML, also with comments.
void AddFlowKeys(std::string_view text, std::vector<std::string>& keys) {
  const std::size_t wanted = text.front() == '[' ? 2 : 1;
  std::size_t depth = 0;
  bool may_be_key = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '{' || c == '[') {
      ++depth;
      may_be_key = c == '{';
    } else if (c == '}' || c == ']') {
      if (depth != 0) --depth;
      may_be_key = false;
    } else if (c == ',') {
      may_be_key = true;
    } else if (c == '#' || (c == '/' && text.substr(i).starts_with("//"))) {
      i = std::min(text.find('\n', i), text.size());
    } else if (c == '/' && text.substr(i).starts_with("/*")) {
      i = std::min(text.find("*/", i + 2), text.size() - 1) + 1;
    } else if (c == '"' || c == '\'' || IsKeyCharacter(c)) {
      if (may_be_key && depth == wanted) {
        if (const std::string_view key = KeyAt(text.substr(i)); !key.empty()) {
          keys.emplace_back(key);
        }
      }
      may_be_key = false;
      if (c == '"' || c == '\'') {
        for (++i; i < text.size() && text[i] != c; ++i) {
          if (text[i] == '\\') ++i;
        }
      }
    }
  }
}

// The text from the first thing that is neither blank nor comment.
std::string_view WithoutHead(std::string_view text) {
  for (;;) {
    const std::size_t start = text.find_first_not_of(" \t\r\n");
    if (start == std::string_view::npos) return {};
    text.remove_prefix(start);
    if (text.starts_with('#') || text.starts_with("//") || text.starts_with("---")) {
      yaml::TakeLine(text);
    } else if (text.starts_with("/*")) {
      text.remove_prefix(std::min(text.find("*/"), text.size() - 2) + 2);
    } else {
      return text;
    }
  }
}

// Whether there are members of a Kubernetes object, also misspelt. One alone says little: charts
// have an apiVersion, pipelines a kind, and much has a kind and a spec.
bool HasObjectMembers(std::span<const std::string> keys, bool is_broken) {
  const auto has = [keys](std::string_view member) {
    return std::ranges::any_of(
        keys, [member](const std::string& key) { return base::EditDistance(key, member, 1) <= 1; });
  };
  if (is_broken) return has("apiVersion") || has("kind");
  if (has("apiVersion")) return has("kind") || has("metadata") || has("spec");
  return has("kind") && has("metadata");
}

// Such as a search index, which has a list for any word, also for `kind`.
bool IsIndexOfWords(std::string_view text) {
  base::Arena arena;
  const doc::Value root = yaml::Parse(text, arena).value_or(doc::Value::Null());
  return root.Find("kind") != nullptr &&
         std::ranges::all_of(root.as_map(),
                             [](const doc::MapEntry& one) { return one.value.is_list(); });
}

// Prometheus expands these itself. Without quotes they are a mistake in a manifest.
bool IsAlertTemplate(std::string_view action) {
  action.remove_prefix(std::min(action.find_first_not_of(' '), action.size()));
  const std::string_view name = action.substr(0, action.find_first_of(" .|}"));
  return name == "$labels" || name == "$value" || name == "$externalLabels";
}

// Asks about each line, without its indentation, that is not part of a block scalar.
template <typename Fits>
bool AnyLineOfSyntax(std::string_view text, const Fits& fits) {
  constexpr std::size_t kOutside = ~std::size_t{0};
  std::size_t scalar = kOutside;  // indentation of the key whose literal text is going on
  for (const std::string_view line : base::SplitNonEmpty(text, '\n')) {
    const std::size_t start = line.find_first_not_of(kBlanks);
    if (start == line.npos || (scalar != kOutside && start > scalar)) continue;
    if (fits(line.substr(start))) return true;
    const std::size_t end = line.find_last_not_of(" \t\r+-0123456789");
    const bool opens = line[start] != '#' && end != 0 && end != line.npos &&
                       (line[end] == '|' || line[end] == '>');
    scalar = opens ? start : kOutside;
  }
  return false;
}

// Whether a key or a value would begin there.
bool StandsForValue(std::string_view line, std::size_t at) {
  const std::size_t before = line.substr(0, at).find_last_not_of(kBlanks);
  return !line.starts_with('#') &&
         (before == line.npos || line[before] == ':' || line[before] == '-');
}

struct KnownFile {
  std::string_view keys;  // of which it has one at the outermost level; empty: any
  std::string_view name;  // with which the name of the file begins; empty: any
  std::string_view description;
};

constexpr KnownFile kKnownFiles[] = {
    {"", "Chart.", "Helm chart metadata"},
    {"", "values", kHelmValues},
    {"", "kustomization.", "kustomization"},
    {"", "portcullis", kOwnFile},
    {"findings", "", kOwnFile},
    {"", "package-lock.", "package lock file"},
    {"openapi swagger", "", "OpenAPI document"},
    {"$schema", "", "JSON schema, or data that has one"},
    {"compilerOptions", "", "compiler configuration"},
    {"dependencies devDependencies", "", "package metadata"},
    {"", "compose.", "compose file"},
    {"", "docker-compose", "compose file"},
    {"jobs stages steps", "", "workflow"},
    {"repos", "", "pre-commit configuration"},
    {"", "artifacthub", "Artifact Hub metadata"},
    {"", "artifact-hub", "Artifact Hub metadata"},
    {"entries", "", "chart repository index"},
    {"op", "", "JSON patch"},
};

std::string Describe(std::string_view path, std::span<const std::string> keys) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  for (const KnownFile& file : kKnownFiles) {
    if (!name.starts_with(file.name)) continue;
    if (file.keys.empty() ||
        std::ranges::find_first_of(keys, base::SplitNonEmpty(file.keys, ' ')) != keys.end())
      return std::string(file.description);
  }
  return keys.empty() ? kNotAMapping : kNotAnObject;
}

}  // namespace

bool IsVagueDescription(std::string_view path, std::string_view description) {
  const auto is_guess = [description](const KnownFile& file) {
    return file.description == description && !file.keys.empty();
  };
  return description == kNotAMapping || description == kNotAnObject ||
         description == kNotRendered || description == kNotText ||
         (!path.ends_with(".json") && std::ranges::any_of(kKnownFiles, is_guess));
}

std::vector<std::string> OuterKeys(std::string_view text) {
  std::vector<std::string> keys;
  const std::string_view body = WithoutHead(text);
  const bool is_flow =
      (body.starts_with('{') && !body.starts_with("{{") && !body.starts_with("{%")) ||
      body.starts_with('[');
  if (is_flow) {
    AddFlowKeys(body, keys);
  } else {
    AddBlockKeys(text, keys);
  }
  return keys;
}

bool IsBaselineText(std::string_view text) {
  return std::ranges::count(OuterKeys(text), "findings") != 0;
}

bool LooksLikePolicy(std::string_view text) {
  constexpr std::string_view kEndings[] = {
      "ClusterPolicy",          "CleanupPolicy",    "AdmissionPolicy",
      "AdmissionPolicyBinding", "ValidatingPolicy", "MutatingPolicy",
      "GeneratingPolicy",       "DeletingPolicy",   "PolicyException"};
  // Block YAML names policies in references too, so only its outermost keys count.
  const bool is_nested =
      text.find("\nitems:") != std::string_view::npos ||
      (!text.starts_with("apiVersion") && text.find("\napiVersion") == std::string_view::npos &&
       HasObjectMembers(OuterKeys(text), true));
  return std::ranges::any_of(base::SplitNonEmpty(text, '\n'), [&](std::string_view line) {
    line = line.substr(0, line.find('#'));
    const auto value_of = [&](std::string_view key) {
      const std::size_t at = line.find(key);
      if (at == std::string_view::npos || (at != 0 && !is_nested)) return std::string_view();
      const std::string_view value =
          line.substr(std::min(line.find_first_not_of("\"': ", at + key.size()), line.size()));
      return value.substr(0, value.find_first_of("\"', }\r"));
    };
    const std::string_view version = value_of("apiVersion");
    const std::string_view kind = value_of("kind");
    return version.starts_with("kyverno.io/") || version.starts_with("policies.kyverno.io/") ||
           std::ranges::any_of(kEndings,
                               [kind](std::string_view ending) { return kind.ends_with(ending); });
  });
}

std::multiset<std::string_view> KindsInTemplate(std::string_view text) {
  constexpr std::string_view kKey = "kind:";
  std::multiset<std::string_view> kinds;
  for (std::string_view line : base::SplitNonEmpty(text, '\n')) {
    if (!line.starts_with(kKey) || line.find("{{") != std::string_view::npos) continue;
    line.remove_prefix(std::min(line.find_first_not_of(" \"'", kKey.size()), line.size()));
    kinds.insert(line.substr(0, line.find_first_of(" \"'\r")));
  }
  return kinds;
}

bool HoldsNothing(std::string_view text) { return WithoutHead(text).empty(); }

bool HasTemplateActions(std::string_view text) {
  return AnyLineOfSyntax(text, [](std::string_view line) {
    const std::size_t action = std::min({line.find("{{"), line.find("{%"), line.find("<%")});
    return action != line.npos && !IsAlertTemplate(line.substr(action + 2)) &&
           StandsForValue(line, action);
  });
}

bool HasActionsInComments(std::string_view text) {
  if (text.find("#@") == text.npos && text.find("#{") == text.npos) return false;
  const bool is_manifest = HasObjectMembers(OuterKeys(text), false);
  return AnyLineOfSyntax(text, [is_manifest](std::string_view line) {
    const std::size_t at =
        line.starts_with('#') ? 0 : std::min(line.find(" #"), line.find("\t#")) + 1;
    const std::string_view comment = line.substr(at);
    const std::string_view before = line.substr(0, at);
    if (std::ranges::count(before, '"') % 2 != 0 || std::ranges::count(before, '\'') % 2 != 0)
      return false;
    // Code has an effect in place of a value, or where it opens a block.
    if (comment.starts_with("#@") && StandsForValue(line, at)) return true;
    if (comment.starts_with("#@ ")) return line[line.find_last_not_of(kBlanks)] == ':';
    const std::size_t end = comment.find_first_not_of("#@abcdefghijklmnopqrstuvwxyz");
    if (comment.starts_with("#@")) return end != line.npos && comment[end] == '/';  // #@data/values
    return comment.starts_with("#{") && !comment.starts_with("#{}") &&
           comment.find(':') == line.npos && at != 0 && StandsForValue(line, at) && is_manifest;
  });
}

FileKind KindOfFile(std::string_view path, std::string_view written, bool is_broken) {
  using Role = FileKind::Role;
  const std::string text = yaml::WithLineFeeds(written);
  if (text.find('\0') != std::string_view::npos) return {Role::kOther, kNotText};
  if (HoldsNothing(text)) return {Role::kOther, "only comments"};
  const std::vector<std::string> keys = OuterKeys(text);
  const bool is_manifest = HasObjectMembers(keys, is_broken);
  if (HasTemplateActions(text)) {
    return {is_manifest ? Role::kTemplate : Role::kOther, kNotRendered};
  }
  if (is_manifest && std::ranges::count(keys, "apiVersion") == 0 && IsIndexOfWords(text))
    return {Role::kOther, "index of words"};
  if (is_manifest) return {Role::kManifest, {}};
  return {Role::kOther, Describe(path, keys)};
}

}  // namespace portcullis::project
