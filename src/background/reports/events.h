#ifndef PORTCULLIS_BACKGROUND_REPORTS_EVENTS_H_
#define PORTCULLIS_BACKGROUND_REPORTS_EVENTS_H_

// Writes Kubernetes Events in Kyverno's format. A repeated event raises the count of one Event, and
// both the rate and the queue are limited. Use the recorder only on the event loop's thread, and
// destroy it together with the client.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "background/environment.h"
#include "background/reports/results.h"

namespace portcullis::background {

struct Event {
  std::string_view component;  // this and the next two must be string literals
  std::string_view reason;
  std::string_view action;
  Subject regarding;
  Subject related;
  std::string note;
};

class EventRecorder {
 public:
  explicit EventRecorder(Environment& env);

  // Queues the event, unless events of its type are disabled or the queue is full.
  void Record(Event event);
  // Records the events for the results of a request or a scan.
  void RecordFindings(std::string_view component, const Catalog& catalog, const Subject& object,
                      std::span<const Finding> findings, bool is_blocked);
  // Call this when a pause of the controllers has ended.
  void Resume() { queue_.Resume(); }

 private:
  struct Series {
    std::unique_ptr<Event> unsent;  // the latest occurrence
    std::string name;               // empty: the Event does not exist yet
    std::int64_t count = 0;
    std::uint64_t last = 0;
    unsigned failures = 0;
  };

  void Send(const std::string& key, const controllers::WorkQueue::Done& done);
  void Refill();

  Environment& env_;
  std::map<std::string, Series> series_;
  std::uint64_t pruned_ = 0;
  std::size_t tokens_;
  net::Timer refill_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_REPORTS_EVENTS_H_
