#include "background/triggers/model/trigger_version.h"

#include "background/cluster/objects.h"
#include "background/triggers/model/downstream.h"

namespace portcullis::background {

TriggerVersion TriggerVersion::Of(const doc::Value& trigger) {
  base::Arena arena;
  const doc::Value written =
      WithAnnotation(WithMetadata(trigger, "finalizers", {}, arena),
                     "kubectl.kubernetes.io/last-applied-configuration", {}, arena);
  const doc::Value content = ContentOf(written, arena);
  return {.metadata = HashOf(MapAt(content, "metadata")),
          .content = HashOf(doc::WithoutEntry(arena, content, "metadata")),
          .generation = IntegerAt(trigger, {"metadata", "generation"}),
          .created = CreationOf(trigger).seconds};
}

}  // namespace portcullis::background
