#ifndef PORTCULLIS_PIPELINE_CLUSTER_OBJECT_CHECK_H_
#define PORTCULLIS_PIPELINE_CLUSTER_OBJECT_CHECK_H_

// Evaluates a stored object for `scan` and `apply --cluster`. A scan validates the object as it is
// stored, and previews mutations separately: a mutation that was never applied must not hide a
// violation. One thread.

#include <optional>

#include "engine/manifest.h"
#include "pipeline/cluster/live_cluster.h"

namespace portcullis::pipeline {

class ObjectCheck {
 public:
  // All are borrowed.
  ObjectCheck(const Options& options, LiveCluster& cluster, const engine::RequestFacts& facts);

  // Valid until the next call. Nothing: the failure was reported. `secrets`, if given, learns the
  // values that the result may contain.
  std::optional<engine::ManifestResult> Run(const doc::Value& object,
                                            const engine::Options& options,
                                            input::SecretMask* secrets = nullptr);
  // The kind of the following objects; borrowed.
  void set_resource(const background::ApiResource& resource) { resource_ = &resource; }

 private:
  base::Result<engine::Answer> Evaluate(const doc::Value& object, const engine::Options& options);
  base::Result<engine::Answer> EvaluatePart(engine::Part part,
                                            const match::AdmissionRequest& request,
                                            engine::Options options);
  void MaskRow(policy::ResultRow& row);

  const Options& options_;
  LiveCluster& cluster_;
  engine::RequestFacts facts_;
  const background::ApiResource* resource_ = nullptr;
  background::Evaluator validator_;
  background::Evaluator mutator_;
  bool previews_mutations_ = false;
  base::Arena arena_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_OBJECT_CHECK_H_
