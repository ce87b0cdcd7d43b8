#ifndef PORTCULLIS_PROVIDER_NEWEST_ATTESTATION_H_
#define PORTCULLIS_PROVIDER_NEWEST_ATTESTATION_H_

// Chooses the newest of several verified attestations of one type (docs/reference/signatures.md,
// "Where attestations come from"). Among the attestations with signed times, the latest wins. That
// winner and the attestations without a time are compared by their position in the registry, which
// is not signed. Not thread-safe.

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "provider/providers.h"

namespace portcullis::provider {

template <typename Payload, typename Equal = std::equal_to<>>
class NewestAttestation {
 public:
  struct Candidate {
    AttestationPlace place;
    Payload payload;
  };

  void Add(Candidate next) {
    std::optional<Candidate>& kept = next.place.logged || next.place.stated ? dated_ : undated_;
    if (!kept || SignedTimes(kept->place) < SignedTimes(next.place)) {
      kept = std::move(next);
    } else if (SignedTimes(kept->place) == SignedTimes(next.place)) {
      kept = ByPlace(std::move(*kept), std::move(next));
    }
  }

  bool empty() const { return !dated_ && !undated_; }
  bool has_signed_time() const { return dated_.has_value(); }

  // Returns the newest attestation, or nullopt if none was added.
  std::optional<Candidate> Take() && {
    if (dated_ && undated_) return ByPlace(std::move(*dated_), std::move(*undated_));
    return std::move(dated_ ? dated_ : undated_);
  }

 private:
  static std::pair<std::int64_t, std::int64_t> SignedTimes(const AttestationPlace& place) {
    const std::int64_t stated = place.stated.value_or(0);
    return {place.logged.value_or(stated), stated};
  }

  static bool IsStoredEarlier(const AttestationPlace& a, const AttestationPlace& b) {
    if (a.storage != b.storage) return a.storage > b.storage;
    if (a.created && b.created && *a.created != *b.created) return *a.created < *b.created;
    return a.position < b.position;
  }

  static Candidate ByPlace(Candidate earlier, Candidate later) {
    if (IsStoredEarlier(later.place, earlier.place)) std::swap(earlier, later);
    // The winner inherits the loser's creation time. Otherwise a third attestation could win
    // although it was created before the loser.
    if (!later.place.created && later.place.storage == earlier.place.storage)
      later.place.created = earlier.place.created;
    later.place.is_guessed = later.place.is_guessed || earlier.place.is_guessed ||
                             !Equal()(earlier.payload, later.payload);
    return later;
  }

  std::optional<Candidate> dated_;
  std::optional<Candidate> undated_;
};

}  // namespace portcullis::provider

#endif  // PORTCULLIS_PROVIDER_NEWEST_ATTESTATION_H_
