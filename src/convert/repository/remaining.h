#ifndef PORTCULLIS_CONVERT_REPOSITORY_REMAINING_H_
#define PORTCULLIS_CONVERT_REPOSITORY_REMAINING_H_

// Describes the work that `convert` leaves to its user, in one or two sentences for each item. This
// code is single-threaded.

#include <span>
#include <string>
#include <vector>

#include "convert/convert.h"
#include "convert/repository/inputs.h"

namespace portcullis::convert {

// Returns instructions for Helm charts, and for the patches that would miss the new policies.
std::vector<std::string> RemainingInFiles(const Inputs& inputs,
                                          std::span<const Conversion> conversions = {});

// Returns the entries of `spec.exceptions` that must stay, because their classic policy is
// declined, patched or not among the inputs.
std::vector<doc::Value> NeededEntries(const input::Document& exception, const Inputs& inputs,
                                      std::span<const Conversion> conversions);

// Returns instructions on what to delete and what to keep in a cluster. `conversions` has one entry
// for each of `inputs.policies()`.
std::vector<std::string> RemainingInCluster(const Inputs& inputs,
                                            std::span<const Conversion> conversions);

// Returns a sentence that says where to copy the output. It adds a warning if only part of the
// repository was read, as patches could lie elsewhere.
std::string HowToCopyOutput(const Inputs& inputs, const std::string& directory);

// Returns "name" for a cluster-scoped document, and "namespace/name" for a namespaced one.
std::string KeyOfClassic(const input::Document& document);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_REMAINING_H_
