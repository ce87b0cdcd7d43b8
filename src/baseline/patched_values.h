#ifndef PORTCULLIS_BASELINE_PATCHED_VALUES_H_
#define PORTCULLIS_BASELINE_PATCHED_VALUES_H_

// Finds the values that the patches in a text may write into Secrets, even if the text is a
// template. A template cannot be parsed and written again without losing its actions, so the values
// are masked where they stand. Stored digests depend on the result. Not thread-safe.

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "doc/value.h"

namespace portcullis::baseline {

// Returns a text that is equal for equal targets.
std::string KeyOfTarget(const doc::Value& target);

class PatchedValues {
 public:
  // `target` is set if the text is a patch file, and is null for any other YAML.
  PatchedValues(std::string text, const doc::Value& target);

  // Returns the text with the values masked. A value that also stands in another field is kept,
  // because a change of that field must be noticed.
  std::string Masked() const;
  // The KeyOfTarget of each patch that writes `data` without saying that it is for a Secret.
  const std::set<std::string>& vague_targets() const { return vague_targets_; }

 private:
  // In these two, `target` is null outside of a patch, and an empty map in a patch that has none.
  void SearchText(std::string_view text, const doc::Value& target);
  void Search(const doc::Value& value, const doc::Value& target);
  // Returns true if `field` holds a Secret's values, which are then collected from `value`.
  bool TakeField(std::string_view field, const doc::Value& value, const doc::Value& target);
  void Collect(const doc::Value& value);

  std::string text_;
  // Counts the pieces of the values. A piece ends at a line break or an action.
  std::map<std::string, std::size_t> pieces_;
  std::set<std::string> vague_targets_;
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_PATCHED_VALUES_H_
