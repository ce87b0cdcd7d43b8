#include "project/discovery/repeated_objects.h"

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "input/document_stream.h"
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

class KustomizationReader {
 public:
  KustomizationReader(Graph& graph, RepositoryFiles& files) : graph_(graph), files_(files) {}

  // The objects that it takes in. Empty if one is repeated, so that no overlay repeats the error.
  const ObjectPlaces& Read(const std::string& directory) {
    // The empty first answer also ends cycles.
    const auto [known, is_new] = read_.try_emplace(directory);
    if (!is_new) return known->second;
    ObjectPlaces places;
    for (const std::string& entry : graph_.EntriesOf(directory)) {
      std::optional<base::Error> repeat = AddEntry(entry, places);
      if (!repeat) continue;
      repeat->message.insert(0, "Kustomize cannot build " + ShownPath(directory) + ": ");
      repeats_.push_back(std::move(*repeat));
      return known->second;
    }
    return known->second = std::move(places);
  }

  base::ErrorList Take() { return std::move(repeats_); }

 private:
  std::optional<base::Error> AddEntry(const std::string& entry, ObjectPlaces& places) {
    if (files_.IsOmitted(entry)) return std::nullopt;
    if (!IsFile(entry)) {
      const std::string base = AbsolutePath(entry);
      if (!graph_.IsBuildable(base) || graph_.HasPatches(base)) return std::nullopt;
      return places.Add(Read(base));
    }
    input::DocumentStream stream({{.path = ShownPath(entry), .kustomized = true}},
                                 {.keep_limit = 0});
    for (input::Document object; stream.Next(&object);) {
      if (auto repeat = places.Add(object)) return repeat;
    }
    return std::nullopt;
  }

  Graph& graph_;
  RepositoryFiles& files_;
  std::map<std::string, ObjectPlaces> read_;
  base::ErrorList repeats_;
};

// A hook may stand in for an object of its name, and Helm skips what exists already of `crds/`.
bool MayRepeatInChart(const input::Document& object) {
  const doc::Value annotations = FieldAt(object.root, {"metadata", "annotations"});
  return object.name().empty() || !annotations.StringAt("helm.sh/hook").empty() ||
         !annotations.StringAt("argocd.argoproj.io/hook").empty() ||
         (object.role == input::DocumentRole::kCrd &&
          object.file.find("templates/") == std::string_view::npos);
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

std::optional<base::Error> ObjectPlaces::Add(const std::string& id, const Place& place) {
  const auto [first, is_new] = places_.try_emplace(id, place);
  if (is_new) return std::nullopt;
  return RepeatError(place.name, first->second.span, place.span);
}

std::optional<base::Error> ObjectPlaces::Add(const input::Document& object) {
  if (object.name().empty()) return std::nullopt;
  return Add(IdOfObject(object.api_version, object), {KindAndName(object), object.Locate({})});
}

std::optional<base::Error> ObjectPlaces::Add(const ObjectPlaces& others) {
  for (const auto& [id, place] : others.places_) {
    if (auto repeat = Add(id, place)) return repeat;
  }
  return std::nullopt;
}

base::ErrorList RepeatsInKustomizations(std::span<const std::string> directories, Graph& graph,
                                        RepositoryFiles& files) {
  KustomizationReader reader(graph, files);
  for (const std::string& directory : directories) reader.Read(directory);
  return reader.Take();
}

base::ErrorList RepeatsInChart(std::vector<input::InputFile> files) {
  return RepeatsInHelmOutput(std::move(files), /*is_piped=*/false);
}

base::ErrorList RepeatsInPipedCharts(const input::InputFile& pipe) {
  if (input::TextWindow start;
      !start.Open(pipe).ok() || start.text().find("# Source: ") == std::string_view::npos)
    return {};
  return RepeatsInHelmOutput({pipe}, /*is_piped=*/true);
}

}  // namespace portcullis::project
