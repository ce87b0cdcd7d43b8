#ifndef PORTCULLIS_TESTS_SIMULATION_RANDOM_DRAWS_H_
#define PORTCULLIS_TESTS_SIMULATION_RANDOM_DRAWS_H_

// Checks that each write of new random values, a *draw*, has a cause of its own.

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "excuses.h"
#include "verdict.h"

namespace portcullis::simulation {

class RandomDraws {
 public:
  // Both arguments are borrowed.
  RandomDraws(const Excuses& excuses, Verdict& verdict) : excuses_(excuses), verdict_(verdict) {}

  // Notes that the object with this key may get new random values once.
  void AddCause(const std::string& key) { ++objects_[key].unused_causes; }

  // Breaks the invariant with this number if the draw has neither a cause nor an excuse.
  void Check(const Write& write, int invariant) {
    Object& object = objects_[write.Key()];
    const auto repeated = std::ranges::find_if(
        object.draws, [&](const Write& draw) { return excuses_.MayRepeat(draw, write.time); });
    const auto is_unrecorded = [&](const Write& draw) {
      return excuses_.IsOfBriefLeader(draw, write.time);
    };
    if (object.unused_causes != 0) {
      --object.unused_causes;
    } else if (verdict_.Excuse("random values are drawn again", repeated != object.draws.end())) {
      object.draws.erase(repeated);
    } else if (!verdict_.Recognise(KnownOutcome::kMutationOfBriefLeader,
                                   write.resource->plural == "deployments" &&
                                       std::ranges::any_of(object.draws, is_unrecorded))) {
      verdict_.Break(invariant, write.Key() + " has got new random values without a cause");
    }
    object.draws.push_back(write);
  }

 private:
  struct Object {
    unsigned unused_causes = 0;
    // The draws that no excuse has covered a repetition of yet.
    std::vector<Write> draws;
  };

  const Excuses& excuses_;
  Verdict& verdict_;
  std::map<std::string, Object> objects_;  // by key
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_RANDOM_DRAWS_H_
