#ifndef PORTCULLIS_MIGRATE_OBSERVED_FATE_H_
#define PORTCULLIS_MIGRATE_OBSERVED_FATE_H_

// Finds out from the cluster what became of the requests that an observing Portcullis would have
// denied (docs/reference/migrate.md). A request counts as a difference or as an agreement only with
// proof. A missing object proves nothing, because it may have been stored and then deleted.

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "migrate/observed_log.h"

namespace portcullis::migrate {

struct Fate {
  enum class Verdict : std::uint8_t {
    kDifference,  // the cluster has stored what Portcullis would have denied
    kUndecided,
    kAgreement,  // the cluster has refused the request too
  };
  Verdict verdict = Verdict::kUndecided;
  // Why the request is undecided: a code, and a clause for people. Both are static texts.
  std::string_view reason = {};
  std::string_view message = {};

  auto operator<=>(const Fate&) const = default;
};

// Returns the fate of each request, in the same order. It lists each resource once, and blocks on
// the API server. `on_error` gets the error of each list that fails, and the requests that needed
// that list stay undecided.
std::vector<Fate> FindFates(background::ClusterClient& client,
                            std::span<const ObservedRequest> requests, std::int64_t now_seconds,
                            const std::function<void(const base::Error&)>& on_error);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_OBSERVED_FATE_H_
