#include "autogen/pod_metadata.h"

#include <algorithm>

#include "autogen/mover.h"
#include "doc/accessors.h"
#include "model/cel_spec.h"

namespace portcullis::autogen {
namespace {

// Returns the value of the pod-metadata annotation: "false" if it is missing, and "" if it is not a
// string.
std::string_view PodMetadataValue(const doc::Value& exception) {
  const doc::Value annotations = doc::MapAt(exception, {"metadata", "annotations"});
  return annotations.Find(kPodMetadataAnnotation) == nullptr
             ? "false"
             : annotations.StringAt(kPodMetadataAnnotation);
}

// Returns why the pod-metadata annotation has no effect, or "" if it is in effect.
std::string_view WhyNoPodMetadata(const doc::Value& exception) {
  if (PodMetadataValue(exception) != "true") return R"(its value must be the string "true")";
  if (!exception.StringAt("apiVersion").starts_with("policies.kyverno.io/"))
    return "it is only for exceptions of the API group policies.kyverno.io";
  if (IsWrittenForControllers(exception))
    return "the exception reads object.kind or the Pod template itself";
  return {};
}

}  // namespace

bool IsWrittenForControllers(const doc::Value& exception) {
  const auto is_for_controllers = [](const doc::Value& item) {
    return Mover(Group::kDefaults, Author::kException)
        .Move(item.StringAt("expression"))
        .is_for_controllers;
  };
  const auto spec = model::CelSpec::Of(exception);
  return std::ranges::any_of(spec.match_conditions(), is_for_controllers) ||
         std::ranges::any_of(spec.validations(), is_for_controllers);
}

Author AuthorOfException(const doc::Value& exception) {
  return WhyNoPodMetadata(exception).empty() ? Author::kPolicy : Author::kException;
}

void WarnOfUnusablePodMetadata(const doc::Value& exception, std::vector<std::string>& warnings) {
  if (PodMetadataValue(exception) == "false") return;
  if (const std::string_view why = WhyNoPodMetadata(exception); !why.empty())
    warnings.push_back("the annotation " + std::string(kPodMetadataAnnotation) +
                       " has no effect: " + std::string(why));
}

}  // namespace portcullis::autogen
