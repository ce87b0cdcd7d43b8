#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_JUDGE_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_JUDGE_H_

// Judges a finished history by the promises of ../README.md. The judge sees only objects, users'
// writes and time. It never asks the controllers' code, the journal or the Lease.

#include <map>
#include <string>
#include <string_view>

#include "api_server.h"
#include "judge/evidence.h"

namespace portcullis::simulation {

struct Verdict {
  // The first problem of each broken promise, by the promise's name.
  std::map<std::string, std::string> broken;
  // How often each of the contract's cases has occurred.
  std::map<std::string, unsigned> cases;

  void Break(const std::string& promise, const std::string& problem) {
    broken.emplace(promise, problem);
  }
  // Counts the case if it applies, and returns `applies`.
  bool Count(std::string_view name, bool applies = true) {
    if (applies) ++cases[std::string(name)];
    return applies;
  }
};

Verdict Judge(ApiServer& server, const Evidence& evidence);

// The parts of Judge.
class Timeline;
// Judges each write of the controllers to a generated object or to somebody else's.
void JudgeWrites(const Timeline& past, Verdict& verdict);
// Judges the losses of data that take several writes.
void JudgeLosses(const Timeline& past, Verdict& verdict);
// Judges the synchronized objects and the reports at the end.
void JudgeRest(const Timeline& past, Verdict& verdict);
// Judges the rules that run once for each request.
void JudgeRequests(const Timeline& past, Verdict& verdict);
// Judges when the controllers write: in a pause, in a backlog and at rest.
void JudgeTiming(const Timeline& past, Verdict& verdict);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_JUDGE_H_
