#ifndef PORTCULLIS_WEBHOOKS_HOUSEKEEPING_H_
#define PORTCULLIS_WEBHOOKS_HOUSEKEEPING_H_

// The table of requests with which Kubernetes ends Pods and keeps nodes in service
// (housekeeping.yaml, docs/reference/housekeeping.md). Policies must not stand in their way.
//
// An entry is defined by one CEL expression. The API server evaluates it as a match condition of
// our webhooks, and the server evaluates the same text, so the two cannot disagree. The table is
// read on first use and never changes. Thread-safe.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "match/request.h"

namespace portcullis::webhooks {

enum class HousekeepingEffect : std::uint8_t {
  kNeverDenied,       // no policy validates or mutates the request
  kAdmittedInOutage,  // policies judge it while a replica answers
};

struct HousekeepingEntry {
  std::string_view sender;
  std::string_view change;
  HousekeepingEffect effect = HousekeepingEffect::kAdmittedInOutage;
  // What happens to a cluster that does not admit the request. It is empty if the request need not
  // pass through other people's webhooks during their outages.
  std::string_view blocked;
  match::AdmissionRequest example;  // `webhooks check` asks whether a webhook would get it
  // The resource and the operation of the example, unless `anyResource` or `anyOperation` is set.
  match::Rule rule;
  bool is_for_any_resource = false;
  bool is_for_any_operation = false;
  // Tells the entry's requests from the others that `rule` matches. It is made of the written
  // `condition` and of the one field that the entry `changes`. It is empty for what new nodes need:
  // managed clusters send more of that than we know, so the wider conditions of recovery.h apply.
  std::string condition;
};

std::span<const HousekeepingEntry> HousekeepingTable();

// The entry that says that no policy may deny the request, or null.
const HousekeepingEntry* FindNeverDenied(const match::AdmissionRequest& request,
                                         base::Arena& arena);

// The housekeeping requests among those that some rules match.
struct HousekeepingMatch {
  std::vector<match::Rule> rules;  // empty if there are none
  std::string condition;
};
// The entries for any resource count only with `for_any_resource`. As a match condition of every
// webhook they would make each request more costly, and Portcullis can start without them.
HousekeepingMatch HousekeepingAmong(std::span<const match::Rule> rules,
                                    bool for_any_resource = false);
HousekeepingMatch NeverDeniedAmong(std::span<const match::Rule> rules);

// The text of housekeeping.yaml.
std::string_view HousekeepingYaml();

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_HOUSEKEEPING_H_
