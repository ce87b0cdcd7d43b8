#ifndef PORTCULLIS_POLICY_COMMON_READS_H_
#define PORTCULLIS_POLICY_COMMON_READS_H_

// Finds which parts of a request, and which other inputs, compiled expressions depend on. Only
// expressions count. Literal text that a policy copies into an object reads nothing, even if it
// mentions a variable. All functions are pure.

#include <span>
#include <string_view>
#include <vector>

namespace portcullis::policy {

struct Expression;
struct NamedExpression;

struct Reads {
  bool object = false;     // `request.object`, or CEL's `object`, which may be a mutation's target
  bool request = false;    // any part of the request except CEL's `object`
  bool kind = false;       // the kind or owners, which tell a Pod from its controller
  bool requester = false;  // the user, or other request data that is not stored
  bool roles = false;      // the roles of the requester
  bool old_object = false;
  bool resource_version = false;  // request.object.metadata.resourceVersion
  bool clock = false;
  bool random = false;

  // Returns the reads to assume for an expression whose text is only known at evaluation time.
  static Reads WholeRequest();
  Reads& operator|=(const Reads& other);
};

// Returns what a path reads. The path starts at a variable of CEL or of a classic rule, as in
// {"request", "userInfo", "groups"}. It reads everything below its last key, and an empty path may
// read any variable.
Reads ReadsOf(std::span<const std::string_view> path);
Reads ReadsOf(const Expression& expression);
Reads ReadsOf(const std::vector<NamedExpression>& expressions);

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_READS_H_
