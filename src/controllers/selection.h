#ifndef PORTCULLIS_CONTROLLERS_SELECTION_H_
#define PORTCULLIS_CONTROLLERS_SELECTION_H_

// The controllers that `serve --controllers` switches on.

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/error.h"

namespace portcullis::controllers {

// Which part of the controllers' work a process does.
enum class Role : std::uint8_t {
  kBoth,
  kWebhook,  // records requests, and writes the reports and events of admission
  kWorker,   // runs the controllers, and registers no webhooks
};

struct Selection {
  bool reports = false;
  bool events = false;
  bool generate = false;
  bool mutate_existing = false;
  bool cleanup = false;
  bool ttl = false;
  bool native_policies = false;
  Role role = Role::kBoth;

  // `names` are those of --controllers.
  static base::Result<Selection> Parse(const std::vector<std::string>& names);

  bool has_triggers() const { return generate || mutate_existing; }
  bool has_background_work() const { return reports || events || has_triggers() || cleanup || ttl; }
};

// The flags that configure the controllers.
struct Tuning {
  bool open_reports = false;
  bool reports_native_mutations = false;
  std::vector<std::string> report_results;     // outcomes to store; empty: all
  std::vector<std::string> report_rule_types;  // empty: all
  std::vector<std::string> omitted_events;     // reasons
  bool success_events = false;
  bool paused = false;  // for the life of the process, whatever the Lease's annotation says
  std::chrono::milliseconds resync{std::chrono::hours(1)};
  std::chrono::milliseconds deletion_grace{std::chrono::minutes(10)};
  std::string controllers_account;  // the user that runs the controllers; empty: this process
  std::string cleanup_account;      // cleanup and TTL delete only what this user may delete
  std::string
      update_requests_from;  // the namespace of Kyverno's UpdateRequests; empty: none are run
  bool protects_generation_labels = true;
  bool authenticates_reviews = false;  // --client-ca: only the API server gets a review answered
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_SELECTION_H_
