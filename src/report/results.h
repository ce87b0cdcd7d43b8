#ifndef PORTCULLIS_REPORT_RESULTS_H_
#define PORTCULLIS_REPORT_RESULTS_H_

// What a run of `apply` reports, independent of the output format (docs/output.md).
// Results arrive resource by resource; a writer streams them, so that memory does not
// grow with the number of resources.

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"
#include "input/secrets.h"
#include "input/source_line.h"
#include "policy/common/family.h"
#include "policy/common/verdict.h"
#include "report/ending.h"

namespace portcullis::report {

struct ResourceId {
  std::string api_version;
  std::string kind;
  std::string ns;
  std::string name;

  // "Kind/namespace/name", "Kind/name" for cluster-scoped objects, "payload" for what is no object.
  std::string ToString() const;
};

// The identity that an object names itself.
ResourceId IdOf(const doc::Value& object);

// What the author of a policy says about it: the annotations of Kyverno's library.
struct PolicyTexts {
  std::string title;
  std::string description;
};

// One result: the row that the policy wrote, and where the members are that it names.
struct Result : policy::ResultRow {
  base::SourceSpan place;              // of `path` in the resource, or of the resource itself
  base::SourceSpan policy_place;       // of `policy_path` in the policy
  const PolicyTexts* texts = nullptr;  // null: the policy has none

  // Of a finding, if the format shows them (Writer::ShowsSource).
  input::SourceLine source;  // the line of `path`
  std::string help;          // what to write, in one line; empty: that is not known
  std::string rendered;      // the output of Kustomize with the finding, if `place` is its source
  // Why a finding does not count, though the policy objects: it is a kSkip then.
  std::string ignored;
  std::string_view environment;  // of portcullis.yaml: the first one with this result

  // The policy behind it. A refusal that belongs to no policy has one without a name.
  const policy::PolicyInfo& info() const;
};

// The text format cuts a changed value that needs more columns than this.
inline constexpr std::size_t kLongestChangedValue = 120;

// One member that a mutation added, changed or removed; values as JSON, empty when absent.
struct Change {
  std::string path;
  std::string before;
  std::string after;
  std::string policy = {};  // that gave the member its last value
};

// An object that a policy made, changed or would remove beside the resource itself.
struct Produced {
  policy::ProducedObject::Kind kind = policy::ProducedObject::Kind::kGenerated;
  std::string policy;
  std::string policy_kind;
  std::string rule;
  doc::Value object;
};

// Everything that one resource gave.
struct ResourceResults {
  ResourceId resource;
  std::string file;
  std::vector<Result> results;
  doc::Value judged;  // what the paths of the results lead into
  bool patched = false;
  doc::Value object;            // the final object, if patched
  std::vector<Change> changes;  // what the mutations did, if the format shows it
  std::vector<Produced> produced;
};

// The word for an engine in the `source` of Kyverno's reports, by the kind of policy.
std::string_view SourceOf(std::string_view policy_kind);

// Problems of inputs, as their readers tell them.
using input::Diagnostic;
using input::Severity;

struct Summary {
  std::size_t pass = 0;
  std::size_t fail = 0;
  std::size_t warn = 0;
  std::size_t error = 0;
  std::size_t skip = 0;
  std::size_t ignored = 0;   // of those under `skip`: findings that do not count
  std::size_t exempted = 0;  // of those under `skip` and `pass`: a PolicyException is the reason
  std::size_t resources = 0;
  std::size_t policies = 0;
  std::size_t patched = 0;
  std::size_t unchecked = 0;    // inputs that deploy something which was not checked
  doc::Value inputs = {};       // with -v: the state of every input (project/input_record.h)
  bool only_validates = false;  // `validate`, which has no policies
  std::string line = {};        // `check`: the last line for people, in the place of these counts
  bool is_loaded = false;       // any error is in a single manifest, and all others were checked
  std::optional<Ending> ending = {};  // of `apply`, `validate` and `scan`

  void Count(policy::Outcome outcome);
  // The end of the summary line: ", exempted: 2", or nothing.
  std::string ExemptedText() const {
    return exempted == 0 ? "" : ", exempted: " + std::to_string(exempted);
  }
};

struct WriterOptions {
  std::FILE* out = nullptr;  // borrowed; null: standard output
  bool color = false;
  std::size_t width = 0;  // columns of the terminal; 0: it is none, and no line is wrapped
  // text: counts by policy first; one line for each finding and no more; how many findings are
  // listed before they are grouped, and at most.
  bool stats = false;
  bool quiet = false;
  std::optional<std::size_t> limit = {};
  bool show_passes = false;   // list passing results too, where failures alone are the default
  bool show_ignored = false;  // text: list findings that do not count
  bool verbose = false;       // text: list the exceptions that are otherwise counted
  bool detailed = false;      // table: a message column
  bool is_file = false;       // its reader sees neither the exit status nor standard error
  bool as_json = false;       // report: JSON instead of YAML
  std::int64_t now_ns = 0;    // report: when the results were made, since 1970
};

// Receives the results of a run in order, from one thread. Output is written in pieces.
class Writer {
 public:
  virtual ~Writer() = default;
  virtual void Add(const ResourceResults& results) = 0;
  // Diagnostics are part of the machine formats; text formats leave them to standard error.
  virtual void Add(const Diagnostic& diagnostic) = 0;
  virtual void Finish(const Summary& summary) = 0;
  // Whether the format shows results of this outcome: others need not be made.
  virtual bool Wants(policy::Outcome) const { return true; }
  // Whether it shows the changes of mutated objects.
  virtual bool WantsChanges() const { return false; }
  // Whether it shows the line of source and the advice of this finding, which is asked once before
  // the finding is made and added. Of many that are alike a format may show one.
  virtual bool ShowsSource(const policy::ResultRow&) { return false; }
  // Whether it gives out mutated and generated objects for programs to use. Only then they are
  // whole; elsewhere the values of Secrets in them are masked.
  virtual bool GivesObjects() const { return false; }
  // Whether its syntax escapes what acts on a terminal. Others get texts that are printable
  // already.
  virtual bool Escapes() const { return false; }
};

// Formats: see FormatNames. Null for another word.
std::unique_ptr<Writer> MakeWriter(std::string_view format, const WriterOptions& options);
// Hands everything on to each of them, as one that wants whatever any of them wants. They are
// borrowed.
std::unique_ptr<Writer> MakeCombinedWriter(std::vector<Writer*> writers);
// Hands everything on to `inner` without the values of Secrets that `mask` knows and without
// anything that acts on a terminal or in the log of a pipeline. Only objects that are given out as
// objects stay whole. Every writer of a command stands behind one of these. The mask is borrowed
// and may learn while the writer is used.
std::unique_ptr<Writer> MakeGuardedWriter(std::unique_ptr<Writer> inner,
                                          const input::SecretMask& mask);
// The same for diagnostics that go to standard error.
Diagnostic Masked(Diagnostic diagnostic, const input::SecretMask& mask);
Diagnostic Printable(Diagnostic diagnostic);
std::span<const std::string_view> FormatNames();
bool IsFormat(std::string_view word);

// A diagnostic for a person: "file:line:column: error: message" and the hint below.
std::string DiagnosticText(const Diagnostic& diagnostic, bool color);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_RESULTS_H_
