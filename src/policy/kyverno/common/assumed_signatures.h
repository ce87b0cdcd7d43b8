#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_ASSUMED_SIGNATURES_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_ASSUMED_SIGNATURES_H_

// Enumerates the answers that unavailable attestors might give, to find out whether a policy fails
// with all of them (docs/kms.md, "Disabled keys and outages"). An instance serves one request on
// one thread.

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace portcullis::policy::kyverno {

class AssumedSignatures {
 public:
  // Returns the attestor's assumed answer in the current combination. In the first combination,
  // every attestor has signed.
  bool IsSigned(std::string_view image, std::string_view attestation, std::string_view attestor) {
    const Question question = {std::string(image), std::string(attestation), std::string(attestor)};
    const auto index =
        static_cast<std::size_t>(std::ranges::find(varied_, question) - varied_.begin());
    if (index == kMaxVaried) return true;
    if (index == varied_.size()) varied_.push_back(question);
    return (combination_ >> index & 1U) == 0;
  }
  // Moves to the next combination of answers. Returns false if all have been tried.
  bool Next() { return ++combination_ < 1U << varied_.size(); }

 private:
  using Question = std::array<std::string, 3>;
  // The number of answers that are varied. Each doubles the number of evaluations, so all further
  // questions are answered with "signed".
  static constexpr std::size_t kMaxVaried = 3;

  std::vector<Question> varied_;
  unsigned combination_ = 0;  // bit i is set if `varied_[i]` is assumed to be unsigned
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_ASSUMED_SIGNATURES_H_
