#ifndef PORTCULLIS_WEBHOOKS_EXCHANGE_H_
#define PORTCULLIS_WEBHOOKS_EXCHANGE_H_

// One call of a webhook as the API server makes it (docs/spec/kubernetes-admission.md 4.6, 4.7):
// the AdmissionReview that it sends, and what it makes of any answer, also of broken ones. There is
// no network and no waiting: a HookServer says what comes back and how long that takes, and time is
// a number that the calls of a request add to.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "match/match_resources.h"
#include "policy/common/context.h"
#include "policy/common/verdict.h"
#include "webhooks/hook.h"

namespace portcullis::webhooks {

struct HookMatch;

struct HookCall {
  const Hook& hook;
  std::string_view url;  // with `?timeout=10s`
  doc::Value review;     // the AdmissionReview that is posted
  int round = 0;         // 1: the hook is asked again, for others changed the object
};

// What the API server's client gets.
struct HookReply {
  // Why there is no answer: `dial tcp 10.0.0.1:443: connect: connection refused`. Empty: there is.
  std::string failure;
  int http_status = 200;
  std::string content_type = "application/json";
  std::string body;
  std::int64_t milliseconds = 0;  // until it is there
};

// Answers the calls of one request after the other; belongs to one thread.
class HookServer {
 public:
  virtual ~HookServer() = default;
  virtual HookReply Post(const HookCall& call) = 0;
  // For a server that explains why a hook is not called. A loaded hook lives as long as its set.
  // Only hooks whose rules may cover a request are compared with it.
  virtual void OnLoaded(const Hook& /*hook*/) {}
  virtual void OnCompared(const Hook& /*hook*/, const HookMatch& /*found*/,
                          const match::MatchContext& /*context*/) {}

  // The time of the current request, from its arrival on, and when the API server gives it up.
  static constexpr std::int64_t kDeadline = 34'000;
  std::int64_t elapsed = 0;  // milliseconds
  std::int64_t deadline = kDeadline;
  std::uint32_t calls = 0;  // so far; makes the uid of the next one
};

struct HookResult {
  enum class State : std::uint8_t {
    kAllowed,
    kRefused,  // `refusal` is the answer to the client
    kFailed,   // no usable answer: `error` says why, and the failurePolicy decides
    kTimeout,  // the time of the request itself is over
  };
  State state = State::kAllowed;
  std::string error;
  policy::Status refusal;
  doc::Value patch;               // the JSON patch: a list; null for none
  std::string patch_type;         // as the hook calls it
  doc::Value annotations;         // a map of strings, or null
  doc::Value warnings;            // a list of strings, or null
  std::int64_t milliseconds = 0;  // that the call took
};

// What an API server asks: the members of the review's request without its uid. `match` says in
// which version, and the objects are of that version. Values live in the arena of `context`.
doc::Value RequestMembers(const match::MatchResult& match, const doc::Value& object,
                          const doc::Value& old_object, policy::RequestContext& context);
// The AdmissionReview with such a request. `version` is v1 or v1beta1.
doc::Value MakeReview(const doc::Value& request, std::string_view uid, std::string_view version,
                      base::Arena& arena);

// Asks the hook. `request` is one of RequestMembers(). Values of the result live in `arena`.
HookResult CallHook(HookServer& server, const Hook& hook, const doc::Value& request, int round,
                    base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_EXCHANGE_H_
