#include "pipeline/inputs/privileged_namespaces.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "doc/accessors.h"
#include "input/source_names.h"
#include "project/gitops/gitops_index.h"
#include "validation/deployment_rules.h"
#include "world/held_objects.h"

namespace portcullis::pipeline {

void PrivilegedNamespaces::Add(std::string_view file, const doc::Value& object) {
  definitions_[std::string(doc::FieldAt(object, {"metadata"}).StringAt("name"))].push_back(
      {std::string(file), validation::EnforcedLevel(object) == podsecurity::Level::kPrivileged});
}

bool PrivilegedNamespaces::Covers(std::string_view name, std::string_view file) const {
  const auto known = definitions_.find(name);
  if (known == definitions_.end() || trusted_.contains(name)) return true;
  const auto nearness = [file](const Definition& one) { return world::NearnessOf(file, one.file); };
  const world::Nearness best = nearness(std::ranges::max(known->second, {}, nearness));
  return best.is_same_environment && best.is_above &&
         std::ranges::all_of(known->second, [&](const Definition& one) {
           // Two renderings of the same source may be deployed to different clusters.
           const bool is_other_form =
               one.file != file && input::RenderedSource(one.file) == input::RenderedSource(file);
           return nearness(one) != best || (one.is_privileged && !is_other_form);
         });
}

}  // namespace portcullis::pipeline
