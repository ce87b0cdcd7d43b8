#ifndef PORTCULLIS_BASELINE_SECRET_VALUES_H_
#define PORTCULLIS_BASELINE_SECRET_VALUES_H_

// The values of a run's Secrets, to keep copies of them out of a baseline. A chart or a Flux
// variable can put a password into any field of any object, where an entry would record its digest.
// Digests depend on what these functions return, so that must not change. One thread.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::baseline {

// How much is masked before a digest is computed.
enum class Hiding : std::uint8_t {
  kNothing,
  // The values of the Secrets among the resources.
  kValues,
  // Also those of Secrets that were given for lookups, and whatever looks like a hash, because a
  // chart may have computed it from a Secret.
  kAll,
};

class SecretValues {
 public:
  // Remembers the Secret's values, as plain text and in base64. If a value is YAML or JSON, such as
  // Helm values, it also remembers each string in it. They are masked at the level `from` and
  // above.
  void Learn(const doc::Value& secret, Hiding from);

  // Replaces each Secret value or hash in the text with `***`, unless it is part of a longer word.
  std::string Hide(std::string_view text, Hiding hiding) const;
  // Masks all strings of an object in that way, except names and images.
  doc::Value Hide(const doc::Value& value, Hiding hiding, base::Arena& arena) const;

 private:
  bool HidesNothing(Hiding hiding) const;
  void Add(std::string_view value, Hiding from);
  void AddStringsIn(const doc::Value& value, Hiding from);
  // The length of the longest value with which the text begins; 0 if there is none.
  std::size_t LengthAtStart(std::string_view text, Hiding hiding) const;

  // The values with their levels, indexed by their first bytes.
  std::map<std::string, std::map<std::string, Hiding>, std::less<>> by_start_;
};

// Removes likely secrets from YAML that was not rendered, such as Helm values or a patch: settings
// with a name like `password`, and patches for Secrets. A text that has none of these, or that is a
// template, is returned unchanged.
std::string WithoutPasswords(std::string_view text);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SECRET_VALUES_H_
