#ifndef PORTCULLIS_PIPELINE_CHANGES_TEXT_DIFF_H_
#define PORTCULLIS_PIPELINE_CHANGES_TEXT_DIFF_H_

// Unified diffs, as `git apply` and `patch` read them. Pure functions.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace portcullis::pipeline {

// The bytes from `begin` to `end` give way to `text`, because `cause` says so.
struct CausedEdit {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::string text;
  std::string cause;  // may be empty
};

// The lines that differ between two texts, as edits of the first. Quadratic, up to a bound beyond
// which the whole text is one edit.
std::vector<CausedEdit> LineEdits(std::string_view before, std::string_view after);

// `edits` are in the order of the text and do not overlap. Each hunk names the causes of its edits
// behind its numbers. Empty if nothing changes.
std::string UnifiedDiff(const std::string& path, std::string_view text,
                        const std::vector<CausedEdit>& edits);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_TEXT_DIFF_H_
