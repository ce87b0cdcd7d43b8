#include "autogen/excluded_names.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/join.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "model/cel_spec.h"

namespace portcullis::autogen {
namespace {

// Removes `part` and the dash after it from the start of `text`. Returns false if they are not
// there.
bool ConsumeNamePart(std::string_view& text, std::string_view part) {
  if (!text.starts_with(part) || !text.substr(part.size()).starts_with('-')) return false;
  text.remove_prefix(part.size() + 1);
  return true;
}

// Returns true if the Pod has the `generateName` that a workload of this name gives to its Pods.
bool IsPodOfWorkload(const doc::Value& pod, std::string_view workload) {
  const doc::Value metadata = doc::MapAt(pod, "metadata");
  std::string_view rest = metadata.StringAt("generateName");
  if (!ConsumeNamePart(rest, workload)) return false;
  const std::string_view hash = doc::MapAt(metadata, "labels").StringAt("pod-template-hash");
  return rest.empty() || (ConsumeNamePart(rest, hash) && rest.empty());
}

}  // namespace

bool Excludes(const match::Rule& rule, const match::AdmissionRequest& request) {
  if (!rule.MatchesResource(request, request.resource)) return false;
  if (rule.MatchesName(request.name)) return true;
  return request.name.empty() && request.operation == match::Operation::kCreate &&
         request.resource.group.empty() && request.resource.resource == "pods" &&
         std::ranges::any_of(rule.resource_names, [&](const std::string& name) {
           return IsPodOfWorkload(request.object, name);
         });
}

std::string ExcludedPodsCondition(const doc::Value& constraints) {
  match::AdmissionRequest creation;
  creation.resource = {"", "v1", "pods"};
  creation.ns = "default";
  creation.operation = match::Operation::kCreate;
  std::vector<std::string> names;
  for (const doc::Value& written : model::Constraints(constraints).excluded_rules()) {
    const match::Rule rule = match::Rule::FromValue(written);
    if (!rule.MatchesResource(creation, creation.resource)) continue;
    for (const std::string& name : rule.resource_names) names.push_back(go::GoQuote(name));
  }
  if (names.empty()) return {};
  return "!(request.operation == 'CREATE' && request.resource.group == '' && "
         "request.resource.resource == 'pods' && request.?name.orValue('') == '' && [" +
         base::Join(names, ", ") +
         "].exists(n, object.metadata.?generateName.orValue('') in [n + '-', n + '-' + "
         "string(object.metadata.?labels[?'pod-template-hash'].orValue('')) + '-']))";
}

}  // namespace portcullis::autogen
