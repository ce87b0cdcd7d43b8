#include "project/gitops/application_sets.h"

#include <fnmatch.h>
#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/strings.h"
#include "doc/edit.h"
#include "go/text.h"
#include "project/gitops/set_template.h"
#include "project/graph/fields.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

using doc::Value;

// The result of a generator: one map of parameters for each Application.
using Generated = base::Result<std::vector<Value>>;

constexpr std::size_t kMostApplications = 10'000;

base::Error NotExpanded(std::string reason) {
  return {base::ErrorCode::kUnsupported, std::move(reason)};
}

// Returns true if the value holds anything other than empty fields. Argo CD's own tools write out a
// generator's `template` even if it is empty.
bool HasAnyValue(const Value& value) {
  if (!value.is_map()) return !IsEmptyField(value);
  return std::ranges::any_of(value.as_map(), HasAnyValue, &doc::MapEntry::value);
}

// Fails if the map sets a field that is not among the `known` ones, because such a field may change
// what is generated.
base::Result<void> RequireOnly(const Value& map, std::string_view known, const std::string& owner) {
  if (!map.is_map()) return NotExpanded(owner + " is not a map");
  const std::vector<std::string_view> names = base::SplitNonEmpty(known, ' ');
  for (const auto& [key, value] : map.as_map()) {
    if (HasAnyValue(value) && std::ranges::count(names, key.as_string()) == 0)
      return NotExpanded("the field " + std::string(key.as_string()) + " of " + owner +
                         " is not applied");
  }
  return {};
}

