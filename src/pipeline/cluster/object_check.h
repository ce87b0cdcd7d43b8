#ifndef PORTCULLIS_PIPELINE_CLUSTER_OBJECT_CHECK_H_
#define PORTCULLIS_PIPELINE_CLUSTER_OBJECT_CHECK_H_

// Evaluates a stored object for `scan` and `apply --cluster`. A scan validates the object as it is
// stored, and previews mutations separately, because a mutation that was never applied must not
// hide a violation. It is not thread-safe.

#include <optional>

#include "engine/manifest.h"
#include "pipeline/cluster/live_cluster.h"

namespace portcullis::pipeline {

class ObjectCheck {
 public:
  // All arguments must outlive this object.
  ObjectCheck(const Options& options, LiveCluster& cluster, const engine::RequestFacts& facts);

  // Evaluates the object. The result is valid until the next call. On failure, reports the error
  // and returns nullopt. `secrets`, if given, receives the secret values that the result may
  // contain.
  std::optional<engine::ManifestResult> Run(const doc::Value& object,
                                            const engine::Options& options,
                                            input::SecretMask* secrets = nullptr);
  // Sets the API resource of the objects that Run gets next. `resource` must outlive those calls.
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
