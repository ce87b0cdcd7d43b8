#include "project/gitops/release_sources.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "json/json.h"
#include "project/gitops/argo_source.h"
#include "project/gitops/release_fields.h"
#include "project/gitops/releases.h"

namespace portcullis::project {
namespace {

using doc::Value;

// The characters that begin a variable, a template action or a wildcard. A path that contains one
// is called open.
constexpr std::string_view kOpenPathMarks = "${<*?[";

bool IsOpenPath(std::string_view path) {
  return path.find_first_of(kOpenPathMarks) != std::string_view::npos;
}

// Returns the values of a key anywhere in a YAML or JSON text, which may be unparsable.
std::vector<std::string> ValuesInText(std::string_view text, std::string_view key) {
  std::vector<std::string> values;
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
    std::string_view rest = text.substr(at + key.size());
    if (rest.starts_with('"')) rest.remove_prefix(1);
    if (!rest.starts_with(':')) continue;
    rest.remove_prefix(std::min(rest.find_first_not_of(" \"'", 1), rest.size()));
    rest = rest.substr(0, rest.find_first_of("\"',} \r\n"));
    if (!rest.empty()) values.emplace_back(rest);
  }
  return values;
}

// Returns the directories below `top` that match `path`, in which a `${VAR}` matches any part of a
// name.
std::vector<std::string> DirectoriesLike(const std::string& top, std::string_view path) {
  std::string pattern(path);
  for (std::size_t at = pattern.find("${"); at != std::string::npos; at = pattern.find("${"))
    pattern.replace(at, std::min(pattern.find('}', at), pattern.size()) + 1 - at, "*");
  std::vector<std::string> found = {top};
  for (const std::filesystem::path& step : std::filesystem::path(pattern).lexically_normal()) {
    if (step.empty()) continue;
    for (const std::string& parent : std::exchange(found, {})) {
      for (std::string& entry : VisibleEntriesOf(parent)) {
        if (base::WildcardMatch(step.string(), FileNameOf(entry)) && IsDirectory(entry))
          found.push_back(std::move(entry));
      }
    }
  }
  return found;
}

// Collects the paths that one release may deploy. It allows for patches to the release itself.
class SourceFinder {
 public:
  SourceFinder(const input::Document& release, std::span<const OutsideChange> changes,
               ReleaseEffects inherited, GitOpsIndex& index)
      : release_(release), index_(index), added_(inherited) {
    for (const OutsideChange& change : changes) AddChange(change.field);
  }

  void AddFluxKustomization(const Value& spec) {
    ReleaseEffects effects;
    effects.changes_objects = !FluxEdits(spec).empty();
    const std::string_view written = spec.StringAt("path", ".");
    // The Kustomization's variables are known only for its path as written, not for a patched or
    // open path.
    effects.substitutes =
        (!new_paths_.empty() || IsOpenPath(written)) && doc::Member(spec, "postBuild") != nullptr;
    const Value source = FieldAt(spec, {"sourceRef"});
    for (const std::string& path : PathsFor(written)) {
      if (MovesWholeRepository(path, spec)) continue;
      Add(path, effects, spec, true,
          [&](std::string_view part) { return index_.FluxDirectory(release_, source, part); });
    }
  }

  void AddHelmRelease(const Value& chart) {
    const Value source = FieldAt(chart, {"sourceRef"});
    if (source.StringAt("kind") != "GitRepository" && !moves_source_) return;
    for (const std::string& path : PathsFor(chart.StringAt("chart"))) {
      Add(path, {.renders_charts = true}, {}, false,
          [&](std::string_view part) { return index_.FluxDirectory(release_, source, part); });
    }
  }

  void AddArgoSource(const Value& source, bool has_namespace) {
    const Value options = FieldAt(source, {"kustomize"});
    std::string unsupported;
    ReleaseEffects effects{.sets_namespace = has_namespace, .renders_charts = true};
    effects.changes_objects = !ArgoEdits(options, unsupported).empty() || !unsupported.empty();
    const Value recurse = FieldAt(source, {"directory", "recurse"});
    const bool recurses = added_.changes_objects || (recurse.is_bool() && recurse.as_bool());
    const std::string_view url = moves_source_ ? std::string_view() : source.StringAt("repoURL");
    for (const std::string& path : PathsFor(source.StringAt("path"))) {
      // A source without a path names a remote chart, or only provides values files.
      if (path.empty()) continue;
      Add(path, effects, options, recurses, [&](std::string_view part) {
        return index_.LocalDirectory(release_, IsOpenPath(url) ? "" : url, part);
      });
      // With the `directory` option, Argo CD ignores a kustomization and deploys the files beside
      // it as they are written.
      const std::string directory = index_.LocalDirectory(release_, url, path);
      if (directory.empty() || !HasKustomization(directory) ||
          ArgoToolOf(source, directory) != ArgoTool::kDirectory)
        continue;
      for (std::string& file : ArgoFilesIn(source, directory))
        sources_.push_back({std::move(file), WithAdded(effects)});
    }
  }

