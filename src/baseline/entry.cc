// Formats the key of a baseline entry (an accepted finding) for messages to the user.

#include "baseline/entry.h"

namespace portcullis::baseline {

std::string Identity::SourceText() const {
  return release.empty() ? source : source + " as deployed by " + release + " in " + release_path;
}

std::string Identity::ToString() const {
  std::string out = check;
  if (!part.empty()) out += "/" + part;
  out += " on " + object;
  if (!field.empty()) out += " at " + field;
  if (!source.empty()) out += " in " + SourceText();
  return out;
}

}  // namespace portcullis::baseline
