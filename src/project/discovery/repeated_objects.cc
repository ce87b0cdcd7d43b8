#include "project/discovery/repeated_objects.h"

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/document_stream.h"
#include "project/files/file_kind.h"
#include "schema/schema.h"

namespace portcullis::project {
namespace {

std::string KindAndName(const input::Document& object) {
  return std::string(object.kind) + " " + std::string(object.name());
}

std::string IdOfObject(std::string_view api, const input::Document& object) {
  const std::string_view ns = object.namespace_name().empty() ? "default" : object.namespace_name();
  return std::string(api) + " " + std::string(ns) + " " + KindAndName(object);
}

base::Error RepeatError(const std::string& name, const base::SourceSpan& first,
                        const base::SourceSpan& second) {
  base::Error error(
      base::ErrorCode::kInvalid,
      name + (first.ToString() == second.ToString() ? " is included twice"
                                                    : " is also defined at " + first.ToString()));
  error.span = second;
  return error;
}

// Collects the objects that Kustomize would include unchanged, and stops at the first mistake.
class RepeatSearch {
 public:
  struct Objects {
    // Maps an object's ID to its kind and name, and to its location.
    std::map<std::string, std::pair<std::string, base::SourceSpan>> places;
    std::optional<base::Error> mistake;

    void Add(const std::string& id, const std::string& name, const base::SourceSpan& span) {
      const auto [first, is_new] = places.try_emplace(id, name, span);
      if (!is_new && !mistake) mistake = RepeatError(name, first->second.second, span);
    }
  };

  RepeatSearch(Graph& graph, RepositoryFiles& files, bool is_flux)
      : graph_(graph), files_(files), is_flux_(is_flux) {}

  // Returns true if the directory's objects can be compared as they are written. With Flux, a
  // directory with a `.sourceignore` is skipped: its patterns are not read here, and may exclude
  // any file.
  bool LooksInto(const std::string& directory) const {
    return !graph_.HasPatches(directory) &&
           (is_flux_ ? !Exists(directory + "/.sourceignore") : graph_.IsBuildable(directory));
  }

  const Objects& Read(const std::string& directory) {
    // The provisional empty entry also stops the recursion if bases form a cycle.
    const auto [known, is_new] = read_.try_emplace(directory);
    if (!is_new) return known->second;
    Objects found;
    for (const std::string& entry : graph_.EntriesOf(directory)) {
      if (found.mistake || files_.IsOmitted(entry)) continue;
      if (IsFile(entry)) {
        AddFile(entry, /*is_listed=*/HasKustomization(directory), found);
      } else if (const std::string base = AbsolutePath(entry); LooksInto(base)) {
        const Objects& inner = Read(base);
        // A mistake in a base that is among the inputs is reported for that base alone.
        if (inner.mistake && !is_flux_ && files_.inputs().Contains(base)) continue;
        found.mistake = inner.mistake;
        for (const auto& [id, place] : inner.places) found.Add(id, place.first, place.second);
      }
    }
    return known->second = std::move(found);
  }

 private:
  void AddFile(const std::string& path, bool is_listed, Objects& found) const {
    if (!is_listed && !path.ends_with(".yaml") && !path.ends_with(".yml")) return;
    input::DocumentStream stream({{.path = ShownPath(path), .kustomized = true}},
                                 {.keep_limit = 0});
    for (input::Document object; stream.Next(&object);) {
      if (!object.name().empty())
        found.Add(IdOfObject(object.api_version, object), KindAndName(object), object.Locate({}));
    }
    if (is_listed || found.mistake || stream.diagnostics().empty() || HoldsNothing(FileText(path)))
      return;
    found.mistake.emplace(base::ErrorCode::kInvalid, "this file is not a manifest").span.file =
        ShownPath(path);
    found.mistake->hint =
        "without a kustomization.yaml, Flux reads every YAML file in the directory";
  }

  Graph& graph_;
  RepositoryFiles& files_;
  bool is_flux_;
  std::map<std::string, Objects> read_;
};

// Returns true if a chart may define this object twice. A hook may share its name with another
// object, and Helm skips a CRD in `crds/` that already exists.
bool MayRepeatInChart(const input::Document& object) {
  const doc::Value annotations = FieldAt(object.root, {"metadata", "annotations"});
  return object.name().empty() || !annotations.StringAt("helm.sh/hook").empty() ||
         !annotations.StringAt("argocd.argoproj.io/hook").empty() ||
         (object.role == input::DocumentRole::kCrd && !object.file.contains("templates/"));
}

base::ErrorList RepeatsInHelmOutput(std::vector<input::InputFile> files, bool is_piped) {
  base::ErrorList repeats;
  std::map<std::string, base::SourceSpan> places;
  input::DocumentStream stream(std::move(files), {.keep_limit = 0});
  for (input::Document object; stream.Next(&object);) {
    if (MayRepeatInChart(object) || (is_piped && object.file == object.input)) continue;
    const std::string chart(is_piped ? object.file.substr(0, object.file.find('/')) : "");
    const auto [first, is_new] = places.try_emplace(
        chart + " " + IdOfObject(schema::ParseApiVersion(object.api_version).group, object),
        object.Locate({}));
    if (is_new || (is_piped && first->second.file == object.file)) continue;
    base::Error& repeat =
        repeats.emplace_back(RepeatError(KindAndName(object), first->second, object.Locate({})));
    repeat.message.insert(0, "the chart gives an object twice: ");
    repeat.hint = "Helm 3 and Flux cannot install it; other tools keep only one definition";
  }
  return repeats;
}

}  // namespace

base::ErrorList RepeatsInKustomizations(std::span<const std::string> directories, Graph& graph,
                                        RepositoryFiles& files) {
  RepeatSearch search(graph, files, /*is_flux=*/false);
  base::ErrorList repeats;
  for (const std::string& directory : directories) {
    if (const std::optional<base::Error>& repeat = search.Read(directory).mistake)
      repeats.emplace_back(*repeat).message.insert(
          0, "Kustomize cannot build " + ShownPath(directory) + ": ");
  }
  return repeats;
}

std::optional<base::Error> MistakeInFluxPath(const std::string& directory, Graph& graph,
                                             RepositoryFiles& files) {
  RepeatSearch search(graph, files, /*is_flux=*/true);
  return search.LooksInto(directory) ? search.Read(directory).mistake : std::nullopt;
}

base::ErrorList RepeatsInChart(std::vector<input::InputFile> files) {
  return RepeatsInHelmOutput(std::move(files), /*is_piped=*/false);
}

base::ErrorList RepeatsInPipedCharts(const input::InputFile& pipe) {
  if (input::TextWindow start; !start.Open(pipe).ok() || !start.text().contains("# Source: "))
    return {};
  return RepeatsInHelmOutput({pipe}, /*is_piped=*/true);
}

}  // namespace portcullis::project
