#ifndef PORTCULLIS_CONVERT_REPOSITORY_SUMMARY_H_
#define PORTCULLIS_CONVERT_REPOSITORY_SUMMARY_H_

// The parts of the summary of `convert` that describe the new policies. `conversions` has one entry
// for each of `inputs.policies()`. Pure functions.

#include <span>
#include <string>

#include "convert/convert.h"
#include "convert/repository/inputs.h"

namespace portcullis::convert {

// What each policy has become, and what its reader must know.
std::string ConversionInventory(const Inputs& inputs, std::span<const Conversion> conversions);

// One line for each way in which the new policies differ from the classic ones, and for each flag
// that would make them shorter. Unless `is_verbose`, a difference that needs no action has only its
// title and a link.
std::string ConversionNotes(const Inputs& inputs, std::span<const Conversion> conversions,
                            const Options& options, bool is_verbose);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_SUMMARY_H_
