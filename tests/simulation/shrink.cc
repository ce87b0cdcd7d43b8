// Reduces a history that breaks an invariant.

#include <cstddef>
#include <functional>
#include <utility>

#include "invariants.h"

namespace portcullis::simulation {

namespace {

// A function that tries a change of `history`, and keeps it if the invariant is still broken.
template <typename AnyHistory>
auto AttemptOn(AnyHistory& history, std::uint64_t seed, int invariant, telemetry::Log& log) {
  return [&history, seed, invariant, &log](const std::function<void(AnyHistory&)>& change) {
    AnyHistory smaller = history;
    change(smaller);
    const bool still_fails = Simulate(smaller, seed, log).invariant == invariant;
    if (still_fails) history = std::move(smaller);
    return still_fails;
  };
}

template <typename AnyHistory, typename Steps, typename Attempt>
void DropSteps(const AnyHistory& history, Steps AnyHistory::* steps, const Attempt& attempt) {
  for (std::size_t count = (history.*steps).size() / 2; count != 0; count /= 2) {
    for (std::size_t at = 0; at + count <= (history.*steps).size();) {
      const auto drop = [&](AnyHistory& one) {
        const auto first = (one.*steps).begin() + static_cast<std::ptrdiff_t>(at);
        (one.*steps).erase(first, first + static_cast<std::ptrdiff_t>(count));
      };
      if (!attempt(drop)) at += count;
    }
  }
}

}  // namespace

History Shrink(History history, std::uint64_t seed, int invariant, telemetry::Log& log) {
  const auto attempt = AttemptOn(history, seed, invariant, log);
  for (const auto rule : {&Setup::data, &Setup::password, &Setup::clone, &Setup::mirror}) {
    if (history.setup.*rule != Form::kAbsent)
      attempt([&](History& one) { one.setup.*rule = Form::kAbsent; });
  }
  for (const auto rule : {&Setup::budget, &Setup::owner, &Setup::shared, &Setup::once,
                          &Setup::tombstone, &Setup::restart, &Setup::tenant, &Setup::audit}) {
    if (history.setup.*rule) attempt([&](History& one) { one.setup.*rule = false; });
  }
  if (!history.later_steps.empty()) attempt([](History& one) { one.later_steps.clear(); });
  for (const auto steps : {&History::later_steps, &History::steps})
    DropSteps(history, steps, attempt);
  return history;
}

TeamHistory Shrink(TeamHistory history, std::uint64_t seed, int invariant, telemetry::Log& log) {
  DropSteps(history, &TeamHistory::steps, AttemptOn(history, seed, invariant, log));
  return history;
}

ChangeHistory Shrink(ChangeHistory history, std::uint64_t seed, int invariant,
                     telemetry::Log& log) {
  DropSteps(history, &ChangeHistory::steps, AttemptOn(history, seed, invariant, log));
  return history;
}

TenantHistory Shrink(TenantHistory history, std::uint64_t seed, int invariant,
                     telemetry::Log& log) {
  DropSteps(history, &TenantHistory::steps, AttemptOn(history, seed, invariant, log));
  return history;
}

MemberHistory Shrink(MemberHistory history, std::uint64_t seed, int invariant,
                     telemetry::Log& log) {
  DropSteps(history, &MemberHistory::steps, AttemptOn(history, seed, invariant, log));
  return history;
}

NamespaceHistory Shrink(NamespaceHistory history, std::uint64_t seed, int invariant,
                        telemetry::Log& log) {
  DropSteps(history, &NamespaceHistory::steps, AttemptOn(history, seed, invariant, log));
  return history;
}

ShareHistory Shrink(ShareHistory history, std::uint64_t seed, int invariant, telemetry::Log& log) {
  DropSteps(history, &ShareHistory::steps, AttemptOn(history, seed, invariant, log));
  return history;
}

CallerHistory Shrink(CallerHistory history, std::uint64_t seed, int invariant,
                     telemetry::Log& log) {
  DropSteps(history, &CallerHistory::steps, AttemptOn(history, seed, invariant, log));
  return history;
}

}  // namespace portcullis::simulation
