#ifndef PORTCULLIS_CLI_RUN_KNOWN_HOLES_H_
#define PORTCULLIS_CLI_RUN_KNOWN_HOLES_H_

// The part of a baseline that lists unchecked inputs and warnings, so that only new ones fail
// `--strict` (docs/baselines.md). An entry is never known by a message, a line or the working
// directory. One thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "cli/args/args.h"
#include "doc/value.h"
#include "project/findings/baseline.h"

namespace portcullis::cli {

// The class of what has an error before any policy sees it, such as a chart that does not render.
inline constexpr std::string_view kInvalidClass = "invalid";

// What a baseline stores for the code of a problem.
std::string CodeName(base::ErrorCode code);

struct HoleEntry {
  std::string path;
  std::string object;
  std::string gap;  // a class of unchecked input; empty for a warning
  std::string code;
  std::string field = {};
  std::string digest = {};  // last, so that entries that differ only in it are neighbours

  auto operator<=>(const HoleEntry&) const = default;
};

class KnownHoles {
 public:
  // `args` is borrowed.
  explicit KnownHoles(const Args& args);

  void Read(std::span<const doc::Value> entries);
  // Whether the baseline lists one more such hole, or is about to. `hole.path` names an input, and
  // `reason` is for people. An entry of an earlier release may have `older_digest`.
  using Match = project::Baseline::Match;
  Match Covers(HoleEntry hole, const std::string& reason, const std::string& older_digest = {});
  // The entry for a warning. `object` is the one that is being checked, or null.
  HoleEntry EntryOf(const base::Error& warning, const input::Document* object);

  // Whether this run would have found a hole of the class, if there were one.
  using LooksFor = std::function<bool(std::string_view gap)>;
  // How many entries this run should have met, and has not.
  std::size_t Outdated(const LooksFor& looks_for) const;
  // The lists for an updated file. Entries that the run could not have met stay.
  std::string Text(const LooksFor& looks_for) const;
  // "2 unchecked inputs and 1 warning" that this run has met; empty if there were none.
  std::string FoundText() const;

 private:
  using Scope = std::pair<std::string, std::string>;  // environment and command
  struct Counts {
    std::map<Scope, std::int64_t> known;
    std::int64_t found = 0;
    std::string reason;
  };

  const input::Document* ObjectAt(const base::SourceSpan& place);
  bool IsKnown(const HoleEntry& hole) const {
    return holes_.contains(hole) && !holes_.at(hole).known.empty();
  }
  bool Applies(const Scope& scope) const {
    return scope.first.empty() || scope.first == own_.first;
  }
  bool IsReplaced(const HoleEntry& hole, const Scope& scope, const LooksFor& looks_for) const;

  const Args& args_;
  Scope own_;
  project::BaselineSources sources_;
  std::pair<std::string, std::string> last_;  // an input and its path in the file
  std::map<HoleEntry, Counts> holes_;
  std::string parsed_;  // the last file that ObjectAt has read
  base::Arena arena_;
  std::vector<input::Document> objects_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_RUN_KNOWN_HOLES_H_
