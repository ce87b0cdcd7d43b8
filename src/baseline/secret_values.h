#ifndef PORTCULLIS_BASELINE_SECRET_VALUES_H_
#define PORTCULLIS_BASELINE_SECRET_VALUES_H_

// The values of a run's Secrets, to keep copies of them out of a baseline. A chart or a Flux
// variable can put a password into any field of any object, where an entry would record its digest.
// Digests depend on what Hide returns, so that must not change. One thread.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::baseline {

class SecretValues {
 public:
  // Each value counts as text and in base64. So does each string in a value that is YAML or JSON,
  // such as Helm values.
  void Learn(const doc::Value& secret);
  bool empty() const { return by_start_.empty(); }

  // The text with `***` for each value in it that is not just a part of a longer word.
  std::string Hide(std::string_view text) const;
  // The same for the strings of an object, apart from names and images.
  doc::Value Hide(const doc::Value& value, base::Arena& arena) const;

 private:
  void Add(std::string_view value);
  void AddStringsIn(const doc::Value& value);
  // The length of the longest value with which the text begins; 0 if there is none.
  std::size_t LengthAtStart(std::string_view text) const;

  std::map<std::string, std::set<std::string>, std::less<>> by_start_;  // by their first bytes
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_SECRET_VALUES_H_
