#include "project/gitops/release_revisions.h"

#include <cstdint>
#include <filesystem>
#include <utility>

#include "json/json.h"
#include "project/gitops/release_fields.h"

namespace portcullis::project {
namespace {

using doc::Value;

// A path that a release takes from a git repository.
struct GitPath {
  std::string_view url;     // empty if the Flux source is not known
  std::string_view source;  // The URL, or the Flux source's name if the URL is not known.
  std::string_view path;
  // The release's field that names the path. It is empty if the path may come from elsewhere.
  doc::Path field;
  std::vector<std::string> revisions;
};

// Returns a revision as text. A tag such as 1.2 is a number if it is written without quotes.
std::string RevisionText(const Value& value) {
  if (value.is_number()) return json::ToString(value);
  return std::string(value.is_string() ? value.as_string() : "");
}

// Lists the paths and revisions that one Flux or Argo CD object takes from git repositories.
class GitPathFinder {
 public:
  GitPathFinder(const input::Document& release, GitOpsIndex& index)
      : release_(release), index_(index) {}

  std::vector<GitPath> Find() {
    const Value spec = FieldAt(release_.root, {"spec"});
    const Value sync = FieldAt(spec, {"sync"});
    const Value reference = FieldAt(spec, {"chartRef"});
    if (release_.kind == "Kustomization") {
      AddFlux(release_, spec, "path", {"spec", "path"});
    } else if (release_.kind == "HelmChart") {
      AddFlux(release_, spec, "chart", {"spec", "chart"});
    } else if (reference.StringAt("kind") == "HelmChart") {
      if (const auto* chart = index_.Find("HelmChart", reference.StringAt("name"), release_,
                                          reference.StringAt("namespace")))
        AddFlux(chart->document, FieldAt(chart->document.root, {"spec"}), "chart", {});
    } else if (release_.kind == "HelmRelease") {
      AddFlux(release_, FieldAt(spec, {"chart", "spec"}), "chart",
              {"spec", "chart", "spec", "chart"});
    } else if (release_.kind == "FluxInstance" && sync.StringAt("kind") == "GitRepository") {
      Add(sync.StringAt("url"), sync.StringAt("path"), {"spec", "sync", "path"},
          FieldAt(sync, {"ref"}), release_, "/spec/sync");
    } else if (release_.kind == "Application") {
      AddArgo(spec, "/spec");
    } else if (release_.kind == "ApplicationSet") {
      AddArgo(FieldAt(spec, {"template", "spec"}), "/spec/template/spec");
    }
    return std::move(paths_);
  }

 private:
  // Records a path with its revision, and with any revisions that overlays outside the inputs set
  // in the fields of `object` below `prefix`.
  void Add(std::string_view url, std::string_view path, doc::Path field, const Value& revision,
           const input::Document& object, const std::string& prefix) {
    if (doc::Lookup(release_.root, field) == nullptr) field.clear();
    paths_.push_back({url, url, path, std::move(field), {RevisionText(revision)}});
    for (const OutsideChange& change : index_.ChangesTo(object, ChangeKind::kRevision)) {
      if (!change.field.pointer.starts_with(prefix)) continue;
      paths_.back().revisions.push_back(change.field.value.is_null()
                                            ? "that " + ShownPath(change.file) + " sets"
                                            : RevisionText(change.field.value));
    }
  }

  // Adds the git sources of an Application's `spec`. `pointer` is the JSON pointer of `spec` in the
  // release.
  void AddArgo(const Value& spec, const std::string& pointer) {
    const std::vector<Value> sources = ArgoSources(spec);
    for (std::size_t i = 0; i < sources.size(); ++i) {
      // Charts and OCI artifacts are skipped, because their `targetRevision` is a version, not a
      // git revision.
      const std::string_view url = sources[i].StringAt("repoURL");
      if (!sources[i].StringAt("chart").empty() || url.starts_with("oci://")) continue;
      Add(url, sources[i].StringAt("path"),
          doc::Items(spec, "sources").empty()
              ? doc::Path{"spec", "source", "path"}
              : doc::Path{"spec", "sources", static_cast<std::int64_t>(i), "path"},
          FieldAt(sources[i], {"targetRevision"}), release_,
          sources.size() == 1 ? pointer : pointer + "/sources/" + std::to_string(i) + "/");
    }
  }

