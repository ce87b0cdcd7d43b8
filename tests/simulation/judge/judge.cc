#include "judge/judge.h"

#include "judge/timeline.h"

namespace portcullis::simulation {

Verdict Judge(ApiServer& server, const Evidence& evidence) {
  const Timeline past(server, evidence);
  Verdict verdict;
  JudgeWrites(past, verdict);
  JudgeLosses(past, verdict);
  JudgeRest(past, verdict);
  JudgeRequests(past, verdict);
  JudgeTiming(past, verdict);
  return verdict;
}

}  // namespace portcullis::simulation
