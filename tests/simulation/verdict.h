#ifndef PORTCULLIS_TESTS_SIMULATION_VERDICT_H_
#define PORTCULLIS_TESTS_SIMULATION_VERDICT_H_

// What a judge has found in one history.

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "cluster.h"
#include "known_outcomes.h"

namespace portcullis::simulation {

struct Verdict {
  int invariant = 0;  // the first that is broken; 0: none
  std::string problem = {};
  std::uint64_t trace = 0;  // a hash of all writes, their times and what was listed
  std::string writes = {};  // those outside our namespace, one on each line
  std::string listed = {};  // what `portcullis triggers list` has shown at rest
  // How often each excuse and each documented cause was needed.
  std::map<std::string, unsigned> allowances = {};
  std::set<KnownOutcome> known_outcomes = {};

  void Break(int number, const std::string& text);
  // Counts a documented outcome if it applies, and returns `applies`.
  bool Allow(const std::string& outcome, bool applies);
  // Counts an excuse that applies. Ask only when nothing else allows the outcome.
  bool Excuse(const std::string& outcome, bool applies);
  // Notes a known outcome if it applies, and returns `applies`. Ask only just before Break.
  bool Recognise(KnownOutcome outcome, bool applies);
};

// Adds the writes, the list and the trace at the end of a history that began at `start`.
void Summarize(Cluster& cluster, std::uint64_t start, Verdict& verdict);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_VERDICT_H_
