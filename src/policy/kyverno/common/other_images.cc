#include "policy/kyverno/common/other_images.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "doc/accessors.h"

namespace portcullis::policy::kyverno {
namespace {

// Returns all containers of a Pod, or of a built-in workload's Pod template.
std::vector<doc::Value> ContainersOfWorkload(const doc::Value& object) {
  doc::Value spec = doc::MapAt(object, "spec");
  for (const char* step : {"jobTemplate", "template"}) {
    if (const doc::Value inner = doc::FieldAt(spec, {step, "spec"}); inner.is_map()) spec = inner;
  }
  std::vector<doc::Value> out;
  for (const char* list : {"initContainers", "containers", "ephemeralContainers"}) {
    const std::span<const doc::Value> items = doc::Items(spec, list);
    out.insert(out.end(), items.begin(), items.end());
  }
  return out;
}

// Returns true if the selector names the container. A selector without a name is meant for any
// container whose image is from its repository.
bool IsMeantFor(const ContainerSelector& selector, const doc::Value& container) {
  if (!selector.name.empty()) return container.StringAt("name") == selector.name;
  return ContainerSelector{{}, selector.repository, {}, {}}.Matches(container);
}

std::string ImageOfSelector(const ContainerSelector& selector) {
  if (!selector.digest.empty()) return selector.repository + "@" + selector.digest;
  return selector.tag.empty() ? selector.repository : selector.repository + ":" + selector.tag;
}

}  // namespace

void ExplainOtherImages(std::span<const ExceptionScope* const> exceptions,
                        const RequestContext& context, WithheldList& withheld) {
  if (exceptions.empty()) return;
  const std::vector<doc::Value> containers = ContainersOfWorkload(context.request.object);
  for (const ExceptionScope* exception : exceptions) {
    if (!exception->Covers(context.request)) continue;
    for (const doc::Value& container : containers) {
      const auto matches = [&](const ContainerSelector& one) { return one.Matches(container); };
      const auto is_meant = [&](const ContainerSelector& one) {
        return IsMeantFor(one, container);
      };
      const auto meant = std::ranges::find_if(exception->containers, is_meant);
      if (meant == exception->containers.end() ||
          std::ranges::any_of(exception->containers, matches))
        continue;
      const std::string_view text = context.arena.Join(
          {exception->key, ": the container ", container.StringAt("name"), " has the image ",
           container.StringAt("image"), ", but the exception is for ", ImageOfSelector(*meant)});
      withheld.push_back({.text = text, .is_mismatch = true});
    }
  }
}

}  // namespace portcullis::policy::kyverno
