#ifndef PORTCULLIS_SERVER_STAND_IN_H_
#define PORTCULLIS_SERVER_STAND_IN_H_

// What takes the place of a policy that cannot be used and never could. Its failurePolicy is to
// decide the requests that it would match: with Fail they are refused, with the reason, by a policy
// of the same kind and name that matches the same requests and refuses each of them. With Ignore
// they pass, and nothing is needed. The same goes for policies that only audit or warn.
//
// Pure function, thread-safe.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::server {

// JSON texts of such policies, the best first: what is broken may be a part of what the first one
// takes over. None when the policy fails open, or when nothing tells what it is about.
std::vector<std::string> StandIns(const doc::Value& policy, std::string_view why,
                                  bool is_too_large = false);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_STAND_IN_H_