// Returns the name as Argo CD normalizes it, so that it is a valid DNS name.
std::string NormalizedName(std::string_view name) {
  constexpr std::size_t kLongest = 253;
  std::string out = go::ToLower(name.substr(0, kLongest));
  const auto is_invalid = [](char c) {
    return (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '.';
  };
  std::ranges::replace_if(out, is_invalid, '-');
  out.erase(out.find_last_not_of("-.") + 1);
  return out.erase(0, out.find_first_not_of("-."));
}

// Returns true if a git generator's pattern matches the path. For a file, `*` also matches slashes,
// and `**/` may match nothing.
bool MatchesGitPath(std::string pattern, const std::string& path, bool is_file) {
  if (::fnmatch(pattern.c_str(), path.c_str(), is_file ? 0 : FNM_PATHNAME) == 0) return true;
  const std::size_t any_depth = pattern.find("**/");
  return is_file && any_depth != std::string::npos &&
         MatchesGitPath(pattern.erase(any_depth, 3), path, is_file);
}

// Evaluates the generators of one ApplicationSet, and fills their parameters into its template.
class SetExpander {
 public:
  SetExpander(const input::Document& set, GitOpsIndex& index, base::Arena& arena)
      : set_(set),
        spec_(FieldAt(set.root, {"spec"})),
        is_go_template_(!IsEmptyField(FieldAt(spec_, {"goTemplate"}))),
        index_(index),
        arena_(arena) {}

  base::Result<std::vector<input::Document>> Expand() {
    PC_TRY(RequireOnly(spec_,
                       "generators template goTemplate goTemplateOptions syncPolicy strategy "
                       "preservedFields ignoreApplicationDifferences applyNestedSelectors",
                       "its spec"));
    if (doc::Items(spec_, "generators").empty()) return NotExpanded("it has no generators");
    std::vector<input::Document> applications;
    for (const Value& generator : doc::Items(spec_, "generators")) {
      PC_ASSIGN(const std::vector<Value> generated, Generate(generator));
      for (const Value& parameters : generated) {
        PC_ASSIGN(input::Document application, ApplicationFor(parameters));
        applications.push_back(std::move(application));
      }
    }
    return applications;
  }

 private:
  base::Result<Value> Fill(const Value& value, const Value& parameters) {
    return FillParameters(value, {parameters, is_go_template_}, arena_);
  }

  // Returns the Application for one set of parameters. The template's labels and annotations are
  // left out, because they do not affect what is deployed.
  base::Result<input::Document> ApplicationFor(const Value& parameters) {
    PC_ASSIGN(const Value name, Fill(FieldAt(spec_, {"template", "metadata", "name"}), parameters));
    PC_ASSIGN(const Value spec, Fill(FieldAt(spec_, {"template", "spec"}), parameters));
    doc::MapBuilder metadata;
    metadata.Set("name", name);
    metadata.Set("namespace", Value::String(set_.namespace_name()));
    input::Document application = set_;
    application.kind = "Application";
    doc::MapBuilder root(set_.root);
    root.Set("kind", Value::String(application.kind));
    root.Set("metadata", metadata.Build(arena_));
    root.Set("spec", spec);
    application.root = root.Build(arena_);
    return application;
  }

  Generated Generate(const Value& generator) {
    if (!generator.is_map() || generator.size() == 0) return NotExpanded("a generator is empty");
    for (const auto& [key, value] : generator.as_map()) {
      const std::string name(key.as_string());
      if (name != "list" && name != "git" && name != "matrix")
        return NotExpanded("its generator's " + name + " is not evaluated");
    }
    if (generator.size() != 1) return NotExpanded("a generator has several types");
    const auto& [type, body] = generator.as_map().front();
    if (type.as_string() == "list") return List(body);
    return type.as_string() == "git" ? Git(body) : Matrix(body);
  }

  Generated List(const Value& list) {
    PC_TRY(RequireOnly(list, "elements", "its list generator"));
    std::vector<Value> generated;
    for (const Value& element : doc::Items(list, "elements")) {
      if (!element.is_map()) return NotExpanded("an element of its list generator is not a map");
      generated.push_back(ParametersFrom(element));
    }
    return generated;
  }

  // Combines the two generators of a matrix. The second may use the parameters of the first. If
  // both set a parameter, the first generator's value wins.
  Generated Matrix(const Value& matrix) {
    PC_TRY(RequireOnly(matrix, "generators", "its matrix generator"));
    const auto parts = doc::Items(matrix, "generators");
    if (parts.size() != 2) return NotExpanded("its matrix does not have two generators");
    PC_ASSIGN(const std::vector<Value> rows, Generate(parts[0]));
    std::vector<Value> generated;
    for (const Value& row : rows) {
      PC_ASSIGN(const Value second, Fill(parts[1], row));
      PC_ASSIGN(const std::vector<Value> columns, Generate(second));
      for (const Value& column : columns) generated.push_back(MergeValues(column, row, arena_));
      if (generated.size() > kMostApplications)
        return NotExpanded("its matrix generates too many Applications");
    }
    return generated;
  }

  Generated Git(const Value& git) {
    PC_TRY(RequireOnly(
        git, "repoURL revision directories files pathParamPrefix values requeueAfterSeconds",
        "its git generator"));
    const std::string root = index_.LocalDirectory(set_, git.StringAt("repoURL"), ".");
    if (root.empty()) return NotExpanded("its git generator reads another repository");
    const std::string revision(git.StringAt("revision"));
    if (!revision.empty() && !index_.WorkingTreeOf(set_).StandsFor(revision))
      return NotExpanded("its git generator reads the revision " + revision);
    const bool reads_files = doc::Items(git, "directories").empty();
    // What a path with braces matches depends on a setting of Argo CD.
    const auto has_braces = [](const Value& item) {
      return item.StringAt("path").find('{') != std::string_view::npos;
    };
    if (reads_files && std::ranges::any_of(doc::Items(git, "files"), has_braces))
      return NotExpanded("its git generator has a path with braces");
    const std::set<std::string> paths =
        MatchingPaths(root, doc::Items(git, reads_files ? "files" : "directories"), reads_files);
    // Outside a git repository the root is only a guess, so an empty result is not trusted.
    if (paths.empty() && RepositoryOf(root).empty())
      return NotExpanded("its git generator matches nothing here");
    std::vector<Value> generated;
    for (const std::string& path : paths) {
      std::vector<Value> contents = {Value::EmptyMap()};
      if (reads_files) {
        PC_ASSIGN(contents, MapsInFile(root, path));
      }
      const Value place = PathParameters(path, reads_files, git.StringAt("pathParamPrefix"));
      for (const Value& content : contents) {
        const Value own = MergeValues(ParametersFrom(content), place, arena_);
        PC_ASSIGN(const Value values, Fill(FieldAt(git, {"values"}), own));
        const Value added = doc::WithEntry(arena_, Value::EmptyMap(), "values", values);
        generated.push_back(values.is_map() ? MergeValues(own, ParametersFrom(added), arena_)
                                            : own);
      }
    }
    return generated;
  }

  // Returns the files or directories that one of `items` selects and none excludes, relative to
  // `root`.
  std::set<std::string> MatchingPaths(const std::string& root, std::span<const Value> items,
                                      bool are_files) {
    std::set<std::string> selected;
    std::vector<std::string> exclusions;
    for (const Value& item : items) {
      const std::string pattern(item.StringAt("path"));
      if (!IsEmptyField(FieldAt(item, {"exclude"}))) {
        exclusions.push_back(pattern);
        continue;
      }
      // Only the part of the repository that the pattern can match is listed.
      const std::string top =
          pattern.substr(0, pattern.rfind('/', pattern.find_first_of("*?[")) + 1);
      if (top.starts_with('/') || top.contains("..")) continue;
      AddMatches(root + "/", top, pattern, are_files, selected);
    }
    std::erase_if(selected, [&](const std::string& path) {
      return std::ranges::any_of(exclusions, [&](const std::string& pattern) {
        return MatchesGitPath(pattern, path, are_files);
      });
    });
    return selected;
  }

  // Adds the matching paths below `directory`, which is empty or ends with a slash. Argo CD skips
  // hidden names when it looks for directories, but not when it looks for files.
  void AddMatches(const std::string& root, const std::string& directory, const std::string& pattern,
                  bool are_files, std::set<std::string>& found) {
    std::error_code error;
    for (std::filesystem::directory_iterator at(root + directory, error), end; at != end;
         at.increment(error)) {
      const std::string name = at->path().filename().string();
      const std::string path = directory + name;
      const bool is_directory = IsDirectory(root + path) && !IsLink(root + path);
      if (name == ".git" || (!are_files && name.starts_with('.'))) continue;
      if (is_directory != are_files && MatchesGitPath(pattern, path, are_files)) found.insert(path);
      if (is_directory &&
          (are_files || std::ranges::count(path, '/') < std::ranges::count(pattern, '/')))
        AddMatches(root, path + "/", pattern, are_files, found);
    }
  }

  // Returns the parameters in a file, which holds a map for one Application or a list of such maps.
  Generated MapsInFile(const std::string& root, const std::string& path) {
    const auto parsed = yaml::Parse(arena_.CopyString(FileText(root + "/" + path)), arena_);
    if (parsed.ok() && parsed->is_null()) return std::vector{Value::EmptyMap()};
    if (parsed.ok() && parsed->is_map()) return std::vector{*parsed};
    if (parsed.ok() && parsed->is_list() && std::ranges::all_of(parsed->as_list(), &Value::is_map))
      return std::vector<Value>(parsed->as_list().begin(), parsed->as_list().end());
    return NotExpanded("its git generator cannot read parameters from " + path);
  }

  // Returns the parameters that a git generator derives from a path, such as `path.basename`.
  Value PathParameters(std::string_view path, bool is_file, std::string_view prefix) {
    doc::MapBuilder parts;
    const auto add_name = [&](const std::string& key, std::string_view name) {
      parts.Set(Text(key), Text(name));
      parts.Set(Text(key + "Normalized"), Text(NormalizedName(name)));
    };
    if (is_file) {
      add_name("filename", FileNameOf(path));
      path = path.find('/') == path.npos ? "." : path.substr(0, path.rfind('/'));
    }
    add_name("basename", FileNameOf(path));
    doc::ListBuilder segments;
    for (const std::string_view segment : base::SplitNonEmpty(path, '/'))
      segments.Add(Text(segment));
    if (is_go_template_) {
      parts.Set("path", Text(path));
      parts.Set("segments", segments.Build(arena_));
      const Value named = doc::WithEntry(arena_, Value::EmptyMap(), "path", parts.Build(arena_));
      return prefix.empty() ? named : doc::WithEntry(arena_, Value::EmptyMap(), prefix, named);
    }
    const std::string name = prefix.empty() ? "path" : std::string(prefix) + ".path";
    doc::MapBuilder flat;
    flat.Set(Text(name), Text(path));
    Flatten(parts.Build(arena_), name, flat);
    for (std::size_t i = 0; i < segments.size(); ++i)
      flat.Set(Text(name + "[" + std::to_string(i) + "]"), segments.items()[i]);
    return flat.Build(arena_);
  }

  // Returns the map as template parameters. Without `goTemplate`, nested keys are flattened to
  // `a.b`.
  Value ParametersFrom(const Value& map) {
    if (is_go_template_) return map;
    doc::MapBuilder flat;
    Flatten(map, "", flat);
    return flat.Build(arena_);
  }

  void Flatten(const Value& value, const std::string& name, doc::MapBuilder& flat) {
    const std::string start = name.empty() ? "" : name + ".";
    if (value.is_map()) {
      for (const auto& [key, member] : value.as_map())
        Flatten(member, start + std::string(key.as_string()), flat);
    } else if (value.is_list()) {
      for (std::size_t i = 0; i < value.size(); ++i)
        Flatten(value.as_list()[i], start + std::to_string(i), flat);
    } else {
      flat.Set(Text(name), value);
    }
  }

  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }

  const input::Document& set_;
  Value spec_;
  bool is_go_template_;
  GitOpsIndex& index_;
  base::Arena& arena_;
};

}  // namespace

base::Result<std::vector<input::Document>> ApplicationsOf(const input::Document& set,
                                                          GitOpsIndex& index, base::Arena& arena) {
  return SetExpander(set, index, arena).Expand();
}

std::vector<input::Document> ExpandRelease(const input::Document& release, GitOpsIndex& index,
                                           base::Arena& arena) {
  if (release.kind != "ApplicationSet") return {release};
  auto applications = ApplicationsOf(release, index, arena);
  if (!applications.ok()) return {release};
  return std::move(applications).value();
}

void NameApplication(const input::Document& application, UncheckedReason& reason) {
  reason.code.append(" in ").append(application.name());
  reason.text.insert(0, "in its Application " + std::string(application.name()) + ", ");
}

}  // namespace portcullis::project
