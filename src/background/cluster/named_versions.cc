#include "background/cluster/named_versions.h"

#include <algorithm>
#include <set>

#include "base/join.h"
#include "base/shrink.h"
#include "base/text.h"

namespace portcullis::background {

NamedVersions::NamedVersions(const policy::IndexEntry& index) : kinds_(index.kinds) {
  // The list is limited, because a tenant's policy could name millions of combinations of group,
  // version and resource.
  constexpr std::size_t kMaxNames = 512;
  for (const match::Rule& rule : index.rules) {
    if (all_.size() + rule.groups.size() * rule.versions.size() * rule.resources.size() > kMaxNames)
      continue;
    for (const std::string& group : rule.groups) {
      for (const std::string& version : rule.versions) {
        for (const match::ResourcePattern& pattern : rule.resources)
          all_.push_back({group, version, pattern.resource});
      }
    }
  }
  for (const policy::IndexEntry::KindUse& use : index.kinds)
    all_.push_back({use.group, use.version, use.kind.empty() ? use.pattern : use.kind});
  if (std::ranges::all_of(all_, [](const Named& named) { return named.version == "*"; }))
    all_.clear();
  base::ShrinkToFit(all_);
}

std::string NamedVersions::Problem(const ApiResources& served) const {
  std::set<std::string> missed, reached;
  for (const Named& named : all_) {
    std::set<std::string> others;
    bool has_version = false;
    for (const ResourcePtr& one : served.all()) {
      if ((named.name != one->kind && named.name != one->plural && named.name != "*") ||
          !base::WildcardMatch(named.group, one->group))
        continue;
      const bool is_named = base::WildcardMatch(named.version, one->version);
      (is_named ? reached : others).insert(one->name());
      has_version = has_version || is_named;
    }
    if (!has_version) missed.merge(others);
  }
  std::erase_if(missed, [&](const std::string& name) { return reached.contains(name); });
  if (missed.empty()) return {};
  return "cannot read " + base::Join(missed) +
         ": the cluster serves none of the versions that it names";
}

}  // namespace portcullis::background
