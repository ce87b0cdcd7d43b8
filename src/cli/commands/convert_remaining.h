#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_REMAINING_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_REMAINING_H_

// The work that `convert` leaves to its user, as one sentence or two for each item. One thread.

#include <span>
#include <string>
#include <vector>

#include "cli/commands/convert_files.h"
#include "convert/convert.h"

namespace portcullis::cli {

// The charts, and the patches that would miss the new policies.
std::vector<std::string> RemainingInFiles(const ConvertInputs& inputs,
                                          std::span<const convert::Conversion> conversions = {});

// The entries of `spec.exceptions` that a classic policy still needs: one that is declined, patched
// or not among the inputs.
std::vector<doc::Value> NeededEntries(const input::Document& exception, const ConvertInputs& inputs,
                                      std::span<const convert::Conversion> conversions);

// What to delete in a cluster, and what to keep there. `conversions` has one entry for each of
// `inputs.policies()`.
std::vector<std::string> RemainingInCluster(const ConvertInputs& inputs,
                                            std::span<const convert::Conversion> conversions);

// Names the directory that the output mirrors, and says if patches could lie outside of it.
std::string HowToCopyOutput(const ConvertInputs& inputs, const std::string& directory);

// "name", or "namespace/name" of a namespaced kind.
std::string KeyOfClassic(const input::Document& document);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_REMAINING_H_
