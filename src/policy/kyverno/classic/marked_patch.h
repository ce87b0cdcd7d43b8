#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_MARKED_PATCH_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_MARKED_PATCH_H_

// Holds the text of `patchesJson6902` with each `{{ }}` variable replaced by a marker, so that it
// can be parsed as YAML (docs/spec/variable-substitution.md 13.5). It owns its strings, and is
// immutable.

#include <string>
#include <string_view>
#include <vector>

namespace portcullis::policy::kyverno::classic {

class MarkedPatch {
 public:
  explicit MarkedPatch(std::string_view written);

  const std::string& text() const { return text_; }
  // If the whole patch is a single variable, returns that variable with its braces. Otherwise
  // returns an empty string.
  std::string_view only_variable() const;
  // Puts the variables back into a string that was read from text().
  std::string Restore(std::string_view marked) const;

 private:
  std::string text_;
  std::vector<std::string> variables_;
  bool has_text_ = false;  // true if the patch has more than white space and variables
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_MARKED_PATCH_H_
