#ifndef PORTCULLIS_PROJECT_FILES_INPUT_RECORD_H_
#define PORTCULLIS_PROJECT_FILES_INPUT_RECORD_H_

// What became of every input of a run. Each document, and each file that yields no document, has
// one state for each purpose it was given for. A file without a state is an error, so no code path
// can drop an input silently. One thread.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::input {
struct Document;
}

namespace portcullis::project {

enum class InputUse : std::uint8_t { kPolicies, kResources, kLookups };

enum class InputState : std::uint8_t {
  kPolicy,
  kResource,
  kLookup,
  kSkipped,    // there is nothing to check in it
  kUnchecked,  // it deploys something that this run could not check
  kError,
};

// Why something was not checked. `--fail-on` and `--accept` name these classes.
// tools/gen_reference.py puts the comments into the manual.
enum class Gap : std::uint8_t {
  // A kind without a schema. It fails --strict only in `validate` and with --validate=strict.
  kSchema,
  // A built-in kind that gets only some of the API server's checks. It counts as the class above.
  kRules,
  // A SOPS-encrypted object. It does not fail --strict.
  kEncrypted,
  // An unresolved Flux variable.
  kVariable,
  // An unbuilt kustomization, or an invalid object that something may repair.
  kKustomization,
  // An unrendered template or Helmfile.
  kTemplate,
  // A chart or dependency that was not fetched.
  kRemoteChart,
  // Any other release; an object that only a conversion webhook can convert for a policy; a chart
  // that needs an API that no known CRD serves; Pods in a custom resource, if a policy checks
  // Pods; an empty submodule or a Git LFS pointer.
  kRelease,
  // A base that was built only as changed by an overlay, and that no release deploys.
  kBase,
  // A chart with unused values files, or values from another tool. Without a release, also missing
  // values and objects that are turned off; single fields that are turned off are not noticed.
  kChartValues,
  // A release of another git revision.
  kRevision,
};
inline constexpr std::array<std::string_view, 11> kGapNames = {
    "missing-schemas", "missing-rules", "encrypted", "variables",    "kustomizations", "templates",
    "remote-charts",   "releases",      "bases",     "chart-values", "revisions"};

// How baseline formats before version 4 recorded an unchecked input, where that differs from today.
// Only baseline/legacy uses this.
struct OldRecord {
  // What the first Portcullis release with format 3 hashed instead of UncheckedReason::unread.
  std::optional<std::vector<std::string>> unread = {};
  // What the last release with format 3 hashed instead of UncheckedReason::possible.
  std::optional<std::vector<std::string>> possible = {};
  // If these are set, the entry named this chart or directory with this code, and no release.
  std::string source = {};
  std::string code = {};
  bool is_unnoticed = false;  // there was no entry at all
};

// Why an input was not checked, and the content that its baseline entry depends on.
struct UncheckedReason {
  Gap gap;
  // A short name for the reason, such as "template". Baselines store it, so it must never change,
  // and must not depend on the working directory.
  std::string code;
  std::string text;  // for people
  // The values, patches or templates that nothing has checked, as texts. The baseline entry stops
  // matching when they change, apart from versions and numbers of replicas.
  std::vector<std::string> unread = {};
  std::vector<std::string> verbatim = {};  // more such texts, which count as they are written
  // The texts of further files that may give it values, such as those that a computed name may
  // mean. It is set, even if it is empty, whenever such a file could be added.
  std::optional<std::vector<std::string>> possible = {};
  // A chart or directory that was not built. All its files count as they are written.
  std::string unbuilt = {};
  // Set if the input is an error unless a baseline accepts it. Its class is then `invalid`.
  std::optional<base::Error> error = {};
  OldRecord old = {};
};

// A file, chart, release or object that the run could not check.
struct UncheckedInput {
  UncheckedReason reason;
  std::string_view file;
  std::string object = {};                    // Kind/namespace/name
  doc::Value unread = {};                     // the object, if nothing has looked at its fields
  const input::Document* document = nullptr;  // the object, to find the file that defines it
  // The object itself was not checked in full, as opposed to what it deploys.
  bool is_in_object = false;
};

// Former names, which a few of the oldest files still use. Elsewhere a hole is a `{{ }}`
// placeholder.
using Hole = UncheckedInput;
using HoleReason = UncheckedReason;

class InputRecord {
 public:
  // The file must have a state by the end of the run.
  void Expect(InputUse use, std::string_view file) { EntriesOf(use, file); }
  // For kUnchecked, the caller must also call AddGap for each reason.
  void Add(InputUse use, std::string_view file, InputState state, std::string_view reason = {});
  // Passes the input to the function given to Observe. Returns whether a baseline accepts it.
  bool AddGap(const UncheckedInput& unchecked);
  void Observe(std::function<bool(const UncheckedInput&)> observer) {
    observer_ = std::move(observer);
  }
  bool Has(Gap gap) const { return gaps_[static_cast<std::size_t>(gap)]; }

  std::size_t Count(InputState state) const;
  // Turns every file without a state into an error.
  base::ErrorList Close();
  // A list of {file, givenAs, state, count, reason}, sorted by file. Borrows from this record.
  doc::Value ToDocument(base::Arena& arena) const;

 private:
  struct Entry {
    InputState state;
    std::string reason;
    std::size_t count;
  };
  std::vector<Entry>& EntriesOf(InputUse use, std::string_view file) {
    return files_[static_cast<std::size_t>(use)][std::string(file)];
  }

  std::array<std::unordered_map<std::string, std::vector<Entry>>, 3> files_;  // by InputUse
  std::array<bool, kGapNames.size()> gaps_ = {};
  std::function<bool(const UncheckedInput&)> observer_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_INPUT_RECORD_H_
