#ifndef PORTCULLIS_WEBHOOKS_HOUSEKEEPING_H_
#define PORTCULLIS_WEBHOOKS_HOUSEKEEPING_H_

// Lists the housekeeping requests, with which Kubernetes ends Pods and keeps nodes in service
// (housekeeping.yaml, docs/reference/housekeeping.md). Policies must not block them.
//
// An entry is defined by one CEL expression. The API server evaluates it as a match condition of
// our webhooks, and Portcullis evaluates the same text, so the two cannot disagree. The table is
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
  kAdmittedInOutage,  // policies check the request unless no replica answers
};

struct HousekeepingEntry {
  std::string_view sender;
  std::string_view change;
  HousekeepingEffect effect = HousekeepingEffect::kAdmittedInOutage;
  // Describes what happens to a cluster that blocks the request. It is empty if other products'
  // webhooks need not let the request pass during their outages.
  std::string_view blocked;
  // A sample request. `webhooks check` tests whether a webhook would get it.
  match::AdmissionRequest example;
  // Matches the resource and the operation of `example`, unless `anyResource` or `anyOperation`
  // widens it.
  match::Rule rule;
  bool is_for_any_resource = false;
  bool is_for_any_operation = false;
  // A CEL expression that selects the entry's requests among those that `rule` matches. It is built
  // from the entry's `condition` and `changes` in housekeeping.yaml. It is empty for the requests
  // that new nodes need: managed clusters send more of those than we know, so the wider conditions
  // of recovery.h apply.
  std::string condition;
};

std::span<const HousekeepingEntry> HousekeepingTable();

// Returns the housekeeping entry under which no policy may deny the request, or null if there is
// none.
const HousekeepingEntry* FindNeverDenied(const match::AdmissionRequest& request,
                                         base::Arena& arena);

// Selects the housekeeping requests that a webhook's rules match, as resource rules and a match
// condition.
struct HousekeepingMatch {
  std::vector<match::Rule> rules;  // empty if no housekeeping request is matched
  std::string condition;
};
// Returns the housekeeping requests that `rules` match. Entries that apply to any resource are
// included only with `for_any_resource`. As a match condition of every webhook they would make each
// request more costly, and Portcullis can start without them.
HousekeepingMatch HousekeepingAmong(std::span<const match::Rule> rules,
                                    bool for_any_resource = false);
HousekeepingMatch NeverDeniedAmong(std::span<const match::Rule> rules);

// Returns the text of housekeeping.yaml.
std::string_view HousekeepingYaml();

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_HOUSEKEEPING_H_
