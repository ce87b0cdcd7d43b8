#ifndef PORTCULLIS_TESTFILE_INTENDED_GAPS_H_
#define PORTCULLIS_TESTFILE_INTENDED_GAPS_H_

// The moves of `test --gaps`, and the annotation with which a Test accepts their gaps
// (docs/reference/test-files.md, "Gaps"). Value types.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/value.h"
#include "testfile/test_file.h"

namespace portcullis::testfile {

inline constexpr std::string_view kIntendedGapsAnnotation = "portcullis/intended-gaps";

// The place to which a violation is moved.
enum class Move : std::uint8_t {
  kInitContainer,
  kDebugContainer,
  kSecurityContext,
  kResize,
  kScale
};
inline constexpr std::array<std::string_view, 5> kMoveNames = {
    "init-container", "debug-container", "security-context", "resize", "scale"};

inline std::string_view NameOf(Move move) { return kMoveNames[static_cast<std::size_t>(move)]; }

class IntendedGaps {
 public:
  // Reads the annotation of a Test, such as "debug-container, images/scale".
  IntendedGaps(const doc::Value& test, Problems& problems);

  // `ns` is empty unless the policy is namespaced.
  bool Accepts(std::string_view ns, std::string_view policy, Move move) const;

 private:
  std::vector<std::pair<std::string, Move>> entries_;  // an empty name stands for all policies
};

}  // namespace portcullis::testfile

#endif  // PORTCULLIS_TESTFILE_INTENDED_GAPS_H_
