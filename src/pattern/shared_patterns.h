#ifndef PORTCULLIS_PATTERN_SHARED_PATTERNS_H_
#define PORTCULLIS_PATTERN_SHARED_PATTERNS_H_

// Compiles the patterns of one policy, and shares compiled nodes between them. A rule generated for
// Pod controllers wraps the original pattern as `spec: {template: PATTERN}`, so it can reuse the
// original rule's nodes. Not thread-safe.

#include "base/arena.h"
#include "doc/value.h"
#include "pattern/matcher.h"
#include "pattern/tree.h"

namespace portcullis::pattern {

class SharedPatterns {
 public:
  // The matchers live in `arena`, and do not need this object.
  explicit SharedPatterns(base::Arena& arena) : arena_(arena) {}

  // Works like Matcher::Compile, but reuses the nodes of patterns that were compiled earlier.
  const Matcher* Compile(const doc::Value& pattern) {
    const CompiledTree tree = CompileTree(pattern, arena_, &known_);
    if (pattern.is_map() && pattern.size() != 0) known_.emplace(pattern.bits(), tree);
    return arena_.New<Matcher>(tree.root, tree.tracked);
  }

 private:
  base::Arena& arena_;
  KnownTrees known_;
};

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_SHARED_PATTERNS_H_
