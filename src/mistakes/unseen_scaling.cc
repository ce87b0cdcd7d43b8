#include "mistakes/unseen_scaling.h"

#include <algorithm>
#include <set>
#include <string>

#include "analysis/analysis.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "mistakes/matched_objects.h"
#include "model/cel_spec.h"
#include "model/field_names.h"
#include "webhooks/needs.h"

namespace portcullis::mistakes {
namespace {

bool ValidatesReplicas(const doc::Value& policy) {
  const auto decides = [](const std::string& place) {
    return !analysis::IsMessage(place) &&
           (place.starts_with(model::field::kValidations) || place.starts_with("variables"));
  };
  return std::ranges::any_of(analysis::RulesOf(policy), [&](const analysis::Rule& rule) {
    const auto read = rule.reads.find("object/spec/replicas");
    return rule.type == analysis::Type::kValidate && !webhooks::SkipsAdmission(rule.spec) &&
           read != rule.reads.end() && std::ranges::any_of(read->second.places, decides);
  });
}

}  // namespace

base::ErrorList FindUnseenScaling(const doc::Value& policy, const world::PolicySources& policies,
                                  const schema::TypeTable& types) {
  const doc::Value spec = doc::MapAt(policy, "spec");
  if (!model::CelSpec(spec).constraints() || !ValidatesReplicas(policy)) return {};
  std::set<std::string> unseen;
  for (const schema::Kind* kind : KindsOfConstraints(spec, types)) {
    if (kind == nullptr || kind->FindSubresource("scale") == nullptr) continue;
    const match::GroupVersionResource resource{kind->group, kind->version, kind->plural};
    const auto sees_scaling = [&](const world::PolicySource& other) {
      const doc::Value& root = other.document.root;
      return other.loaded &&
             MatchesRequest(doc::MapAt(root, "spec"), match::Operation::kUpdate, resource,
                            "scale") &&
             ValidatesReplicas(root);
    };
    if (MatchesRequest(spec, match::Operation::kUpdate, resource) &&
        std::ranges::none_of(policies.all(), sees_scaling))
      unseen.insert(std::string(kind->plural) + "/scale");
  }
  if (unseen.empty()) return {};
  base::Error warning(base::ErrorCode::kInvalid,
                      "the policy reads spec.replicas, but does not see the request with which "
                      "`kubectl scale` changes it",
                      "spec.matchConstraints.resourceRules");
  warning.hint = "also match " + base::Join(unseen) +
                 ", here or in a second policy; a Scale has no labels and no "
                 "template, and omits zero replicas, so read `object.spec.?replicas.orValue(0)`";
  return {warning};
}

}  // namespace portcullis::mistakes
