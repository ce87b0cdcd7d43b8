#ifndef PORTCULLIS_CONVERT_REPOSITORY_SUMMARY_H_
#define PORTCULLIS_CONVERT_REPOSITORY_SUMMARY_H_

// Formats the parts of the summary of `convert` that describe the new policies. `conversions` has
// one entry for each of `inputs.policies()`. The functions are pure.

#include <span>
#include <string>

#include "convert/convert.h"
#include "convert/repository/inputs.h"

namespace portcullis::convert {

// Returns a list of what each policy was converted to, with its notes, or why it was not converted.
std::string ConversionInventory(const Inputs& inputs, std::span<const Conversion> conversions);

// Returns one line for each way in which the new policies differ from the classic ones, and for
// each flag that would make them shorter. Unless `is_verbose` is true, a difference that needs no
// action has only its title and a link.
std::string ConversionNotes(const Inputs& inputs, std::span<const Conversion> conversions,
                            const Options& options, bool is_verbose);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_SUMMARY_H_
