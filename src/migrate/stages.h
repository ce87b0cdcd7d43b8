#ifndef PORTCULLIS_MIGRATE_STAGES_H_
#define PORTCULLIS_MIGRATE_STAGES_H_

// Builds the complete chart values for each stage of a migration through Git
// (docs/reference/migrate.md). The functions are pure.

#include <array>
#include <cstdint>
#include <string_view>

#include "migrate/installation.h"
#include "migrate/values.h"

namespace portcullis::migrate {

enum class Stage : std::uint8_t {
  kObserve,
  kEnforce,
  kControllers,
  kWithoutKyverno,
  kWithoutPrediction
};
inline constexpr std::array kStages = {Stage::kObserve, Stage::kEnforce, Stage::kControllers,
                                       Stage::kWithoutKyverno, Stage::kWithoutPrediction};

std::string_view FileOf(Stage stage);
Value StageValues(const ChartValues& values, Stage stage, base::Arena& arena);

// Returns whether the webhook's Deployment has the values of that stage. Its rollout may be
// unfinished.
bool HasStage(const Portcullis& installed, Stage stage);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_STAGES_H_
