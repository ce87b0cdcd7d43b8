#include "baseline/entry.h"

namespace portcullis::baseline {

std::string Identity::ToString() const {
  std::string out = check;
  if (!part.empty()) out += "/" + part;
  out += " on " + object;
  if (!field.empty()) out += " at " + field;
  if (!source.empty()) out += " in " + source;
  return out;
}

}  // namespace portcullis::baseline
