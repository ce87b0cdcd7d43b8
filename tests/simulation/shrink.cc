// Reduces a history that breaks an invariant.

#include <cstddef>
#include <functional>
#include <utility>

#include "invariants.h"

namespace portcullis::simulation {

History Shrink(History history, std::uint64_t seed, int invariant, telemetry::Log& log) {
  const auto attempt = [&](const std::function<void(History&)>& change) {
    History smaller = history;
    change(smaller);
    const bool still_fails = Simulate(smaller, seed, log).invariant == invariant;
    if (still_fails) history = std::move(smaller);
    return still_fails;
  };
  for (const auto rule : {&Setup::data, &Setup::password, &Setup::clone, &Setup::mirror}) {
    if (history.setup.*rule != Form::kAbsent)
      attempt([&](History& one) { one.setup.*rule = Form::kAbsent; });
  }
  for (const auto rule : {&Setup::budget, &Setup::owner, &Setup::shared, &Setup::once,
                          &Setup::tombstone, &Setup::restart, &Setup::tenant, &Setup::audit}) {
    if (history.setup.*rule) attempt([&](History& one) { one.setup.*rule = false; });
  }
  if (!history.later_steps.empty()) attempt([](History& one) { one.later_steps.clear(); });
  for (const auto steps : {&History::later_steps, &History::steps}) {
    for (std::size_t count = (history.*steps).size() / 2; count != 0; count /= 2) {
      for (std::size_t at = 0; at + count <= (history.*steps).size();) {
        const auto drop = [&](History& one) {
          const auto first = (one.*steps).begin() + static_cast<std::ptrdiff_t>(at);
          (one.*steps).erase(first, first + static_cast<std::ptrdiff_t>(count));
        };
        if (!attempt(drop)) at += count;
      }
    }
  }
  return history;
}

}  // namespace portcullis::simulation
