#ifndef PORTCULLIS_CONVERT_REPOSITORY_REMAINING_H_
#define PORTCULLIS_CONVERT_REPOSITORY_REMAINING_H_

// The work that `convert` leaves to its user, as one sentence or two for each item. One thread.

#include <span>
#include <string>
#include <vector>

#include "convert/convert.h"
#include "convert/repository/inputs.h"

namespace portcullis::convert {

// The charts, and the patches that would miss the new policies.
std::vector<std::string> RemainingInFiles(const Inputs& inputs,
                                          std::span<const Conversion> conversions = {});

// The entries of `spec.exceptions` that a classic policy still needs: one that is declined, patched
// or not among the inputs.
std::vector<doc::Value> NeededEntries(const input::Document& exception, const Inputs& inputs,
                                      std::span<const Conversion> conversions);

// What to delete in a cluster, and what to keep there. `conversions` has one entry for each of
// `inputs.policies()`.
std::vector<std::string> RemainingInCluster(const Inputs& inputs,
                                            std::span<const Conversion> conversions);

// Names the directory that the output mirrors, and says if patches could lie outside of it.
std::string HowToCopyOutput(const Inputs& inputs, const std::string& directory);

// "name", or "namespace/name" of a namespaced kind.
std::string KeyOfClassic(const input::Document& document);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_REMAINING_H_
