#include "controllers/classic_kinds.h"

#include "doc/edit.h"
#include "policy/kyverno/classic/existing.h"

namespace portcullis::controllers {

std::vector<doc::Value> FiltersOf(const doc::Value& block) {
  std::vector<doc::Value> out = {block};
  for (const std::string_view list : {"any", "all"}) {
    for (const doc::Value& filter : doc::Items(block, list)) out.push_back(filter);
  }
  return out;
}

std::vector<KindResource> ResourcesOfKind(std::string_view kind, const schema::TypeTable& types) {
  const auto pattern = policy::kyverno::classic::KindPattern::Parse(kind);
  std::vector<KindResource> out;
  if ((pattern.kind + pattern.subresource).find_first_of("*?") != std::string::npos) return out;
  for (const schema::Kind* one : KindsMatching(pattern, types)) {
    out.push_back({std::string(one->group), std::string(one->version), std::string(one->plural)});
    if (!pattern.subresource.empty()) out.back().resource.append("/").append(pattern.subresource);
  }
  return out;
}

}  // namespace portcullis::controllers
