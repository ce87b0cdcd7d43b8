#include "baseline/patch_targets.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "base/strings.h"
#include "doc/accessors.h"
#include "go/regex.h"
#include "go/text.h"
#include "input/document_stream.h"
#include "project/system/paths.h"

namespace portcullis::baseline {
namespace {

bool MatchesTargetPattern(std::string_view pattern, std::string_view text) {
  if (pattern.empty()) return true;
  const auto regex = go::Regex::Compile(pattern);
  return regex.ok() && (*regex)->FullMatch(text);
}

// Returns true if the labels match a selector of KEY=VALUE terms. A selector with any other term
// matches nothing, so the target's kind stays unknown.
bool MatchesTargetSelector(std::string_view selector, const doc::Value& labels) {
  return std::ranges::all_of(base::SplitNonEmpty(selector, ','), [&](std::string_view term) {
    const std::vector<std::string_view> sides = base::SplitNonEmpty(term, '=');
    return sides.size() == 2 && labels.StringAt(go::TrimSpace(sides[0])) == go::TrimSpace(sides[1]);
  });
}

}  // namespace

PatchTargets::PatchTargets(project::Graph& graph, const std::string& directory,
                           const std::string& edits) {
  const project::KustomizeBuild build(graph, directory, edits);
  std::set<std::string> paths = build.paths();
  for (const project::Kustomization* one : build.kustomizations()) {
    // Skip patch files: a merge patch looks like an object, but does not define one.
    for (const project::Kustomization::File& file : one->files) paths.erase(file.path);
    for (const auto& [key, kind] :
         {std::pair{"configMapGenerator", "ConfigMap"}, std::pair{"secretGenerator", "Secret"}}) {
      for (const doc::Value& generator : doc::Items(one->root, key))
        objects_.push_back({kind, generator, doc::FieldAt(generator, {"options"})});
    }
  }
  for (const std::string& path : paths) {
    if (!project::IsFile(path)) continue;
    input::DocumentStream stream({{.path = path, .may_repeat_keys = true}}, {.arena = &arena_});
    for (input::Document object; stream.Next(&object);) {
      if (object.kind != "ConfigMap" && object.kind != "Secret") continue;
      const doc::Value metadata = doc::FieldAt(object.root, {"metadata"});
      objects_.push_back({std::string(object.kind), metadata, metadata});
    }
  }
}

TargetKind PatchTargets::KindOf(const doc::Value& target) const {
  std::set<std::string_view> kinds;
  for (const Object& object : objects_) {
    const std::string_view ns = object.identity.StringAt("namespace");
    if (MatchesTargetPattern(target.StringAt("kind"), object.kind) &&
        MatchesTargetPattern(target.StringAt("name"), object.identity.StringAt("name")) &&
        (ns.empty() || MatchesTargetPattern(target.StringAt("namespace"), ns)) &&
        MatchesTargetSelector(target.StringAt("labelSelector"),
                              doc::FieldAt(object.metadata, {"labels"})) &&
        MatchesTargetSelector(target.StringAt("annotationSelector"),
                              doc::FieldAt(object.metadata, {"annotations"})))
      kinds.insert(object.kind);
  }
  if (kinds.size() != 1) return TargetKind::kUnknown;
  return kinds.contains("Secret") ? TargetKind::kSecret : TargetKind::kConfigMap;
}

}  // namespace portcullis::baseline
