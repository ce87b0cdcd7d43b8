#ifndef PORTCULLIS_TESTFILE_INTENDED_GAPS_H_
#define PORTCULLIS_TESTFILE_INTENDED_GAPS_H_

// Defines the moves of `test --gaps`, and the annotation with which a Test accepts their gaps
// (docs/reference/test-files.md, "Gaps"). A move puts a test's violation in another place, such as
// an init container. A gap is a move that the policy does not catch.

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
  // Reads the Test's `portcullis/intended-gaps` annotation, whose value is a list such as
  // "debug-container, images/scale".
  IntendedGaps(const doc::Value& test, Problems& problems);

  // Returns true if the annotation accepts this move's gap in the policy. `ns` is empty unless the
  // policy is namespaced.
  bool Accepts(std::string_view ns, std::string_view policy, Move move) const;

 private:
  // Pairs of a policy name and a move. An empty name stands for all policies.
  std::vector<std::pair<std::string, Move>> entries_;
};

}  // namespace portcullis::testfile

#endif  // PORTCULLIS_TESTFILE_INTENDED_GAPS_H_
