#ifndef PORTCULLIS_MIGRATE_PREDICTION_END_H_
#define PORTCULLIS_MIGRATE_PREDICTION_END_H_

// What the last step of a migration means for a cluster: the controllers then no longer predict
// Kyverno (docs/migrating-from-kyverno.md). Only reads; blocks.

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

// `portcullis` has its webhook, and `view` the policies and settings of that installation.
base::Result<std::vector<Effect>> EffectsOfEndingPrediction(background::ClusterClient& client,
                                                            const Portcullis& portcullis,
                                                            background::PolicyView view);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PREDICTION_END_H_
