#ifndef PORTCULLIS_SERVER_POLICY_WARNINGS_H_
#define PORTCULLIS_SERVER_POLICY_WARNINGS_H_

// Tells the author of a valid policy or exception why it will not work in this cluster. Pure.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "lookup/look_ups.h"
#include "server/generation.h"

namespace portcullis::server {

// Resources that do not exist, lookups that `allowed` lacks, and an exception outside
// `exception_namespaces`.
std::vector<std::string> PolicyWarnings(const doc::Value& policy, const Generation& generation,
                                        const std::vector<lookup::AllowedLookUp>& allowed,
                                        std::span<const std::string> exception_namespaces);

// Whether the list of --exception-namespace covers `ns`.
bool GrantsExceptions(std::span<const std::string> exception_namespaces, std::string_view ns);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_WARNINGS_H_
