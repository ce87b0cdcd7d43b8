#ifndef PORTCULLIS_CLI_RUN_KNOWN_HOLES_H_
#define PORTCULLIS_CLI_RUN_KNOWN_HOLES_H_

// The part of a baseline that lists unchecked inputs and warnings, so that only new ones fail
// `--strict` (docs/baselines.md). An entry is known by its path, object and reason, and never by a
// line or by the working directory. One thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "cli/args/args.h"
#include "doc/value.h"
#include "project/findings/baseline_sources.h"

namespace portcullis::cli {

// The class of what has an error before any policy sees it, such as a chart that does not render.
inline constexpr std::string_view kInvalidClass = "invalid";

struct HoleEntry {
  std::string path;
  std::string object;
  std::string gap;  // a class of unchecked input; empty for a warning
  std::string reason;
  std::string digest = {};  // of an invalid object

  auto operator<=>(const HoleEntry&) const = default;
};

class KnownHoles {
 public:
  // `args` is borrowed.
  explicit KnownHoles(const Args& args);

  void Read(std::span<const doc::Value> entries);
  // Whether the baseline lists one more such hole, or is about to. `hole.path` names an input.
  bool Covers(HoleEntry hole);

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
  };

  std::string StableReason(std::string_view reason, bool has_bare_paths) const;
  bool Applies(const Scope& scope) const {
    return scope.first.empty() || scope.first == own_.first;
  }
  bool IsReplaced(const HoleEntry& hole, const Scope& scope, const LooksFor& looks_for) const;

  const Args& args_;
  Scope own_;
  project::BaselineSources sources_;
  std::string root_;                          // to which the paths in reasons are relative
  std::pair<std::string, std::string> last_;  // an input and its path in the file
  std::map<HoleEntry, Counts> holes_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_RUN_KNOWN_HOLES_H_
