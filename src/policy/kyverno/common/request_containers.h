#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_REQUEST_CONTAINERS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_REQUEST_CONTAINERS_H_

// Finds the containers in the objects of a request, and compares them with the exceptions for
// containers (docs/reference/evaluation/containers.md). The functions are thread-safe.

#include <set>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "doc/path.h"
#include "doc/value.h"
#include "functions/image_reference.h"
#include "match/request.h"
#include "policy/kyverno/common/exception_scope.h"

namespace portcullis::policy::kyverno {

inline constexpr std::string_view kListsOfContainers[] = {"initContainers", "containers",
                                                          "ephemeralContainers"};

// Calls `visit` with each Pod spec of the object and its path. A Pod spec is any map with
// `containers`.
void VisitPodSpecsOf(const doc::Value& object,
                     absl::FunctionRef<void(const doc::Value&, const doc::Path&)> visit);

// Returns true if `test` holds for any container of the object.
bool HasContainer(const doc::Value& object, absl::FunctionRef<bool(const doc::Value&)> test);

// Returns true if one of the exception's selectors matches the container.
bool NamesContainer(const ExceptionScope& exception, const doc::Value& container);

// Returns true if the exception covers the request's namespace, and names a container of its new or
// old object. Any other exception has nothing to exempt, so its conditions are not evaluated.
bool NamesContainerOf(const ExceptionScope& exception, const match::AdmissionRequest& request);

// Returns the image's repository in the form of ContainerSelector::repository.
std::string FullRepositoryOf(const functions::ImageReference& image);

// Returns the repositories of all containers in the request's new and old object.
std::set<std::string> RepositoriesOfRequest(const match::AdmissionRequest& request);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_REQUEST_CONTAINERS_H_
