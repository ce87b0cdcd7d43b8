#include "kube/content_digest.h"

#include <cstddef>
#include <string_view>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "functions/crypto.h"
#include "json/json.h"

namespace portcullis::kube {

std::string ContentDigest(const doc::Value& object) {
  if (!object.is_map()) return {};
  base::Arena arena;
  doc::Value metadata = doc::MapAt(object, "metadata");
  const doc::Value annotations = doc::WithoutEntry(arena, doc::MapAt(metadata, "annotations"),
                                                   "deployment.kubernetes.io/revision");
  metadata = doc::WithEntry(arena, metadata, "annotations", annotations);
  for (const std::string_view name : {"resourceVersion", "managedFields"})
    metadata = doc::WithoutEntry(arena, metadata, name);
  doc::Value content = doc::WithEntry(arena, object, "metadata", metadata);
  for (const std::string_view name : {"apiVersion", "kind", "status"})
    content = doc::WithoutEntry(arena, content, name);
  constexpr std::size_t kDigits = 16;
  const auto digest = functions::Sha256(json::ToString(content, {.sort_keys = true}));
  return std::string(digest.view().substr(0, kDigits));
}

}  // namespace portcullis::kube
