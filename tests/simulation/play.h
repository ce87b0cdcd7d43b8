#ifndef PORTCULLIS_TESTS_SIMULATION_PLAY_H_
#define PORTCULLIS_TESTS_SIMULATION_PLAY_H_

// Plays a history of any kind, lets the cluster come to rest, and asks the judge.

#include <cstdint>
#include <string>

#include "caller_history.h"
#include "change_history.h"
#include "history.h"
#include "judge/judge.h"
#include "member_history.h"
#include "namespace_history.h"
#include "operator_history.h"
#include "project_history.h"
#include "share_history.h"
#include "team_history.h"
#include "tenant_history.h"

namespace portcullis::simulation {

struct Run {
  Verdict verdict;
  std::uint64_t trace = 0;  // a hash of all writes and their times
  // One line for each write outside our namespace, and for each entry of `triggers list`.
  std::string writes = {};
};

// `seed` chooses the order of threads, and which calls are late or fail. `log` is borrowed.
Run Play(const History& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const TeamHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const ChangeHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const TenantHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const CallerHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const MemberHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const NamespaceHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const ShareHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const ProjectHistory& history, std::uint64_t seed, telemetry::Log& log);
Run Play(const OperatorHistory& history, std::uint64_t seed, telemetry::Log& log);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_PLAY_H_
