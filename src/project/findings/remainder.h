#ifndef PORTCULLIS_PROJECT_FINDINGS_REMAINDER_H_
#define PORTCULLIS_PROJECT_FINDINGS_REMAINDER_H_

// What is left of an object without the list items whose findings do not count.
//
// A policy names one member that decided, the first. When an old finding about one container is
// excused, a new one about another must not hide behind it: the object is evaluated once more
// without the first container, and what is found then has its place in the whole object.
//
//   Remainder rest(document.root);
//   while (rest.Remove("spec.containers[0].image")) {
//     ... evaluate rest.root(); rest.Original(row.path) is the path in `document.root`
//   }

#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::project {

class Remainder {
 public:
  // `object` outlives this.
  explicit Remainder(const doc::Value& object) : root_(object) {}

  // Removes the innermost list item on `path`, a path in root(). False if there is none.
  bool Remove(std::string_view path);
  // Replaces root() with a value whose lists have the same items. It outlives this.
  void Replace(const doc::Value& root) { root_ = root; }
  const doc::Value& root() const { return root_; }

  // The path in the whole object of what stands at `path` in root().
  std::string Original(std::string_view path) const;

 private:
  base::Arena arena_;
  doc::Value root_;
  std::vector<doc::Path> removed_;  // in their order, each as it was when it was removed
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_REMAINDER_H_
