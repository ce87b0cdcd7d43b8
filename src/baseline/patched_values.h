#ifndef PORTCULLIS_BASELINE_PATCHED_VALUES_H_
#define PORTCULLIS_BASELINE_PATCHED_VALUES_H_

// Finds the values that the patches in a text may write into Secrets, even if the text is a
// template. A template cannot be parsed and written again without losing its `{{ }}` actions, so
// the values are masked in place. Stored digests depend on the result. Not thread-safe.

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "doc/value.h"

namespace portcullis::baseline {

// Returns a lookup key for a patch's `target`. Equal targets have equal keys.
std::string KeyOfTarget(const doc::Value& target);

class PatchedValues {
 public:
  // `target` is set if the text is a patch file, and is null for any other YAML.
  PatchedValues(std::string text, const doc::Value& target);

  // Returns the text with the values masked. A value that also occurs in another field is kept,
  // because a change of that field must be noticed.
  std::string Masked() const;
  // Returns the KeyOfTarget of each patch that writes `data` without saying that it is for a
  // Secret.
  const std::set<std::string>& vague_targets() const { return vague_targets_; }

 private:
  // These two functions look for patches that write Secret values. `target` is null outside a
  // patch, and an empty map inside a patch that has no target.
  void SearchText(std::string_view text, const doc::Value& target);
  void Search(const doc::Value& value, const doc::Value& target);
  // Returns true if `field` holds a Secret's values, which are then collected from `value`.
  bool TakeField(std::string_view field, const doc::Value& value, const doc::Value& target);
  void Collect(const doc::Value& value);

  std::string text_;
  // Counts how often each piece of a secret value was found. Values are split into pieces at line
  // breaks and template actions.
  std::map<std::string, std::size_t> pieces_;
  std::set<std::string> vague_targets_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_PATCHED_VALUES_H_
