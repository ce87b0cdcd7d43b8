#include "background/triggers/journal/review_screen.h"

#include <algorithm>
#include <utility>

#include "background/cluster/objects.h"
#include "background/triggers/journal/review_checks.h"
#include "go/base64_size.h"

namespace portcullis::background {
namespace {

constexpr std::size_t kMaxReadsOfResource = 32;
constexpr std::uint64_t kReadRetryPauseMilliseconds = 250;
// A read is repeated after this time without an answer. When a control plane node vanishes, calls
// on the idle connections to it never get one.
constexpr std::uint64_t kLongestSilenceMilliseconds = 2000;

// Returns whether one of the rules spells out the request's version, as opposed to a wildcard. Only
// then does the API server convert an object to a version that it does not serve.
bool NamesVersionOf(const match::AdmissionRequest& request,
                    const std::vector<const TriggerRule*>& rules) {
  const auto names_it = [&request](const match::Rule& one) {
    return one.MatchesResource(request, request.resource) &&
           std::ranges::count(one.versions, request.resource.version) != 0;
  };
  return std::ranges::any_of(rules, [&](const TriggerRule* rule) {
    return std::ranges::any_of(rule->resources, names_it);
  });
}

// Returns the message for the user when a request does not fit into the journal.
std::string WhyTooLarge(const ReviewToRecord& review, const JournalEntry& entry) {
  const auto reader = std::ranges::find_if(review.rules, &TriggerRule::reads_old_content);
  const TriggerRule& blamed = reader == review.rules.end() ? *review.rules.front() : **reader;
  std::string out = "the request triggers " + blamed.policy->Describe() +
                    ", and could not be recorded: it has " +
                    std::to_string(go::Base64DecodedSize(entry.packed.size()) / 1024) +
                    " KiB after compression, and the limit is " +
                    std::to_string(kJournalShardBytes / 1024) + " KiB";
  if (review.request.operation == match::Operation::kUpdate && blamed.reads_old_content)
    out += "; the old content counts too, because the rule reads oldObject";
  return out;
}

}  // namespace

ReviewScreen::ReviewScreen(Environment& env, RequestRecorder& recorder, DropCounts& dropped,
                           Callbacks callbacks)
    : env_(env),
      recorder_(recorder),
      dropped_(dropped),
      callbacks_(std::move(callbacks)),
      timer_(env.loop(), [this] { Advance(); }) {}

ReviewScreen::~ReviewScreen() {
  for (Waiting& one : waiting_) EndCalls(one);
}

void ReviewScreen::Add(std::shared_ptr<ReviewToRecord> review) {
  if (env_.tuning.authenticates_reviews || !IsAboutWholeObject(review->request))
    return Record(*review);
  const std::size_t bytes = review->arena.bytes_reserved();
  if (!waiting_.empty() && waiting_bytes_ + bytes > env_.max_review_bytes)
    return GiveUp(*review, "too many requests are waiting for their objects to be read");
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(
      review->deadline - std::chrono::steady_clock::now());
  waiting_bytes_ += bytes;
  waiting_.push_back(
      {.review = std::move(review),
       .give_up_at = uv_now(env_.loop()) +
                     static_cast<std::uint64_t>(std::max<std::int64_t>(left.count(), 0))});
  timer_.StartWithin(0);
}

void ReviewScreen::Abandon() {
  while (!waiting_.empty()) GiveUp(*Take(waiting_.begin()), "the replica has stopped");
}

void ReviewScreen::Advance() {
  const std::uint64_t now = uv_now(env_.loop());
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const Place one = next++;
    if (now >= one->give_up_at) {
      const std::string problem = one->problem;
      GiveUp(*Take(one), problem);
    } else if (one->repeated_call == 0 && now >= one->retry_at) {
      one->object.resource == nullptr ? Identify(one) : Read(one);
    }
  }
  for (const Waiting& one : waiting_)
    timer_.StartWithin(
        std::min(one.retry_at > now ? one.retry_at : one.give_up_at, one.give_up_at) - now);
}

