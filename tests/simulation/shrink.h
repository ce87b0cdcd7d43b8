#ifndef PORTCULLIS_TESTS_SIMULATION_SHRINK_H_
#define PORTCULLIS_TESTS_SIMULATION_SHRINK_H_

// Reduces a history that breaks a promise.

#include <cstddef>
#include <cstdint>
#include <string>
#include <type_traits>
#include <utility>

#include "play.h"

namespace portcullis::simulation {

// Returns a history with fewer steps and rules that breaks the same promise with this seed.
template <typename AnyHistory>
AnyHistory Shrink(AnyHistory history, std::uint64_t seed, const std::string& promise,
                  telemetry::Log& log) {
  // Tries a change of the history, and keeps it if the promise is still broken.
  const auto attempt = [&](const auto& change) {
    AnyHistory smaller = history;
    change(smaller);
    const bool still_fails = Play(smaller, seed, log).verdict.broken.contains(promise);
    if (still_fails) history = std::move(smaller);
    return still_fails;
  };
  const auto drop_steps = [&](auto steps) {
    for (std::size_t count = (history.*steps).size() / 2; count != 0; count /= 2) {
      for (std::size_t at = 0; at + count <= (history.*steps).size();) {
        const auto drop = [&](AnyHistory& one) {
          const auto first = (one.*steps).begin() + static_cast<std::ptrdiff_t>(at);
          (one.*steps).erase(first, first + static_cast<std::ptrdiff_t>(count));
        };
        if (!attempt(drop)) at += count;
      }
    }
  };
  if constexpr (std::is_same_v<AnyHistory, History>) {
    for (const auto rule : {&Setup::data, &Setup::password, &Setup::clone, &Setup::mirror}) {
      if (history.setup.*rule != Form::kAbsent)
        attempt([&](History& one) { one.setup.*rule = Form::kAbsent; });
    }
    for (const auto rule : {&Setup::budget, &Setup::owner, &Setup::shared, &Setup::once,
                            &Setup::tombstone, &Setup::restart, &Setup::tenant, &Setup::audit}) {
      if (history.setup.*rule) attempt([&](History& one) { one.setup.*rule = false; });
    }
    if (!history.later_steps.empty()) attempt([](History& one) { one.later_steps.clear(); });
    drop_steps(&History::later_steps);
  }
  drop_steps(&AnyHistory::steps);
  return history;
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_SHRINK_H_
