#ifndef PORTCULLIS_CONTROLLERS_SELECTION_H_
#define PORTCULLIS_CONTROLLERS_SELECTION_H_

// Describes which controllers `serve --controllers` switches on, and how they are configured.

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/error.h"

namespace portcullis::controllers {

// Selects which part of the controllers' work a process does.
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

  // Parses the controller names that were passed to --controllers.
  static base::Result<Selection> Parse(const std::vector<std::string>& names);

  bool has_triggers() const { return generate || mutate_existing; }
  bool has_background_work() const { return reports || events || has_triggers() || cleanup || ttl; }
};

// The flags that configure the controllers.
struct Tuning {
  bool open_reports = false;
  bool reports_native_mutations = false;
  std::vector<std::string> report_results;     // the results to report; empty for all
  std::vector<std::string> report_rule_types;  // the rule types to report; empty for all
  std::vector<std::string> omitted_events;     // the reasons of Events that are not written
  bool success_events = false;
  // If true, the controllers stay paused for the life of the process, whatever the Lease's
  // annotation says.
  bool paused = false;
  std::chrono::milliseconds resync{std::chrono::hours(1)};
  std::chrono::milliseconds deletion_grace{std::chrono::minutes(10)};
  // The user that runs the controllers. If it is empty, they run as this process's own user.
  std::string controllers_account;
  std::string cleanup_account;  // cleanup and TTL delete only what this user may delete
  // The namespace whose Kyverno UpdateRequests are processed. If it is empty, none are processed.
  std::string update_requests_from;
  bool protects_generation_labels = true;
  // True with --client-ca, which ensures that only the API server's admission reviews are answered.
  bool authenticates_reviews = false;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_SELECTION_H_
