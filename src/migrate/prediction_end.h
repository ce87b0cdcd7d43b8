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

// Returns true if the prediction can change what one of the enabled rules does.
bool AnyRuleNeedsPrediction(const background::Catalog& catalog,
                            const controllers::Selection& enabled);
// Answers that question for an installation, whose journal may know further rules. The arguments
// are those of EffectsOfEndingPrediction.
base::Result<bool> InstallationNeedsPrediction(background::ClusterClient& client,
                                               const Portcullis& portcullis,
                                               const background::PolicyView& view);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PREDICTION_END_H_
