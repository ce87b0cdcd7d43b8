#include "project/graph/build.h"

#include <algorithm>

#include "json/json.h"
#include "schema/schema.h"

namespace portcullis::project {
namespace {

// Returns the URL without its credentials and query, which may hold a password or a token.
std::string WithoutSecrets(std::string_view url) {
  std::string shown(url.substr(0, url.find('?')));
  const std::size_t host = shown.find("://");
  if (host == std::string::npos) return shown;
  const std::size_t at = shown.rfind('@', shown.find('/', host + 3));
  return at == std::string::npos || at < host ? shown : shown.erase(host + 3, at - host - 2);
}

// Returns true if a patch target's `kind` certainly names a custom resource. The kind may be a
// regular expression, and Kustomize still knows kinds that Kubernetes has removed.
bool NamesCustomKind(std::string_view kind) {
  return !kind.empty() && kind.find_first_of(".*+?|[({^$\\") == std::string_view::npos &&
         kind != "PodSecurityPolicy" && schema::TypeTable::Builtin().KindsNamed(kind).empty();
}

bool LiesIn(const std::string& path, const std::string& directory) {
  return (AbsolutePath(path) + "/").starts_with(directory + "/");
}

}  // namespace

KustomizeBuild::KustomizeBuild(Graph& graph, const std::string& directory, const std::string& edits)
    : graph_(graph), directory_(directory) {
  if (!directory.empty()) AddPath(directory, /*holds_plugins=*/false);
  if (edits.empty()) return;
  const Kustomization& added = graph.EditsIn(directory, edits);
  Add(added);
  for (const std::string& part : added.parts) AddPath(part, /*holds_plugins=*/false);
}

void KustomizeBuild::Add(const Kustomization& kustomization) {
  kustomizations_.push_back(&kustomization);
  for (const Kustomization::File& file : kustomization.files) paths_.insert(file.path);
  for (const std::string& path : kustomization.plugins) AddPath(path, /*holds_plugins=*/true);
}

void KustomizeBuild::AddPath(const std::string& path, bool holds_plugins) {
  if (!(holds_plugins ? plugins_ : parts_).insert(path).second) return;
  paths_.insert(path);
  if (const Kustomization* kustomization = graph_.KustomizationIn(path)) {
    paths_.insert(kustomization->file);
    Add(*kustomization);
  } else if (holds_plugins && IsFile(path)) {
    Add(graph_.EditsIn(directory_,
                       R"({"transformers": [)" + json::ToString(doc::Value::String(path)) + "]}"));
  }
  for (const std::string& entry : graph_.EntriesOf(path)) AddPath(entry, holds_plugins);
}

std::string KustomizeBuild::ForbiddenDownload(const SearchOptions& options) const {
  const bool allows_helm = std::ranges::any_of(
      options.kustomize_flags,
      [](const std::string& flag) { return flag.starts_with("--enable-helm"); });
  for (const Kustomization* one : kustomizations_) {
    const auto subject = [one] {
      return one->directory.empty() ? "a post-renderer" : ShownPath(one->directory);
    };
    if (!one->urls.empty() && !options.fetch_charts)
      return subject() + " needs " + WithoutSecrets(one->urls.front()) + "; use --fetch-charts";
    if (one->has_charts && !allows_helm)
      return subject() +
             " has helmCharts; if you trust the repository, use --kustomize-flag=--enable-helm";
  }
  return {};
}

base::Error KustomizeBuild::Classified(base::Error error, bool has_flags) const {
  const auto may_download = [has_flags](const Kustomization* one) {
    return !one->urls.empty() || (has_flags && (one->has_charts || one->is_opaque));
  };
  if (error.code == base::ErrorCode::kInvalid && std::ranges::any_of(kustomizations_, may_download))
    error.code = base::ErrorCode::kIo;
  return error;
}

bool KustomizeBuild::IsSelfContained() const {
  return std::ranges::none_of(kustomizations_, [](const Kustomization* one) {
    return one->is_opaque || !one->urls.empty() || !doc::Items(one->root, "transformers").empty();
  });
}

bool KustomizeBuild::NeedsWholeRepository() const {
  const auto leaves_directory = [](const Kustomization* one) {
    const auto is_outside = [one](const std::string& path) {
      return IsFile(path) && !LiesIn(path, one->directory);
    };
    return std::ranges::any_of(one->parts, is_outside) ||
           std::ranges::any_of(one->files, is_outside, &Kustomization::File::path);
  };
  if (!IsSelfContained() || std::ranges::none_of(kustomizations_, leaves_directory)) return false;
  const std::string repository = RepositoryOf(directory_);
  return !repository.empty() && std::ranges::all_of(paths_, [&](const std::string& path) {
    return LiesIn(path, repository) &&
           (AbsolutePath(path) + "/").find("/.git/") == std::string::npos;
  });
}

bool KustomizeBuild::MergesOnlyCustomResources() const {
  bool merges = false;
  for (const Kustomization* one : kustomizations_) {
    for (const char* member : {"openapi", "crds", "vars", "patchesStrategicMerge"}) {
      if (one->root.Find(member) != nullptr) return false;
    }
    for (const PatchFields& patch : graph_.PatchesOf(*one)) {
      if (!patch.body.root.is_map()) continue;
      // Kustomize may choose the schema by the kind in the patch itself, so that kind must be
      // custom too.
      const std::string_view own = patch.body.root.StringAt("kind");
      merges =
          NamesCustomKind(patch.target.StringAt("kind")) && (own.empty() || NamesCustomKind(own));
      if (!merges) return false;
    }
  }
  return merges && IsSelfContained();
}

}  // namespace portcullis::project