void ReviewScreen::Identify(Place one) {
  const match::AdmissionRequest& request = one->review->request;
  const std::shared_ptr<const ApiResources> served = env_.client.resources();
  const ResourcePtr resource =
      served == nullptr
          ? nullptr
          : ResourceOfReview(request, *served, *one->review->catalog->snapshot().types);
  const bool is_unserved = resource != nullptr && resource->version != request.resource.version &&
                           !NamesVersionOf(request, one->review->rules);
  // If the request's version is not served, the CRD may have just begun to serve it. So discovery
  // is repeated until shortly before the review's deadline.
  const bool is_last_attempt =
      uv_now(env_.loop()) + 2 * kReadRetryPauseMilliseconds >= one->give_up_at;
  if (resource == nullptr || (is_unserved && !is_last_attempt)) {
    // An API server that has just started lacks its CRDs in discovery.
    one->problem = "the API server does not serve its resource";
    one->retry_at = uv_now(env_.loop()) + kReadRetryPauseMilliseconds;
    return callbacks_.discover();
  }
  const std::string_view why = is_unserved ? "its version is not served, and no rule names it"
                                           : ContradictionIn(request, resource);
  if (!why.empty()) {
    env_.log.Write(telemetry::Level::kWarning,
                   "a review starts no rule, because the API server cannot have sent it",
                   {{"request", DescriptionOf(request)}, {"problem", why}});
    return Drop(*Take(one), DropReason::kContradictory);
  }
  if (!resource->is_stored) return Record(*Take(one));
  one->object = ObjectOfRequest(resource, request);
  Read(one);
}

void ReviewScreen::Read(Place one) {
  std::size_t& reads = reads_[one->object.resource->name()];
  const bool repeats = one->call != 0;
  // A read that has got no answer is cancelled only if its repetition needs the slot. Otherwise it
  // stays open, to keep its place in a busy API server's queue.
  if (repeats && reads == kMaxReadsOfResource) EndCall(*one, one->call);
  if (reads == kMaxReadsOfResource) return;
  ++reads;
  one->retry_at = uv_now(env_.loop()) + kLongestSilenceMilliseconds;
  const bool needs_content = one->review->request.operation != match::Operation::kCreate;
  kube::ApiClient::CallId& call = repeats ? one->repeated_call : one->call;
  call = env_.client.api().Send({.target = one->object.Path(),
                                 .accept = needs_content ? "application/json" : kube::kMetadataOnly,
                                 .new_connection = repeats},
                                std::bind_front(&ReviewScreen::OnRead, this, one, std::ref(call)));
}

void ReviewScreen::OnRead(Place one, kube::ApiClient::CallId& call, const kube::ApiAnswer& answer) {
  EndCall(*one, call);
  timer_.StartWithin(0);
  const ResourcePtr resource = one->object.resource;
  if (IsMissing(answer)) return Compare(*Take(one), *resource, {});
  if (answer.ok() && doc::Member(answer.object, "metadata") != nullptr)
    return Compare(*Take(one), *resource, answer.object);
  // If RBAC forbids the read, the review is recorded unchecked, since a forger cannot cause that
  // error. Namespaces are the exception, because every installation may read them.
  if (answer.status == 403 && resource->name() != "namespaces") return Record(*Take(one));
  one->problem = ErrorOf("read " + one->object.Describe(), answer).message;
  one->retry_at = uv_now(env_.loop()) + std::max(kReadRetryPauseMilliseconds, answer.retry_after);
  if (!answer.is_absent()) return;
  // The resource's API version may no longer be served, so look the resource up again.
  EndCalls(*one);
  one->object = {};
  callbacks_.discover();
}

void ReviewScreen::EndCall(Waiting& one, kube::ApiClient::CallId& call) {
  if (call == 0) return;
  env_.client.api().Cancel(std::exchange(call, 0));
  --reads_[one.object.resource->name()];
}

