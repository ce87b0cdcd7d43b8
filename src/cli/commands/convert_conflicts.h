#ifndef PORTCULLIS_CLI_COMMANDS_CONVERT_CONFLICTS_H_
#define PORTCULLIS_CLI_COMMANDS_CONVERT_CONFLICTS_H_

// Declines a correct translation that does not fit among the other inputs: their patches, their CEL
// policies, and the conversions before it (docs/convert.md, "What is declined"). One thread.

#include <map>
#include <string>
#include <vector>

#include "cli/commands/convert_files.h"
#include "convert/convert.h"

namespace portcullis::cli {

void DeclineConversion(const input::Document& place, convert::Conversion& result,
                       std::string reason, base::ErrorCode code = base::ErrorCode::kUnsupported);

class ConversionConflicts {
 public:
  // Both are borrowed. A conflict that only needs a review is appended to `remaining`.
  ConversionConflicts(ConvertInputs& inputs, std::vector<std::string>& remaining)
      : inputs_(inputs), remaining_(remaining) {}

  void Check(const input::Document& policy, convert::Conversion& result, bool writes_files);

 private:
  struct Converted {
    std::string file;
    std::vector<std::string> exceptions;  // their new YAML
  };

  void CheckPatches(const input::Document& policy, convert::Conversion& result) const;
  void CheckNamesakes(const input::Document& policy, convert::Conversion& result) const;
  void CheckExisting(const input::Document& policy, convert::Conversion& result);
  void CheckNames(const input::Document& policy, convert::Conversion& result);

  ConvertInputs& inputs_;
  std::vector<std::string>& remaining_;
  std::map<std::string, Converted> converted_;  // by KeyOfClassic
  std::map<std::string, std::string> owners_;   // the classic policy behind each new one
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_CONVERT_CONFLICTS_H_
