#include "project/gitops/release_revisions.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include "json/json.h"
#include "project/gitops/kustomize_edits.h"

namespace portcullis::project {
namespace {

using doc::Value;

// A tag such as 1.2 may be written without quotes.
std::string RevisionText(const Value& value) {
  if (value.is_number()) return json::ToString(value);
  return std::string(value.is_string() ? value.as_string() : "");
}

class RevisionFinder {
 public:
  RevisionFinder(const input::Document& release, GitOpsIndex& index)
      : release_(release), index_(index) {}

  void Add(std::string_view url, std::string_view path, const std::string& revision) {
    if (!other_.empty() || revision.empty()) return;
    if (path.find_first_of("${") != std::string_view::npos) path = ".";
    if (!index_.LocalDirectory(release_, url, path).empty() &&
        !index_.WorkingTreeOf(release_).StandsFor(revision))
      other_ = revision;
  }

  // The revisions that overlays outside the inputs give `object`, in fields below `prefix`.
  void AddPatched(std::string_view url, std::string_view path, const input::Document& object,
                  const std::string& prefix) {
    for (const OutsideChange& change : index_.ChangesTo(object, ChangeKind::kRevision)) {
      if (!change.field.pointer.starts_with(prefix)) continue;
      Add(url, path,
          change.field.value.is_null() ? "that " + ShownPath(change.file) + " sets"
                                       : RevisionText(change.field.value));
    }
  }

  // `pointer` is that of `spec` in the release.
  void AddArgoSources(const Value& spec, const std::string& pointer) {
    const std::vector<Value> sources = ArgoSources(spec);
    for (std::size_t i = 0; i < sources.size(); ++i) {
      // The revision of a chart or an artifact is its version.
      const std::string_view url = sources[i].StringAt("repoURL");
      if (!sources[i].StringAt("chart").empty() || url.starts_with("oci://")) continue;
      const std::string_view path = sources[i].StringAt("path");
      Add(url, path, RevisionText(FieldAt(sources[i], {"targetRevision"})));
      AddPatched(url, path, release_,
                 sources.size() == 1 ? pointer : pointer + "/sources/" + std::to_string(i) + "/");
    }
  }

  // Clusters that share a release may each have a source of that name, so all that are as near as
  // the nearest count.
  void AddFluxSource(const input::Document& from, const Value& reference, std::string_view path) {
    if (reference.StringAt("kind") != "GitRepository") return;
    const auto* nearest = index_.Find("GitRepository", reference.StringAt("name"), from);
    if (nearest == nullptr) return;
    const std::string_view ns = reference.StringAt("namespace", from.namespace_name());
    const std::filesystem::path here = SourcePath(from.input);
    const auto shared_steps = [&here](const std::filesystem::path& there) {
      return std::distance(
          here.begin(), std::mismatch(here.begin(), here.end(), there.begin(), there.end()).first);
    };
    for (const GitOpsIndex::Object& source : index_.OfKind("GitRepository")) {
      const std::string_view own = source.document.namespace_name();
      if (&source != nearest &&
          (source.document.name() != nearest->document.name() ||
           source.is_input != nearest->is_input || (!own.empty() && !ns.empty() && own != ns) ||
           shared_steps(source.path) != shared_steps(nearest->path)))
        continue;
      const Value spec = FieldAt(source.document.root, {"spec"});
      std::string revision;
      for (const char* field : {"commit", "name", "semver", "tag", "branch"}) {  // Flux's order
        if (revision.empty()) revision = RevisionText(FieldAt(spec, {"ref", field}));
      }
      Add(spec.StringAt("url"), path, revision);
      AddPatched(spec.StringAt("url"), path, source.document, "/spec/ref");
    }
  }

  void AddFluxChart(const input::Document& from, const Value& spec) {
    AddFluxSource(from, FieldAt(spec, {"sourceRef"}), spec.StringAt("chart"));
  }

  const std::string& other() const { return other_; }

 private:
  const input::Document& release_;
  GitOpsIndex& index_;
  std::string other_;
};

}  // namespace

std::string WhyOtherRevision(const input::Document& release, GitOpsIndex& index) {
  RevisionFinder finder(release, index);
  const Value spec = FieldAt(release.root, {"spec"});
  if (release.kind == "Kustomization") {
    finder.AddFluxSource(release, FieldAt(spec, {"sourceRef"}), spec.StringAt("path"));
  } else if (release.kind == "HelmRelease") {
    finder.AddFluxChart(release, FieldAt(spec, {"chart", "spec"}));
    const Value reference = FieldAt(spec, {"chartRef"});
    const auto* chart = reference.StringAt("kind") == "HelmChart"
                            ? index.Find("HelmChart", reference.StringAt("name"), release,
                                         reference.StringAt("namespace"))
                            : nullptr;
    if (chart != nullptr)
      finder.AddFluxChart(chart->document, FieldAt(chart->document.root, {"spec"}));
  } else if (release.kind == "FluxInstance") {
    const Value sync = FieldAt(spec, {"sync"});
    if (sync.StringAt("kind") == "GitRepository") {
      finder.Add(sync.StringAt("url"), sync.StringAt("path"), RevisionText(FieldAt(sync, {"ref"})));
      finder.AddPatched(sync.StringAt("url"), sync.StringAt("path"), release, "/spec/sync");
    }
  } else if (release.kind == "Application") {
    finder.AddArgoSources(spec, "/spec");
  } else if (release.kind == "ApplicationSet") {
    finder.AddArgoSources(FieldAt(spec, {"template", "spec"}), "/spec/template/spec");
  }
  if (finder.other().empty()) return {};
  return "it deploys the revision " + finder.other() +
         ", but the working tree was checked; check that revision out, or use --accept revisions";
}

}  // namespace portcullis::project
