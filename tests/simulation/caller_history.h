#ifndef PORTCULLIS_TESTS_SIMULATION_CALLER_HISTORY_H_
#define PORTCULLIS_TESTS_SIMULATION_CALLER_HISTORY_H_

// Histories in which a stranger posts reviews to the webhook, beside the real requests of users.
// One rule matches each CREATE, UPDATE and DELETE of a Namespace or Deployment, and generates the
// ConfigMap notes/by-USER. Every request and every review has a user of its own, so a note shows
// whom the controllers have credited.

#include <cstdint>
#include <string>
#include <vector>

#include "history.h"

namespace portcullis::simulation {

enum class CallerAction : std::uint8_t {
  // Real requests.
  kCreate,  // sometimes under a name that a mutation changes
  kUpdate,  // sets the label `tier`
  kDelete,
  // The stranger creates an object, and posts a review with its UID before it is stored.
  kCreateAndClaim,
  // Reviews of the stranger.
  kReplay,
  kClaimCreation,
  kClaimUpdate,
  kClaimEmptyUpdate,
  kClaimDeletion,
  kFault,
};

struct CallerStep {
  CallerAction action = CallerAction::kCreate;
  // The first half of the objects are Namespaces, and the others are Deployments.
  unsigned object = 0;
  // The seed of the step's other choices, such as the fields that a review leaves out or alters.
  std::uint64_t choices = 0;
  Action fault = Action::kHeal;
  std::uint64_t wait = 0;  // milliseconds afterwards

  std::string Describe() const;
};

struct CallerHistory {
  bool is_cel = false;
  bool fails_closed = true;
  std::vector<CallerStep> steps = {};

  static CallerHistory Draw(std::uint64_t seed);
};

class CallerActor {
 public:
  // Starts the replicas, and creates the policy and some objects. `cluster` is borrowed.
  CallerActor(Cluster& cluster, const CallerHistory& history);

  void Play(const CallerStep& step);
  const std::vector<FalseReview>& posted() const { return posted_; }

 private:
  // A review that agrees with itself. Null stands for an object that it lacks.
  doc::Value ReviewOf(const doc::Value& before, const doc::Value& after);
  // The object as it is stored, or else an invented one.
  doc::Value StoredOrInvented(unsigned object);
  // Leaves out or alters one field of the review.
  doc::Value Altered(const doc::Value& review, Dice& dice);
  // Alters the review, and posts it under a new user. It blocks.
  void Post(FalseReview review, Dice& dice);
  void CreateAndClaim(unsigned object, Dice& dice);
  std::string Next(const std::string& prefix) { return prefix + "-" + std::to_string(++serial_); }

  Cluster& cluster_;
  ApiServer& server_;
  std::vector<FalseReview> posted_;
  unsigned serial_ = 0;
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_CALLER_HISTORY_H_
