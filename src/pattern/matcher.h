#ifndef PORTCULLIS_PATTERN_MATCHER_H_
#define PORTCULLIS_PATTERN_MATCHER_H_

// The trees of `validate.pattern` (docs/spec/kyverno-classic.md 6.3 to 6.7): the shape that a
// resource must have, with anchors that say when it must.
//
//   // {"spec": {"=(hostPID)": false}}
//   const Matcher* matcher = Matcher::Compile(pattern, arena);
//   const Mismatch found = matcher->Match(pod, scratch);
//   if (found.outcome == Outcome::kFail) Tell(found.path, found.error);
//
// A pattern is compiled when its policy is loaded, or when its variables are filled. A Matcher
// lives in the arena that it was compiled in, never changes and is shared by threads. Matching
// takes time in proportion to the resource, and memory of the arena for what does not fit.

#include <cstdint>
#include <span>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::pattern {

struct Node;  // pattern/tree.h

enum class Outcome : std::uint8_t {
  kPass,
  kFail,
  kSkip,   // an anchor says that the pattern is not about this resource
  kError,  // the pattern itself is at fault
};

struct Mismatch {
  Outcome outcome = Outcome::kPass;
  std::string_view error;  // Kyverno's text, in the arena
  // "/spec/containers/0/image/". Empty where Kyverno has none, and then reports an error of the
  // rule in place of a failure.
  std::string_view path;
  // The member of the resource that decided, as a field path ("spec.containers[0].image"), its
  // value, and what the pattern asks for there. Null: there is no such member.
  std::string_view member;
  doc::Value found;
  doc::Value expected;
  bool excuses = false;  // an exempt item does not fit
};

class Matcher {
 public:
  // `pattern` must have no variables left, and outlive the matcher.
  static const Matcher* Compile(const doc::Value& pattern, base::Arena& arena);

  Matcher(const Node* root, std::uint32_t anchors) : root_(root), anchors_(anchors) {}
  // `exempt` are items of lists in the resource. They count as fitting, except for the anchors that
  // decide whether the pattern applies.
  Mismatch Match(const doc::Value& resource, base::Arena& arena,
                 std::span<const doc::Value> exempt = {}) const;
  // Whether the resource meets the pattern as a condition. It leaves nothing in the arena.
  bool Fits(const doc::Value& resource, base::Arena& arena) const;

 private:
  const Node* root_;
  std::uint32_t anchors_;  // how many different anchored keys must be somewhere in the resource
};

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_MATCHER_H_
