#ifndef PORTCULLIS_PROJECT_GITOPS_FLUX_VALUES_H_
#define PORTCULLIS_PROJECT_GITOPS_FLUX_VALUES_H_

// Merges the `valuesFrom` and `values` of a Flux HelmRelease as helm-controller does. Call Add for
// each entry of `valuesFrom` in order, and then AddTo. Not thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"
#include "project/render/render.h"

namespace portcullis::project {

class FluxValues {
 public:
  // `values` is the HelmRelease's `spec.values`, and must outlive this object.
  explicit FluxValues(const doc::Value& values)
      : inline_(values.is_map() ? values : doc::Value::EmptyMap()) {}

  // Merges `reference`, an entry of `valuesFrom`. `text` is the data that it selects in its
  // ConfigMap or Secret. Returns false if `text` is not a YAML map or, for an entry with a
  // `targetPath`, if the path or the value cannot be parsed.
  bool Add(const doc::Value& reference, std::string_view text);
  // Adds the merged values to the options for `helm template`.
  void AddTo(HelmOptions& options);

 private:
  struct Integer {
    std::string target;
    doc::Path path;
    doc::Value value;
  };

  base::Arena arena_;
  doc::Value inline_;
  doc::Value merged_ = doc::Value::EmptyMap();
  // The integers that were set through a `targetPath`. They are passed with `--set`, because Helm
  // reads the numbers in a values file as floats.
  std::vector<Integer> integers_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_FLUX_VALUES_H_
