#include "policy/kyverno/common/request_containers.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

#include "base/work_meter.h"
#include "doc/accessors.h"

namespace portcullis::policy::kyverno {
namespace {

using doc::Value;

// Calls `visit` for each Pod spec below `value`. The parsers limit the depth of the recursion.
void VisitPodSpecs(const Value& value, doc::Path& path,
                   absl::FunctionRef<void(const Value&, const doc::Path&)> visit) {
  if (value.is_map() && !doc::Items(value, "containers").empty()) return visit(value, path);
  const auto descend = [&](doc::PathStep step, const Value& child) {
    path.push_back(std::move(step));
    VisitPodSpecs(child, path, visit);
    path.pop_back();
  };
  for (std::size_t i = 0; value.is_list() && i < value.size(); ++i)
    descend(static_cast<std::int64_t>(i), value.as_list()[i]);
  if (!value.is_map()) return;
  for (const doc::MapEntry& entry : value.as_map()) {
    if (entry.key.is_string() && (entry.value.is_map() || entry.value.is_list()))
      descend(std::string(entry.key.as_string()), entry.value);
  }
}

}  // namespace

void VisitPodSpecsOf(const Value& object,
                     absl::FunctionRef<void(const Value&, const doc::Path&)> visit) {
  for (const char* name : {"spec", "template"}) {
    doc::Path path = {name};
    if (const Value* part = doc::Member(object, name)) VisitPodSpecs(*part, path, visit);
  }
}

bool HasContainer(const Value& object, absl::FunctionRef<bool(const Value&)> test) {
  bool found = false;
  VisitPodSpecsOf(object, [&](const Value& spec, const doc::Path& /*path*/) {
    for (const std::string_view list : kListsOfContainers) {
      const std::span<const Value> containers = doc::Items(spec, list);
      found =
          found || (base::CountWork(containers.size()) && std::ranges::any_of(containers, test));
    }
  });
  return found;
}

bool NamesContainer(const ExceptionScope& exception, const Value& container) {
  constexpr std::uint64_t kWorkOfSelector = 32;  // each match parses the image
  for (const ContainerSelector& selector : exception.containers) {
    if (!base::CountWork(kWorkOfSelector)) return false;
    if (selector.Matches(container)) return true;
  }
  return false;
}

bool NamesContainerOf(const ExceptionScope& exception, const match::AdmissionRequest& request) {
  const auto is_named = [&](const Value& one) { return NamesContainer(exception, one); };
  return exception.Covers(request) &&
         (HasContainer(request.object, is_named) || HasContainer(request.old_object, is_named));
}

std::string FullRepositoryOf(const functions::ImageReference& image) {
  return std::string(image.registry == "index.docker.io" ? "docker.io" : image.registry) +
         (image.implied_namespace ? "/library/" : "/") + std::string(image.repository);
}

std::set<std::string> RepositoriesOfRequest(const match::AdmissionRequest& request) {
  std::set<std::string_view> images;
  for (const Value& object : {request.object, request.old_object}) {
    HasContainer(object, [&](const Value& container) {
      images.insert(container.StringAt("image"));
      return false;
    });
  }
  std::set<std::string> out;
  for (const std::string_view image : images) {
    functions::ImageReference parts;
    if (functions::ParseImageReference(image, parts)) out.insert(FullRepositoryOf(parts));
  }
  return out;
}

}  // namespace portcullis::policy::kyverno
