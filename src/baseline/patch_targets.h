#ifndef PORTCULLIS_BASELINE_PATCH_TARGETS_H_
#define PORTCULLIS_BASELINE_PATCH_TARGETS_H_

// Finds out from a kustomization's files, without building it, whether the target of a patch
// selects ConfigMaps or Secrets. Not thread-safe.

#include <cstdint>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "project/graph/build.h"

namespace portcullis::baseline {

enum class TargetKind : std::uint8_t {
  kConfigMap,
  kSecret,
  // The target selects both kinds or neither. For example, it may name an object of a remote base,
  // or use a label that only the build adds.
  kUnknown,
};

class PatchTargets {
 public:
  // Reads the ConfigMaps and Secrets that the build lists or generates.
  PatchTargets(project::Graph& graph, const std::string& directory, const std::string& edits);

  TargetKind KindOf(const doc::Value& target) const;

 private:
  struct Object {
    std::string kind;
    doc::Value identity;  // has `name` and `namespace`
    doc::Value metadata;  // has `labels` and `annotations`
  };

  base::Arena arena_;
  std::vector<Object> objects_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_PATCH_TARGETS_H_
