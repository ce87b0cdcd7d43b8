#ifndef PORTCULLIS_CLI_SCAN_OBJECT_CHECK_H_
#define PORTCULLIS_CLI_SCAN_OBJECT_CHECK_H_

// Evaluates a stored object for `scan` and `apply --cluster`. A scan validates the object as it is
// stored, and previews mutations separately: a mutation that was never applied must not hide a
// violation. One thread.

#include <optional>

#include "cli/scan/live_cluster.h"
#include "engine/manifest.h"

namespace portcullis::cli {

class ObjectCheck {
 public:
  // All are borrowed.
  ObjectCheck(const Args& args, LiveCluster& cluster, const engine::RequestFacts& facts);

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

  const Args& args_;
  LiveCluster& cluster_;
  engine::RequestFacts facts_;
  const background::ApiResource* resource_ = nullptr;
  background::Evaluator validator_;
  background::Evaluator mutator_;
  bool previews_mutations_ = false;
  base::Arena arena_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_SCAN_OBJECT_CHECK_H_
