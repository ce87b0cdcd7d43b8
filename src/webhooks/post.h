#ifndef PORTCULLIS_WEBHOOKS_POST_H_
#define PORTCULLIS_WEBHOOKS_POST_H_

// From the body of a POST to the body of its answer: all that the admission webhook does between
// two pieces of network (docs/spec/kubernetes-admission.md 4.7). The server and `portcullis review`
// both come here, so that what one of them says, the other says in the same bytes.
//
//   const auto endpoint = webhooks::Endpoint::Parse("/admit/validate?timeout=10s");
//   const webhooks::Reply reply = webhooks::AnswerPost(*snapshot, *endpoint, body, {}, arena);
//   Send(reply.http_status, reply.content_type, reply.body);
//
// A body is read as Go reads it: the last of equal keys wins, unknown members do not matter. The
// answer says only what an API server looks at. Thread-safe with an arena per thread; a thread that
// has answered a few requests takes nothing from the heap to allow or refuse one.

#include <string>
#include <string_view>
#include <vector>

#include "apiserver/complete.h"
#include "base/arena.h"
#include "engine/evaluate.h"
#include "engine/snapshot.h"
#include "match/request.h"
#include "webhooks/endpoint.h"
#include "webhooks/housekeeping.h"

namespace portcullis::webhooks {

// Lets a server adapt the evaluation to the request, once that has been read.
class RequestSetup {
 public:
  virtual ~RequestSetup() = default;
  // False: the request is exempt, and allowed without evaluation.
  virtual bool Prepare(const match::AdmissionRequest& request, engine::Options& options) = 0;
  // A valid policy is being written. May deny that, or add warnings.
  virtual void CheckPolicy(const match::AdmissionRequest& /*request*/, engine::Answer& /*answer*/) {
  }
  // The request has its verdict, which these options gave. May add warnings.
  virtual void Comment(const match::AdmissionRequest& /*request*/,
                       const engine::Options& /*options*/, engine::Answer& /*answer*/) {}
  // An API server would only log an error for an audit annotation: it adds the webhook's name and a
  // slash to the key, which has a slash already.
  virtual bool WantsAuditAnnotations() const { return false; }
};

void AddWarnings(const std::vector<std::string>& warnings, engine::Answer& answer,
                 base::Arena& arena);

struct PostOptions {
  engine::Limits limits;
  // Complete what policies changed with the defaults of its kind before the next policy sees it, as
  // an API server does between its own policies. The patch then has them, too. Only our own paths.
  bool defaulting = false;
  RequestSetup* setup = nullptr;  // borrowed
  // The object was given as a file and is among those that look-ups find, though a cluster would
  // not have a new one yet.
  bool object_is_input = false;
  // What an API server adds to the object before validating policies see it. Null: it was posted by
  // one, and nothing is missing.
  const apiserver::ServerFacts* server = nullptr;
  // Roles of the user, which a review does not tell. Null: bindings among the objects do.
  doc::Value roles, cluster_roles;
  // The body admits the request unchanged, whatever the reply's `answer` says.
  bool observes = false;
};

// Views into the arena, the body and the snapshot, all of which must be there while it is read.
struct Reply {
  int http_status = 200;
  std::string_view content_type;
  std::string_view body;
  // An error of what was posted and no verdict of a policy; empty: none. For logs.
  std::string_view problem;
  bool is_other_kind = false;  // the problem: an object of another kind than AdmissionReview
  // What was asked, as far as it could be read, and what policies said: rows for each policy that
  // took part, also for those that only audit. For logs and metrics.
  match::AdmissionRequest request;
  engine::Answer answer;
  // If set, no policy was asked, because this entry says that the request is never denied.
  const HousekeepingEntry* housekeeping = nullptr;
};

// Bodies that are no JSON or have no request, and paths that name a policy that does not exist, are
// answered with an HTTP error, so that the caller's failurePolicy decides; a request that cannot be
// judged (no known operation, no object) is refused.
Reply AnswerPost(const engine::Snapshot& snapshot, const Endpoint& endpoint, std::string_view body,
                 const PostOptions& options, base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_POST_H_
