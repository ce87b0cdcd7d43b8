#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_MARKED_PATCH_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_MARKED_PATCH_H_

// The text of `patchesJson6902` with a plain word in the place of each variable, so that it can be
// read as YAML (docs/spec/variable-substitution.md 13.5). Owns its texts, and never changes.

#include <string>
#include <string_view>
#include <vector>

namespace portcullis::policy::kyverno::classic {

class MarkedPatch {
 public:
  explicit MarkedPatch(std::string_view written);

  const std::string& text() const { return text_; }
  // The variable, with its braces, if the patch is nothing else. Otherwise it is empty.
  std::string_view only_variable() const;
  // Puts the variables back into a string that was read from text().
  std::string Restore(std::string_view marked) const;

 private:
  std::string text_;
  std::vector<std::string> variables_;
  bool has_text_ = false;  // other than white space and variables
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_MARKED_PATCH_H_
