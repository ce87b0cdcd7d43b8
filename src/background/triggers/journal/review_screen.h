#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REVIEW_SCREEN_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REVIEW_SCREEN_H_

// Decides which admission reviews reach the journal. Unless the API server has shown a client
// certificate, it reads the object of each review, and compares the two (review_checks.h).
//
// A review that the API server cannot have sent is *dropped*: it is allowed, and nothing is
// recorded. It is never denied, because the API server sends an outdated review just before it
// retries a write. Use the class only on the thread of the event loop.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "background/receipt.h"
#include "background/triggers/journal/request_recorder.h"

namespace portcullis::background {

// A review that some rules want to have recorded.
struct ReviewToRecord {
  // The catalog keeps `rules` alive.
  std::shared_ptr<const Catalog> catalog;
  std::vector<const TriggerRule*> rules;
  base::Arena arena;
  // The request as the journal stores it. Its values live in `arena`.
  match::AdmissionRequest request;
  Unrecorded otherwise = Unrecorded::kRejected;
  // After this time, the webhook stops trying to read the object.
  std::chrono::steady_clock::time_point deadline;
  std::shared_ptr<Receipt> receipt;
};

class ReviewScreen {
 public:
  struct Callbacks {
    // Asks for a new discovery, because a review names an unknown resource.
    std::function<void()> discover;
    // Runs whenever a Receipt has changed.
    std::function<void()> recorded;
  };

  // All references are borrowed.
  ReviewScreen(Environment& env, RequestRecorder& recorder, DropCounts& dropped,
               Callbacks callbacks);
  ~ReviewScreen();
  ReviewScreen(const ReviewScreen&) = delete;
  ReviewScreen& operator=(const ReviewScreen&) = delete;

  // Records or drops the review, now or later, and then sets its receipt.
  void Add(std::shared_ptr<ReviewToRecord> review);
  // Returns how many reviews wait for their read.
  std::size_t size() const { return waiting_.size(); }
  // Gives up the reviews that still wait for their read. Call it at shutdown.
  void Abandon();

 private:
  struct Waiting {
    std::shared_ptr<ReviewToRecord> review;
    // Its resource is null until discovery has it.
    ObjectRef object = {};
    kube::ApiClient::CallId call = 0;
    // A second read on a new connection, which starts if the first gets no answer.
    kube::ApiClient::CallId repeated_call = 0;
    // When the next read is due, and when the review is given up, in milliseconds of the loop's
    // clock. While `call` is under way, the next read is its repetition.
    std::uint64_t retry_at = 0;
    std::uint64_t give_up_at = 0;
    // Why the object has not been read yet.
    std::string problem = "the API server does not answer in time";
  };
  using Place = std::list<Waiting>::iterator;

  // Starts the reads that are due, and gives up the reviews whose time is over.
  void Advance();
  // Each of the next three functions may remove `one` from `waiting_`.
  void Identify(Place one);
  void Read(Place one);
  void OnRead(Place one, kube::ApiClient::CallId& call, const kube::ApiAnswer& answer);
  // Cancels `call`, which is one of the two calls of `one`, and sets it to 0.
  void EndCall(Waiting& one, kube::ApiClient::CallId& call);
  void EndCalls(Waiting& one);
  std::shared_ptr<ReviewToRecord> Take(Place one);
  // Compares the review with its object, which is null if it is missing.
  void Compare(ReviewToRecord& review, const ApiResource& resource, const doc::Value& stored);

  // Each review ends in one of these three functions.
  void Record(const ReviewToRecord& review);
  void Drop(const ReviewToRecord& review, DropReason reason);
  void GiveUp(const ReviewToRecord& review, const std::string& problem);
  void Answer(Receipt& receipt, Recording state) const;

  Environment& env_;
  RequestRecorder& recorder_;
  DropCounts& dropped_;
  const Callbacks callbacks_;
  // In the order of arrival.
  std::list<Waiting> waiting_;
  std::size_t waiting_bytes_ = 0;
  // How many reads are under way, by ApiResource::name. A slow resource must not delay the others.
  std::map<std::string, std::size_t> reads_;
  net::Timer timer_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_REVIEW_SCREEN_H_
