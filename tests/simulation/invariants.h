#ifndef PORTCULLIS_TESTS_SIMULATION_INVARIANTS_H_
#define PORTCULLIS_TESTS_SIMULATION_INVARIANTS_H_

// Plays a history, and judges the invariants of README.md from the API server's log of writes.
// It has its own model of the policies, and never asks the controllers' code what they should do.

#include <cstdint>

#include "caller_history.h"
#include "change_history.h"
#include "history.h"
#include "member_history.h"
#include "namespace_history.h"
#include "share_history.h"
#include "team_history.h"
#include "tenant_history.h"
#include "verdict.h"

namespace portcullis::simulation {

// `seed` chooses the order of threads, and which calls are late or fail. `log` is borrowed.
Verdict Simulate(const History& history, std::uint64_t seed, telemetry::Log& log);
Verdict Simulate(const TeamHistory& history, std::uint64_t seed, telemetry::Log& log);
Verdict Simulate(const ChangeHistory& history, std::uint64_t seed, telemetry::Log& log);
Verdict Simulate(const TenantHistory& history, std::uint64_t seed, telemetry::Log& log);
Verdict Simulate(const CallerHistory& history, std::uint64_t seed, telemetry::Log& log);
Verdict Simulate(const MemberHistory& history, std::uint64_t seed, telemetry::Log& log);
Verdict Simulate(const NamespaceHistory& history, std::uint64_t seed, telemetry::Log& log);
Verdict Simulate(const ShareHistory& history, std::uint64_t seed, telemetry::Log& log);

// A history with fewer steps and rules that breaks the same invariant with this seed.
History Shrink(History history, std::uint64_t seed, int invariant, telemetry::Log& log);
TeamHistory Shrink(TeamHistory history, std::uint64_t seed, int invariant, telemetry::Log& log);
ChangeHistory Shrink(ChangeHistory history, std::uint64_t seed, int invariant, telemetry::Log& log);
TenantHistory Shrink(TenantHistory history, std::uint64_t seed, int invariant, telemetry::Log& log);
MemberHistory Shrink(MemberHistory history, std::uint64_t seed, int invariant, telemetry::Log& log);
NamespaceHistory Shrink(NamespaceHistory history, std::uint64_t seed, int invariant,
                        telemetry::Log& log);
ShareHistory Shrink(ShareHistory history, std::uint64_t seed, int invariant, telemetry::Log& log);
CallerHistory Shrink(CallerHistory history, std::uint64_t seed, int invariant, telemetry::Log& log);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_INVARIANTS_H_
