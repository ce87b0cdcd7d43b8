#ifndef PORTCULLIS_PIPELINE_INPUTS_FOUND_NOTES_H_
#define PORTCULLIS_PIPELINE_INPUTS_FOUND_NOTES_H_

// Errors and warnings about files that nobody named, but a search of folders found. A repository
// has hundreds of them, and people read ten lines: what fits is shown as it is, of more each kind
// has one line with its first place and how many there are. Errors come first, then the
// warnings that fail the run.
//
// Memory is bounded however many there are. One thread.

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <unordered_map>
#include "input/document.h"
#include "report/results.h"

namespace portcullis::pipeline {

// The text without what differs from file to file: quoted words, numbers, and words that are paths
// or names of objects.
std::string SharedText(const input::Diagnostic& diagnostic);
// In one line that is cut to a readable length.
std::string JoinedLine(std::string_view text);

class FoundNotes {
 public:
  // `text` is how the diagnostic looks by itself. `is_cause`: it fails the run.
  void Add(const input::Diagnostic& diagnostic, const std::string& text, bool is_cause);
  // Counts a warning that would only add to a summary line. False if it needs Add.
  bool CountRepeat(const input::Diagnostic& diagnostic);

  // All that was added since the last call, in at most `lines` lines, of which there is one at
  // least.
  std::string Take(std::size_t lines, bool color);

 private:
  // Diagnostics whose texts differ in names and numbers only.
  struct Kind {
    input::Diagnostic first;
    bool is_cause = false;
    std::size_t count = 0;
    std::vector<std::string> places = {};  // of some errors behind the first
  };
  static std::string LineOf(const Kind& kind, bool color);
  // One line for the kinds from `begin` on.
  std::string RestOf(std::size_t begin, bool color) const;

  std::string whole_causes_;  // the texts, as long as there are few
  std::string whole_;
  std::size_t whole_lines_ = 0;
  std::vector<Kind> kinds_;
  std::map<std::string, std::size_t> index_;              // by the text that they share
  std::unordered_map<std::string, std::size_t> repeats_;  // kinds of warnings, by exact message
  std::size_t other_errors_ = 0;  // of kinds beyond those that are told apart
  std::size_t other_warnings_ = 0;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_FOUND_NOTES_H_
