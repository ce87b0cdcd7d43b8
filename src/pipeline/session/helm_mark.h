#ifndef PORTCULLIS_PIPELINE_SESSION_HELM_MARK_H_
#define PORTCULLIS_PIPELINE_SESSION_HELM_MARK_H_

// Helm 4 adds an annotation to each object that it passes to a post-renderer, and removes it
// afterwards. No cluster sees the annotation, so these functions hide it from policies, and restore
// it for Helm. They have no side effects.

#include <string_view>

#include "base/arena.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::pipeline {

inline constexpr std::string_view kHelmMark = "postrenderer.helm.sh/postrender-filename";

inline doc::Value WithoutHelmMark(const doc::Value& object, base::Arena& arena) {
  if (doc::LookupKeys(object, {"metadata", "annotations", kHelmMark}) == nullptr) return object;
  const doc::Value metadata = doc::MapAt(object, "metadata");
  const doc::Value rest = doc::WithoutEntry(arena, doc::MapAt(metadata, "annotations"), kHelmMark);
  return doc::WithEntry(arena, object, "metadata",
                        rest.size() == 0 ? doc::WithoutEntry(arena, metadata, "annotations")
                                         : doc::WithEntry(arena, metadata, "annotations", rest));
}

// Returns `object` with Helm's annotation copied from `written`, if both objects have annotations.
inline doc::Value WithHelmMark(const doc::Value& object, const doc::Value& written,
                               base::Arena& arena) {
  const doc::Value* mark = doc::LookupKeys(written, {"metadata", "annotations", kHelmMark});
  const doc::Value* annotations = doc::LookupKeys(object, {"metadata", "annotations"});
  if (mark == nullptr || annotations == nullptr || !annotations->is_map()) return object;
  return doc::WithEntry(arena, object, "metadata",
                        doc::WithEntry(arena, doc::MapAt(object, "metadata"), "annotations",
                                       doc::WithEntry(arena, *annotations, kHelmMark, *mark)));
}

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_HELM_MARK_H_
