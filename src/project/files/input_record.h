#ifndef PORTCULLIS_PROJECT_FILES_INPUT_RECORD_H_
#define PORTCULLIS_PROJECT_FILES_INPUT_RECORD_H_

// Records what a run did with each input file and YAML document: whether it was used, was skipped,
// or could not be checked. A file that ends the run without a state is an error, so no code path
// can drop an input silently. Not thread-safe.
//
// A release is a Flux or Argo CD object that deploys other objects, such as a HelmRelease or an
// Application. A baseline is the committed file in which users accept known problems, including
// inputs that cannot be checked.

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

// The purpose for which the user passed a file. kLookups supplies objects that policies look up.
enum class InputUse : std::uint8_t { kPolicies, kResources, kLookups };

enum class InputState : std::uint8_t {
  kPolicy,
  kResource,
  kLookup,
  kSkipped,    // The input has nothing to check.
  kUnchecked,  // The input deploys something that this run could not check.
  kError,
};

// The classes of reasons why something was not checked. `--fail-on` and `--accept` take their names
// from kGapNames. tools/gen_reference.py copies the enumerators' comments into the manual.
enum class Gap : std::uint8_t {
  // No schema is known for the object's kind. This fails --strict only in `validate`, or together
  // with --validate=strict.
  kSchema,
  // Portcullis knows only some of the API server's checks for this built-in kind. This fails
  // --strict only in `validate`, or together with --validate=strict.
  kRules,
  // The object is encrypted with SOPS. This does not fail --strict.
  kEncrypted,
  // The value of a Flux variable is unknown.
  kVariable,
  // A kustomization was not built. Or an object is invalid, but a patch or values file that was not
  // applied might repair it.
  kKustomization,
  // A template or Helmfile was not rendered.
  kTemplate,
  // A remote chart, or a chart's dependency, was not downloaded.
  kRemoteChart,
  // One of six cases. (1) A Flux or Argo CD release, such as a HelmRelease, was not fully checked,
  // and no other class applies. (2) A policy needs an object in an API version that only a
  // conversion webhook can produce. (3) A chart asks for an API that no known CRD serves. (4) A
  // policy checks Pods, but cannot see those of a custom resource. (5) An input is an empty git
  // submodule or a Git LFS pointer. (6) A chart's values were not validated, because its schema
  // refers to a URL.
  kRelease,
  // A Kustomize base was checked only as changed by an overlay, because no Flux or Argo CD release
  // deploys the base itself.
  kBase,
  // A chart might be installed with values that were not checked, from an unused values file or
  // another tool. If no Flux or Argo CD release installs the chart, this class is also reported
  // when a required value is missing, or when a value such as `enabled: false` turns off a whole
  // object.
  kChartValues,
  // A release deploys a git revision other than the one that is checked out.
  kRevision,
};
inline constexpr std::array<std::string_view, 11> kGapNames = {
    "missing-schemas", "missing-rules", "encrypted", "variables",    "kustomizations", "templates",
    "remote-charts",   "releases",      "bases",     "chart-values", "revisions"};

// Describes how baseline formats before version 4 recorded an unchecked input, so that the code in
// baseline/legacy can still match their entries.
struct OldRecord {
  // The unchecked values, patches or templates, as the first versions with format 3 hashed them.
  std::optional<std::vector<std::string>> unread = {};
  // The files that may supply values, as the last versions with format 3 hashed them.
  std::optional<std::vector<std::string>> possible = {};
  // If `source` is set, the old entry named that chart or directory instead of the release, and
  // gave `code` as its reason.
  std::string source = {};
  std::string code = {};
  // True if another release shares the build, and has already been compared with its old entry.
  bool shares_entry = false;
};

// Says why an input was not checked, and holds the unchecked content. A baseline stores a digest of
// that content, so its entry stops matching when the content changes.
struct UncheckedReason {
  Gap gap;
  // A short name for the reason, such as "template". Baselines store it, so it must never change,
  // and must not depend on the working directory.
  std::string code;
  // The explanation that the user sees.
  std::string text;
  // The texts of the values, patches or templates that nothing has checked. For values and patches,
  // the baseline's digest ignores versions and numbers of replicas.
  std::vector<std::string> unread = {};
  // Further unchecked texts, which are hashed exactly as written.
  std::vector<std::string> verbatim = {};
  // The texts of files that may supply values, such as all matches of `values/{{ .Env }}.yaml`. An
  // empty list, unlike nullopt, means that such a file could be added later.
  std::optional<std::vector<std::string>> possible = {};
  // The path of a chart or directory that was not built. All its files are hashed as written.
  std::string unbuilt = {};
  // If this is set, the run fails with this error unless a baseline accepts the input.
  std::optional<base::Error> error = {};
  OldRecord old = {};
};

// A file, chart, release or object that the run could not check.
struct UncheckedInput {
  UncheckedReason reason;
  std::string_view file;
  // The object as Kind/namespace/name. It is empty for a whole file or chart.
  std::string object = {};
  // The object's content, if its own fields went unchecked, for example for lack of a schema.
  doc::Value unread = {};
  // The parsed object, if any. It is used to find the file that defines the object.
  const input::Document* document = nullptr;
  // True if the object itself was not fully checked, rather than the objects that it deploys.
  bool is_in_object = false;
};

class InputRecord {
 public:
  // Registers a file that must get a state, through Add, before Close is called.
  void Expect(InputUse use, std::string_view file) { EntriesOf(use, file); }
  // Records the state of the file, or of one document in it. For kUnchecked, the caller must also
  // call AddGap for each reason.
  void Add(InputUse use, std::string_view file, InputState state, std::string_view reason = {});
  // Records the input's Gap, and passes the input to the callback that was set with Observe.
  // Returns the callback's answer, which is true if a baseline accepts the input.
  bool AddGap(const UncheckedInput& unchecked);
  void Observe(std::function<bool(const UncheckedInput&)> observer) {
    observer_ = std::move(observer);
  }
  std::size_t gaps() const { return gap_count_; }
  bool Has(Gap gap) const { return gaps_[static_cast<std::size_t>(gap)]; }

  std::size_t Count(InputState state) const;
  // Returns an error for each expected file that has no state, and gives it the state kError.
  base::ErrorList Close();
  // Returns a list of {file, givenAs, state, count, reason}, sorted by file. The list must not
  // outlive this record.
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

  // Holds one map for each InputUse, keyed by file.
  std::array<std::unordered_map<std::string, std::vector<Entry>>, 3> files_;
  std::array<bool, kGapNames.size()> gaps_ = {};
  std::size_t gap_count_ = 0;
  std::function<bool(const UncheckedInput&)> observer_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FILES_INPUT_RECORD_H_
