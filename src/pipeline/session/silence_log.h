#ifndef PORTCULLIS_PIPELINE_SESSION_SILENCE_LOG_H_
#define PORTCULLIS_PIPELINE_SESSION_SILENCE_LOG_H_

// Why policies say nothing, as one of several threads learns it. A SilenceObserver knows what it
// was told before, and asks for no more; so the reasons about a request are kept, and the observer
// of the run gets them in the order of the requests, as if one thread had evaluated all.
//
//   PolicyUses known;                        // of a thread, whose requests come in their order
//   SilenceLog log;                          // of a request
//   log.Start(known, set);
//   engine::EvaluateManifest(..., {.silences = &log}, ...);
//   log.Replay(observer);                    // when all requests before it were told
//
// A thread knows of some of the requests before its own, so it keeps more than the observer wants;
// that tells it again.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "engine/policy_set.h"
#include "match/request.h"
#include "pipeline/session/policy_uses.h"
#include "policy/common/context.h"

namespace portcullis::pipeline {

class SilenceLog final : public policy::SilenceObserver {
 public:
  // Forgets everything. `known` is what the thread's requests gave: nobody wonders about that any
  // more. Both are borrowed until the last note.
  void Start(PolicyUses& known, const engine::PolicySet& set);
  bool is_started() const { return known_ != nullptr; }
  // While the request lives.
  void Replay(policy::SilenceObserver& observer) const;

  bool AsksAll(const match::AdmissionRequest& request) override;
  bool IsWanted(const policy::PolicyInfo& policy) override { return known_->IsWanted(policy); }
  void Note(const policy::PolicyInfo& policy, policy::Silence silence,
            std::string_view why) override;
  void NoteDefault(const policy::PolicyInfo& policy, std::string_view what,
                   std::string_view why) override;
  void Meet(const policy::PolicyInfo& policy, const policy::PolicyPart& part) override;
  bool IsWanted(const policy::PolicyInfo& policy, const policy::PolicyPart& part) override {
    return known_->IsWanted(policy, part);
  }
  void Note(const policy::PolicyInfo& policy, const policy::PolicyPart& part,
            policy::Silence silence, std::string_view why) override;

 private:
  enum class Kind : std::uint8_t { kRequest, kPolicy, kDefault, kMeet, kPart };
  struct Entry {
    Kind kind;
    const policy::PolicyInfo* policy = nullptr;
    bool is_outsider = false;
    policy::PolicyPart part = {};  // its texts are the policy's
    policy::Silence silence = {};
    std::string what = {};
    std::string why = {};
  };

  // Whether the thread remembers what is said of the policy. What outsiders say may count for
  // nothing, if an earlier request asked them.
  bool IsRemembered(const policy::PolicyInfo& policy) const {
    return !outsiders_.contains(&policy);
  }
  Entry& Add(Kind kind, const policy::PolicyInfo& policy);

  PolicyUses* known_ = nullptr;
  const engine::PolicySet* set_ = nullptr;
  std::vector<Entry> entries_;
  std::vector<match::AdmissionRequest> requests_;  // that ask all; one for each kRequest
  // Policies that cannot be about the request, and were asked all the same.
  std::unordered_set<const policy::PolicyInfo*> outsiders_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_SILENCE_LOG_H_
