#ifndef PORTCULLIS_BASELINE_SECRET_VALUES_H_
#define PORTCULLIS_BASELINE_SECRET_VALUES_H_

// Keeps the values of Secrets out of a baseline (the committed file of accepted findings). A chart
// or a Flux variable can copy a password into any field of any object. The baseline would store a
// digest of that field, from which the password could be guessed, so such values are masked first.
//
// Stored digests depend on the masking, so its results must never change. Not thread-safe.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::baseline {

// Selects how much is masked before a digest is computed.
enum class Hiding : std::uint8_t {
  kNothing,
  // Masks the values of the Secrets among the checked resources.
  kValues,
  // Also masks the values of Secrets that were supplied only for policies to look up, and any text
  // that looks like a hash, because a chart may have computed it from a Secret.
  kAll,
};

class SecretValues {
 public:
  // Remembers the Secret's values, as plain text and in base64. If a value is itself YAML or JSON,
  // each string in it is remembered too. `from` is the lowest level at which Hide masks them.
  void Learn(const doc::Value& secret, Hiding from);

  // Replaces each Secret value or hash in the text with `***`, unless it is part of a longer word.
  std::string Hide(std::string_view text, Hiding hiding) const;
  // Masks every string in `value`, except the fields `apiVersion`, `kind`, `name`, `namespace` and
  // `image`.
  doc::Value Hide(const doc::Value& value, Hiding hiding, base::Arena& arena) const;

 private:
  bool HidesNothing(Hiding hiding) const;
  void Add(std::string_view value, Hiding from);
  void AddStringsIn(const doc::Value& value, Hiding from);
  // Returns the length of the longest secret value or hash at the start of `text`, or 0.
  std::size_t LengthAtStart(std::string_view text, Hiding hiding) const;

  // Holds each secret value with the lowest level that masks it, grouped by the value's first
  // bytes.
  std::map<std::string, std::map<std::string, Hiding>, std::less<>> by_start_;
};

// Removes likely secrets from YAML that was not rendered, such as Helm values or a patch: settings
// with a name like `password`, and patches for Secrets. A text that has none of these, or that is a
// template, is returned unchanged.
std::string WithoutPasswords(std::string_view text);

// Applies `hide` to each YAML document of the text. A text in which that changes nothing, or that
// is a template, is returned unchanged.
std::string HideInDocuments(std::string_view text,
                            doc::Value (*hide)(const doc::Value&, base::Arena&));

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SECRET_VALUES_H_