  // Adds the paths that an object that generates releases, such as an ApplicationSet, may deploy:
  // the values of `path` in `text`, and the paths that patches may set. It adds nothing if `text`
  // has `repoURL`s, all of them name other repositories, and no patch changes the source.
  void AddGenerator(std::string_view text, ReleaseEffects effects) {
    const auto local = [&](std::string_view url, std::string_view path) {
      return index_.LocalDirectory(release_, url, path);
    };
    const std::vector<std::string> urls = ValuesInText(text, "repoURL");
    const auto is_remote = [&](const std::string& url) {
      return !IsOpenPath(url) && local(url, ".").empty();
    };
    if (!urls.empty() && !moves_source_ && std::ranges::all_of(urls, is_remote)) return;
    std::vector<std::string> paths = ValuesInText(text, "path");
    paths.insert(paths.end(), new_paths_.begin(), new_paths_.end());
    // Placeholders such as `{{ path }}` are dropped if there are other paths, because they stand
    // for one of those.
    const auto is_placeholder = [](const std::string& path) {
      return path.find_first_of("${<") == 0;
    };
    if (!std::ranges::all_of(paths, is_placeholder)) std::erase_if(paths, is_placeholder);
    for (const std::string& path : paths)
      Add(path, effects, {}, true, [&](std::string_view part) { return local("", part); });
  }

  std::vector<ReleaseSource> Take() { return std::move(sources_); }

 private:
  using Resolve = std::function<std::string(std::string_view)>;

  void AddChange(const PatchedField& field) {
    const std::string& pointer = field.pointer;
    const bool is_path = pointer.ends_with("/path") && !pointer.contains("/patches");
    if (pointer.starts_with("/spec/postBuild")) {
      added_.substitutes = true;
    } else if (is_path || pointer == "/spec/chart/spec/chart") {
      new_paths_.emplace_back(field.value.is_string() ? field.value.as_string() : "*");
    } else if (pointer.ends_with("/repoURL") || pointer.contains("/sourceRef")) {
      moves_source_ = true;
    } else if (pointer.ends_with("/destination/namespace")) {
      added_.sets_namespace = true;
    } else {
      added_.changes_objects = true;
    }
  }

  std::vector<std::string> PathsFor(std::string_view written) const {
    std::vector<std::string> paths = new_paths_;
    paths.emplace_back(written);
    return paths;
  }

  ReleaseEffects WithAdded(ReleaseEffects effects) const {
    effects.changes_objects |= added_.changes_objects;
    effects.sets_namespace |= added_.sets_namespace;
    effects.substitutes |= added_.substitutes;
    return effects;
  }

  void Add(std::string_view path, ReleaseEffects effects, const Value& options, bool recurses,
           const Resolve& resolve) {
    effects = WithAdded(effects);
    const bool is_open = IsOpenPath(path);
    // A path with a variable or wildcard may be any directory below its fixed part.
    if (is_open) path = path.substr(0, path.rfind('/', path.find_first_of(kOpenPathMarks)) + 1);
    const std::string directory =
        moves_source_ ? index_.LocalDirectory(release_, "", path) : resolve(path);
    if (directory.empty()) return;
    if (is_open) return AddTree(directory, effects);
    // Argo CD's `.argocd-source` files may change the objects. Testing `renders_charts` excludes
    // Flux Kustomizations, which do not read such files.
    effects.changes_objects |=
        effects.renders_charts && !ArgoOverridesIn(directory, release_.name()).empty();
    for (const Value& component : doc::Items(options, "components")) {
      if (component.is_string())
        sources_.push_back(
            {AbsolutePath(directory + "/" + std::string(component.as_string())), effects});
    }
    Graph& graph = index_.graph();
    if (recurses || graph.IsBuildable(directory) || IsChart(directory))
      return sources_.push_back({directory, effects});
    for (const std::string& entry : graph.EntriesOf(directory)) {
      if (!IsDirectory(entry)) sources_.push_back({entry, effects});
    }
  }