void ReviewScreen::EndCalls(Waiting& one) {
  EndCall(one, one.call);
  EndCall(one, one.repeated_call);
}

std::shared_ptr<ReviewToRecord> ReviewScreen::Take(Place one) {
  EndCalls(*one);
  std::shared_ptr<ReviewToRecord> review = std::move(one->review);
  waiting_bytes_ -= review->arena.bytes_reserved();
  waiting_.erase(one);
  return review;
}

void ReviewScreen::Compare(ReviewToRecord& review, const ApiResource& resource,
                           const doc::Value& stored) {
  match::AdmissionRequest& request = review.request;
  const bool is_creation = request.operation == match::Operation::kCreate;
  if (!PrecedesItsWrite(request, stored)) {
    // An outdated review of a creation counts as lost, because no other will follow. For an update
    // or deletion, the API server sends a new review.
    if (is_creation)
      recorder_.Lose(RequestSummary::Of(request),
                     "its object is already stored, so the review came late or was replayed");
    return Drop(review, DropReason::kOutdated);
  }
  if (is_creation) return Record(review);
  // The review's old object is replaced by the one from the cluster. If that was read in another
  // API version, only its deletionTimestamp is taken, which no conversion changes.
  const bool is_same_version = resource.version == request.resource.version;
  const doc::Value deleted_at = FieldAt(stored, {"metadata", "deletionTimestamp"});
  request.old_object = doc::DeepCopy(
      review.arena, is_same_version ? stored
                                    : WithMetadata(request.old_object, "deletionTimestamp",
                                                   deleted_at, review.arena));
  const bool changes_nothing = is_same_version && request.operation == match::Operation::kUpdate &&
                               doc::DataEqual(resource.Updatable(request.object, review.arena),
                                              resource.Updatable(stored, review.arena));
  if (changes_nothing || HasNoEffect(request)) return Answer(*review.receipt, Recording::kStored);
  Record(review);
}

void ReviewScreen::Record(const ReviewToRecord& review) {
  const std::shared_ptr<Receipt> receipt = review.receipt;
  const bool is_rejected = review.otherwise == Unrecorded::kRejected;
  JournalEntry entry = EntryFor(review.request, review.rules,
                                review.otherwise == Unrecorded::kExcluded, env_.client.Now());
  const auto done = [receipt, recorded = callbacks_.recorded](bool is_stored) {
    receipt->store(is_stored || receipt->is_optional ? Recording::kStored : Recording::kFailed);
    recorded();
  };
  if (receipt->is_optional) {
    // The webhook does not wait for an optional write, even if another rule makes it fail closed.
    if (is_rejected) Answer(*receipt, Recording::kStored);
    return recorder_.RecordOptional(std::move(entry), done);
  }
  if (!FitsJournal(entry.packed)) receipt->too_large = WhyTooLarge(review, entry);
  recorder_.Record(std::move(entry), /*may_hold=*/!is_rejected, done);
}

void ReviewScreen::Drop(const ReviewToRecord& review, DropReason reason) {
  ++dropped_[static_cast<std::size_t>(reason)];
  Answer(*review.receipt, Recording::kStored);
}

// A review that is given up is not recorded unchecked, because a client can make reads fail by
// causing load.
void ReviewScreen::GiveUp(const ReviewToRecord& review, const std::string& problem) {
  if (review.otherwise == Unrecorded::kRejected && !review.receipt->is_optional) {
    review.receipt->unread = problem;
    return Answer(*review.receipt, Recording::kFailed);
  }
  if (review.otherwise != Unrecorded::kExcluded)
    recorder_.Lose(RequestSummary::Of(review.request), problem);
  Drop(review, DropReason::kUnread);
}

void ReviewScreen::Answer(Receipt& receipt, Recording state) const {
  receipt.store(state);
  callbacks_.recorded();
}

}  // namespace portcullis::background