  // Adds the path in the field `key` of `spec`, which belongs to `from`. Clusters that share a
  // release may each have a GitRepository of the referenced name, so all that are equally near in
  // the directory tree are added.
  void AddFlux(const input::Document& from, const Value& spec, const char* key,
               const doc::Path& field) {
    const Value reference = FieldAt(spec, {"sourceRef"});
    if (reference.StringAt("kind") != "GitRepository") return;
    const auto* nearest = index_.Find("GitRepository", reference.StringAt("name"), from);
    if (nearest == nullptr)
      return paths_.push_back({{}, reference.StringAt("name"), spec.StringAt(key), field, {}});
    const std::string_view ns = reference.StringAt("namespace", from.namespace_name());
    const std::filesystem::path here = SourcePath(from.input);
    const auto shared_steps = [&here](const std::filesystem::path& there) {
      return std::distance(
          here.begin(), std::mismatch(here.begin(), here.end(), there.begin(), there.end()).first);
    };
    for (const GitOpsIndex::Object* source :
         index_.Named("GitRepository", nearest->document.name())) {
      const std::string_view own = source->document.namespace_name();
      if (source != nearest &&
          (source->is_input != nearest->is_input || (!own.empty() && !ns.empty() && own != ns) ||
           shared_steps(source->path) != shared_steps(nearest->path)))
        continue;
      const Value& git = source->document.root;
      Value revision;
      // The fields are in Flux's order of precedence.
      for (const char* name : {"commit", "name", "semver", "tag", "branch"}) {
        if (RevisionText(revision).empty()) revision = FieldAt(git, {"spec", "ref", name});
      }
      // A GitRepository may include other repositories, so the path may then come from elsewhere.
      Add(FieldAt(git, {"spec"}).StringAt("url"), spec.StringAt(key),
          source == nearest && UnmodelledField(git).empty() ? field : doc::Path(), revision,
          source->document, "/spec/ref");
    }
  }

  const input::Document& release_;
  GitOpsIndex& index_;
  std::vector<GitPath> paths_;
};

// Returns the first of the path's revisions that is not checked out, or an empty string.
std::string OtherRevisionOf(const GitPath& one, const input::Document& release,
                            GitOpsIndex& index) {
  for (const std::string& revision : one.revisions) {
    if (!revision.empty() && !index.WorkingTreeOf(release).StandsFor(revision)) return revision;
  }
  return {};
}

bool HasVariable(std::string_view path) {
  return path.find_first_of("${") != std::string_view::npos;
}

}  // namespace

std::vector<UncheckedReason> WhyOtherRevision(const input::Document& release, GitOpsIndex& index) {
  for (const GitPath& one : GitPathFinder(release, index).Find()) {
    if (index.LocalDirectory(release, one.url, HasVariable(one.path) ? "." : one.path).empty())
      continue;
    if (const std::string other = OtherRevisionOf(one, release, index); !other.empty())
      return {{Gap::kRevision, "revision",
               "it deploys the revision " + other +
                   ", but the working tree was checked; check that revision out"}};
  }
  return {};
}

std::vector<MissingPath> MissingPaths::Of(const input::Document& release) {
  std::vector<MissingPath> missing;
  for (const GitPath& one : GitPathFinder(release, index_).Find()) {
    if (one.field.empty() || HasVariable(one.path) ||
        !index_.LocalDirectory(release, {}, one.path).empty())
      continue;
    const std::string repository = RepositoryOf(SourcePath(release.input));
    std::filesystem::path nearest = JoinPath(repository + "/", "./" + std::string(one.path));
    // The path is not reported if it is a file, such as a packaged chart, or may lie in another
    // revision or in a submodule that is not checked out.
    if (repository.empty() || Exists(nearest) || !OtherRevisionOf(one, release, index_).empty())
      continue;
    while (!Exists(nearest)) nearest = nearest.parent_path();
    if (VisibleEntriesOf(nearest).empty() && Exists(repository + "/.gitmodules")) continue;
    if (index_.IsOwnUrl(release, one.url) || OwnSources().contains(one.source))
      missing.push_back({one.field, std::string(one.path)});
  }
  return missing;
}

const std::set<std::string_view>& MissingPaths::OwnSources() {
  if (own_sources_) return *own_sources_;
  own_sources_.emplace();
  for (const GitOpsIndex::Object& other : index_.Releases()) {
    for (const GitPath& one : GitPathFinder(other.document, index_).Find()) {
      // The path `./` proves nothing, because every repository has a root.
      if (one.path.find_first_not_of("./") != std::string_view::npos && !one.source.empty() &&
          !index_.LocalDirectory(other.document, one.url, one.path).empty())
        own_sources_->insert(one.source);
    }
  }
  return *own_sources_;
}

}  // namespace portcullis::project
