#ifndef PORTCULLIS_WEBHOOKS_EXPLAINED_HOOKS_H_
#define PORTCULLIS_WEBHOOKS_EXPLAINED_HOOKS_H_

// Simulates webhooks, and also explains why a request does not reach some of them. A reason
// describes the object as the earlier webhooks have left it. An instance serves one policy set on
// one thread.

#include <map>
#include <string>
#include <vector>

#include "webhooks/simulated.h"

namespace portcullis::webhooks {

class ExplainedHooks final : public SimulatedHooks {
 public:
  struct NotCalled {
    const Hook* hook;
    std::string reason;  // such as "operation CREATE is not in [UPDATE]"
  };

  // Returns the webhooks that the last request did not reach, in the order in which the API server
  // tries them. Call it after each request.
  std::vector<NotCalled> TakeNotCalled(const match::MatchContext& context);

 private:
  void OnLoaded(const Hook& hook) override { hooks_.push_back(&hook); }
  void OnCompared(const Hook& hook, const HookMatch& found,
                  const match::MatchContext& context) override;
  std::string Unreachable(const HookCall& call, const doc::Value& answer) override;

  std::vector<const Hook*> hooks_;
  std::map<const Hook*, std::string> reasons_;  // for the current request
};

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_EXPLAINED_HOOKS_H_
