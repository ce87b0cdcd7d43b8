#ifndef PORTCULLIS_CONVERT_REPOSITORY_CONFLICTS_H_
#define PORTCULLIS_CONVERT_REPOSITORY_CONFLICTS_H_

// Declines (leaves unconverted) a correctly translated policy if it conflicts with the other
// inputs: their patches, their CEL policies, or earlier conversions (docs/convert.md, "What is
// declined"). This code is single-threaded.

#include <map>
#include <string>
#include <vector>

#include "convert/convert.h"
#include "convert/repository/inputs.h"

namespace portcullis::convert {

void DeclineConversion(const input::Document& place, Conversion& result, std::string reason,
                       base::ErrorCode code = base::ErrorCode::kUnsupported);

class ConversionConflicts {
 public:
  // Both arguments must outlive this object. A conflict that only needs a review is appended to
  // `remaining`.
  ConversionConflicts(Inputs& inputs, std::vector<std::string>& remaining)
      : inputs_(inputs), remaining_(remaining) {}

  void Check(const input::Document& policy, Conversion& result, bool writes_files);

 private:
  struct Converted {
    std::string file;
    std::vector<std::string> exceptions;  // the new YAML of the policy's exceptions
  };

  void CheckPatches(const input::Document& policy, Conversion& result) const;
  void CheckNamesakes(const input::Document& policy, Conversion& result) const;
  void CheckExisting(const input::Document& policy, Conversion& result);
  void CheckNames(const input::Document& policy, Conversion& result);

  Inputs& inputs_;
  std::vector<std::string>& remaining_;
  std::map<std::string, Converted> converted_;  // keyed by KeyOfClassic()
  // Maps each new policy to the classic policy that it came from.
  std::map<std::string, std::string> owners_;
};

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_CONFLICTS_H_
