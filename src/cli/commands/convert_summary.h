#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_SUMMARY_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_SUMMARY_H_

// The parts of the summary of `convert` that describe the new policies. `conversions` has one entry
// for each of `inputs.policies()`. Pure functions.

#include <span>
#include <string>

#include "cli/commands/convert_files.h"
#include "convert/convert.h"

namespace portcullis::cli {

// What each policy has become, and what its reader must know.
std::string ConversionInventory(const ConvertInputs& inputs,
                                std::span<const convert::Conversion> conversions);

// One line for each way in which the new policies differ from the classic ones, and for each flag
// that would make them shorter. Unless `is_verbose`, a difference that needs no action has only its
// title and a link.
std::string ConversionNotes(const ConvertInputs& inputs,
                            std::span<const convert::Conversion> conversions,
                            const convert::Options& options, bool is_verbose);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_SUMMARY_H_
