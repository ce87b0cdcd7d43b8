#include "background/triggers/model/trigger_version.h"

#include <string_view>

#include "background/cluster/objects.h"
#include "background/triggers/model/downstream.h"

namespace portcullis::background {

TriggerVersion TriggerVersion::Of(const doc::Value& trigger) {
  base::Arena arena;
  doc::Value written = WithMetadata(trigger, "finalizers", {}, arena);
  // Kubernetes counts a workload's rollouts in an annotation, which starts again at 1 in a new one.
  for (const std::string_view key :
       {"kubectl.kubernetes.io/last-applied-configuration", "deployment.kubernetes.io/revision",
        "deprecated.daemonset.template.generation"})
    written = WithAnnotation(written, key, {}, arena);
  const doc::Value content = ContentOf(written, arena);
  return {.metadata = HashOf(MapAt(content, "metadata")),
          .content = HashOf(doc::WithoutEntry(arena, content, "metadata")),
          .generation = IntegerAt(trigger, {"metadata", "generation"}),
          .created = CreationOf(trigger).seconds,
          .uid = HashOf(doc::Value::String(MetadataField(trigger, "uid")))};
}

bool TriggerVersion::HasUid(std::string_view text) const {
  return uid == HashOf(doc::Value::String(text));
}

}  // namespace portcullis::background
