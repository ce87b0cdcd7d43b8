#ifndef PORTCULLIS_PROJECT_GITOPS_FLUX_VALUES_H_
#define PORTCULLIS_PROJECT_GITOPS_FLUX_VALUES_H_

// Merges the `valuesFrom` and `values` of a HelmRelease as helm-controller does. One thread.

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
  // `values` is the HelmRelease's `spec.values`, and is borrowed.
  explicit FluxValues(const doc::Value& values)
      : inline_(values.is_map() ? values : doc::Value::EmptyMap()) {}

  // Merges one entry of `valuesFrom`. `text` is the data in its ConfigMap or Secret. Returns false
  // if Flux would not read that as one value or one map of values.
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
  std::vector<Integer> integers_;  // that a targetPath has set
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_FLUX_VALUES_H_
