#ifndef PORTCULLIS_AUTOGEN_POD_METADATA_H_
#define PORTCULLIS_AUTOGEN_POD_METADATA_H_

// Handles the annotation `portcullis/pod-metadata` of a PolicyException (docs/exceptions.md, "Pod
// controllers"). With it, `object.metadata.labels` on a Deployment means the labels of the Pod
// template, as it does in a policy. The functions are pure, and take the whole exception.

#include <string>
#include <string_view>
#include <vector>

#include "autogen/generate.h"
#include "doc/value.h"

namespace portcullis::autogen {

inline constexpr std::string_view kPodMetadataAnnotation = "portcullis/pod-metadata";

// Returns true if a condition or validation of the exception reads `object.kind` or the Pod
// template. Such an exception already handles Pod controllers, so the annotation changes nothing.
bool IsWrittenForControllers(const doc::Value& exception);

// Returns the mode in which RewriteExpression must rewrite the exception: Author::kPolicy if the
// pod-metadata annotation is in effect, and otherwise Author::kException.
Author AuthorOfException(const doc::Value& exception);

// Adds a warning if the exception has a pod-metadata annotation that has no effect.
void WarnOfUnusablePodMetadata(const doc::Value& exception, std::vector<std::string>& warnings);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_POD_METADATA_H_
