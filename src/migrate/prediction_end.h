#ifndef PORTCULLIS_MIGRATE_PREDICTION_END_H_
#define PORTCULLIS_MIGRATE_PREDICTION_END_H_

// Lists the effects of the last step of a migration, after which the controllers no longer predict
// what Kyverno would do (docs/migrating-from-kyverno.md). The functions only read, and block on
// the API server.

#include <string>
#include <string_view>
#include <vector>

#include "background/evaluator.h"
#include "migrate/installation.h"

namespace portcullis::migrate {

struct Effect {
  std::string_view type;  // "held", "change", "unknown" or "rule"
  std::string subject;
  std::string message;
  std::string advice;
};

// `portcullis` must have its webhook Deployment. `view` holds the policies and settings of that
// installation.
base::Result<std::vector<Effect>> EffectsOfEndingPrediction(background::ClusterClient& client,
                                                            const Portcullis& portcullis,
                                                            background::PolicyView view);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PREDICTION_END_H_
