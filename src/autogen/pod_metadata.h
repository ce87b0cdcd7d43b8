#ifndef PORTCULLIS_AUTOGEN_POD_METADATA_H_
#define PORTCULLIS_AUTOGEN_POD_METADATA_H_

// The annotation `portcullis/pod-metadata` of a PolicyException (docs/exceptions.md, "Pod
// controllers"). With it, `object.metadata.labels` on a Deployment means the labels of the Pod
// template, as it does in a policy. Pure functions, which take the whole exception.

#include <string>
#include <string_view>
#include <vector>

#include "autogen/generate.h"
#include "doc/value.h"

namespace portcullis::autogen {

inline constexpr std::string_view kPodMetadataAnnotation = "portcullis/pod-metadata";

// Whether one of its conditions or validations reads `object.kind` or the Pod template. Its author
// has then thought of controllers, and the annotation changes nothing.
bool IsWrittenForControllers(const doc::Value& exception);

// How RewriteExpression must read the exception: as Author::kPolicy if the annotation is in effect.
Author AuthorOfException(const doc::Value& exception);

// Adds a warning if the exception has the annotation, but it has no effect.
void WarnOfUnusablePodMetadata(const doc::Value& exception, std::vector<std::string>& warnings);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_POD_METADATA_H_
