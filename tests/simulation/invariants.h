#ifndef PORTCULLIS_TESTS_SIMULATION_INVARIANTS_H_
#define PORTCULLIS_TESTS_SIMULATION_INVARIANTS_H_

// Plays a history, and judges the nine invariants of README.md from the API server's log of writes.
// It has its own model of the policies, and never asks the controllers' code what they should do.

#include <cstdint>
#include <map>
#include <string>

#include "history.h"

namespace portcullis::simulation {

struct Verdict {
  int invariant = 0;  // the first that is broken; 0: none
  std::string problem = {};
  std::uint64_t trace = 0;  // a hash of all writes, their times and what was listed
  std::string writes = {};  // those outside our namespace, one on each line
  std::string listed = {};  // what `portcullis triggers list` has shown at rest
  // How often each excuse and each documented cause was needed.
  std::map<std::string, unsigned> allowances = {};
};

// `seed` chooses the order of threads, and which calls are late or fail. `log` is borrowed.
Verdict Simulate(const History& history, std::uint64_t seed, telemetry::Log& log);

// A history with fewer steps and rules that breaks the same invariant with this seed.
History Shrink(History history, std::uint64_t seed, int invariant, telemetry::Log& log);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_INVARIANTS_H_
