#include "testfile/intended_gaps.h"

#include <algorithm>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "go/text.h"

namespace portcullis::testfile {

IntendedGaps::IntendedGaps(const doc::Value& test, Problems& problems) {
  const doc::Path path = {"metadata", "annotations", std::string(kIntendedGapsAnnotation)};
  const doc::Value annotation = doc::ValueAt(test, path);
  if (annotation.is_null()) return;
  if (!annotation.is_string()) {
    problems.Error(base::ErrorCode::kInvalid, "a string is expected", doc::RenderPath(path),
                   "separate the moves with commas, as in \"debug-container, POLICY/scale\"");
    return;
  }
  for (std::string_view rest = annotation.as_string(); !rest.empty();) {
    const std::size_t comma = std::min(rest.find(','), rest.size());
    const std::string_view entry = go::TrimSpace(rest.substr(0, comma));
    rest.remove_prefix(std::min(comma + 1, rest.size()));
    if (entry.empty()) continue;
    const std::size_t slash = entry.rfind('/');
    const bool names_policy = slash != std::string_view::npos && slash != 0;
    const std::string_view move = names_policy ? entry.substr(slash + 1) : entry;
    const auto* known = std::ranges::find(kMoveNames, move);
    if (known == kMoveNames.end()) {
      problems.Error(base::ErrorCode::kInvalid, "unknown move \"" + std::string(move) + "\"",
                     doc::RenderPath(path), "the moves are " + base::Join(kMoveNames));
      continue;
    }
    entries_.emplace_back(entry.substr(0, names_policy ? slash : 0),
                          static_cast<Move>(known - kMoveNames.begin()));
  }
}

bool IntendedGaps::Accepts(std::string_view ns, std::string_view policy, Move move) const {
  const std::string qualified = std::string(ns) + "/" + std::string(policy);
  return std::ranges::any_of(entries_, [&](const auto& entry) {
    const auto& [name, accepted] = entry;
    return accepted == move && (name.empty() || name == policy || name == qualified);
  });
}

}  // namespace portcullis::testfile
