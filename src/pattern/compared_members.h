#ifndef PORTCULLIS_PATTERN_COMPARED_MEMBERS_H_
#define PORTCULLIS_PATTERN_COMPARED_MEMBERS_H_

// What a pattern asks for, member by member, beside what a resource has: for people who want to see
// how a verdict came about. The verdict itself is Matcher's, which stops where it is decided.
//
//   for (const ComparedMember& member : CompareMembers(pattern, pod)) ...
//   // spec.containers[0].image  "*:*"  "nginx"  false
//
// Pure function, thread-safe.

#include <string>
#include <vector>

#include "doc/value.h"

namespace portcullis::pattern {

struct ComparedMember {
  std::string path;    // in the resource: "spec.containers[0].image"
  std::string wanted;  // `"*:*"`, `"true", if it is there`, `nothing`
  doc::Value found;    // null: there is no such member
  bool fits = false;
  bool is_shape = false;  // the pattern asks for a map or a list, and the resource has none
};

// The first hundred or so.
std::vector<ComparedMember> CompareMembers(const doc::Value& pattern, const doc::Value& resource);

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_COMPARED_MEMBERS_H_