  void AddTree(const std::string& directory, ReleaseEffects effects) {
    sources_.push_back({directory, effects});
    for (const std::string& entry : VisibleEntriesOf(directory)) {
      if (IsDirectory(entry) && !IsLink(entry)) AddTree(entry, effects);
    }
  }

  const input::Document& release_;
  GitOpsIndex& index_;
  ReleaseEffects added_;                // The effects that patches or a parent release add.
  std::vector<std::string> new_paths_;  // The paths that patches may set.
  bool moves_source_ = false;           // True if a patch may point the release at this repository.
  std::vector<ReleaseSource> sources_;
};

}  // namespace

std::vector<ReleaseSource> SourcesOf(const input::Document& release,
                                     std::span<const OutsideChange> changes,
                                     ReleaseEffects inherited, GitOpsIndex& index) {
  const bool is_unmodelled = !UnmodelledField(release.root).empty();
  inherited.changes_objects |= is_unmodelled;
  if (release.kind == "FluxInstance") {
    std::string directory = SyncDirectory(release, index);
    if (directory.empty()) return {};
    return {{std::move(directory), {.changes_objects = is_unmodelled}}};
  }
  SourceFinder finder(release, changes, inherited, index);
  const Value spec = FieldAt(release.root, {"spec"});
  if (release.kind == "Kustomization") {
    finder.AddFluxKustomization(spec);
  } else if (release.kind == "HelmRelease") {
    finder.AddHelmRelease(FieldAt(spec, {"chart", "spec"}));
  } else if (release.kind == "Application") {
    const bool has_namespace = !FieldAt(spec, {"destination"}).StringAt("namespace").empty();
    for (const Value& source : ArgoSources(spec)) finder.AddArgoSource(source, has_namespace);
  } else {
    const std::string text = json::ToString(spec);
    const auto has = [&](std::string_view key) { return text.contains(key); };
    finder.AddGenerator(
        text, {.changes_objects = release.kind != "ApplicationSet" || has("\"kustomize\":") ||
                                  has("\"plugin\":") || has("\"templatePatch\":"),
               .sets_namespace = has("\"namespace\":"),
               .renders_charts = true});
  }
  return finder.Take();
}

std::vector<std::string> FluxDirectoriesOf(const input::Document& release, const Value& spec,
                                           GitOpsIndex& index) {
  const std::string_view path = spec.StringAt("path", ".");
  const std::size_t variable = path.find("${");
  const std::size_t fixed =
      variable == std::string_view::npos ? path.size() : path.rfind('/', variable) + 1;
  const std::string top =
      index.FluxDirectory(release, FieldAt(spec, {"sourceRef"}), path.substr(0, fixed));
  if (top.empty()) return {};
  std::vector<std::string> found = DirectoriesLike(top, path.substr(fixed));
  if (std::ranges::any_of(found, HasKustomization))
    std::erase_if(found, std::not_fn(HasKustomization));
  return found;
}

std::vector<std::pair<std::string, std::string>> EditsOf(const input::Document& release,
                                                         GitOpsIndex& index) {
  std::vector<std::pair<std::string, std::string>> found;
  const Value spec = FieldAt(release.root, {"spec"});
  if (release.kind == "Kustomization") {
    const std::string edits = FluxEdits(spec);
    if (edits.empty()) return found;
    for (std::string& directory : FluxDirectoriesOf(release, spec, index))
      found.emplace_back(std::move(directory), edits);
  } else if (release.kind == "Application") {
    for (const Value& source : ArgoSources(spec)) {
      std::string unsupported;
      std::string edits = ArgoEdits(FieldAt(source, {"kustomize"}), unsupported);
      if (edits.empty()) continue;
      std::string directory =
          index.LocalDirectory(release, source.StringAt("repoURL"), source.StringAt("path"));
      if (!directory.empty()) found.emplace_back(std::move(directory), std::move(edits));
    }
  }
  return found;
}

std::vector<ReleaseSource> SourcesOfTemplate(const input::Document& from, std::string_view text,
                                             GitOpsIndex& index) {
  const std::string file = SourcePath(from.input);
  const std::string& chart = index.graph().ChartAround(file.substr(0, file.rfind('/')));
  const std::string values = chart.empty() ? "" : FileText(chart + "/values.yaml");
  SourceFinder finder(from, {}, {}, index);
  finder.AddGenerator(std::string(text) + "\n" + values,
                      {.changes_objects = true, .renders_charts = true});
  return finder.Take();
}

}  // namespace portcullis::project
