#ifndef PORTCULLIS_POLICY_COMMON_READS_H_
#define PORTCULLIS_POLICY_COMMON_READS_H_

// What compiled expressions depend on. Only expressions count: text that a policy copies into an
// object reads nothing, whatever words it has. Pure functions.

#include <span>
#include <string_view>
#include <vector>

namespace portcullis::policy {

struct Expression;
struct NamedExpression;

struct Reads {
  bool object = false;     // `request.object`, or CEL's `object`, which may be a mutation's target
  bool request = false;    // anything about the request but CEL's `object`
  bool kind = false;       // the kind or the owners, which tell a Pod from its controller
  bool requester = false;  // who sent it, and what else is not stored with the object
  bool roles = false;      // the roles of the requester
  bool old_object = false;
  bool resource_version = false;  // request.object.metadata.resourceVersion
  bool clock = false;
  bool random = false;

  // For an expression that is only known at evaluation.
  static Reads WholeRequest();
  Reads& operator|=(const Reads& other);
};

// A path that starts at a variable of CEL or of a classic rule: {"request", "userInfo", "groups"}.
// It reads everything below its last key, and an empty path may read any variable.
Reads ReadsOf(std::span<const std::string_view> path);
Reads ReadsOf(const Expression& expression);
Reads ReadsOf(const std::vector<NamedExpression>& expressions);

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_READS_H_
