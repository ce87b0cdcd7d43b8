#ifndef PORTCULLIS_BASELINE_ENTRY_H_
#define PORTCULLIS_BASELINE_ENTRY_H_

// The data types of a baseline. A baseline is a committed file that lists the problems that a team
// has accepted, so that only new problems fail a run (docs/reference/baseline-entries.md). Each
// Entry is one line of that file. It accepts a policy finding, a warning, or an unchecked input:
// something that the run could not check, such as a chart that was not downloaded.

#include <compare>
#include <cstdint>
#include <string>

namespace portcullis::baseline {

// The version of the baseline format that Portcullis writes.
inline constexpr std::int64_t kVersion = 4;

// The values of Identity::source for objects that do not come from a file.
inline constexpr const char* kStdinSource = "(stdin)";  // also used for any other pipe
inline constexpr const char* kClusterSource = "(cluster)";

// The lists of a baseline file. An entry in kNamesakes accepts nothing. It records that another
// file defines an object of the same name, so that the two objects are not confused.
enum class Section : std::uint8_t { kFindings, kUnchecked, kWarnings, kNamesakes };

// The key by which a problem is matched with an entry. It never holds a line number, a message or
// the working directory, because those change while the problem stays the same.
struct Identity {
  Section section = Section::kFindings;
  // The policy's name, or the class of an unchecked input, such as "remote-charts". It is empty for
  // a warning.
  std::string check = {};
  // The name of the policy's rule, or a code for the problem, such as "unknown-field".
  std::string part = {};
  // The object as Kind/namespace/name. It is empty if the entry is about a whole file.
  std::string object = {};
  // The path of the field, with list items given by name: `spec.containers[app].image`.
  std::string field = {};
  // A digest of any other content that must stay the same, such as an unrendered chart's values.
  std::string digest = {};
  // A digest of the field's value. It is empty if the field is absent.
  std::string value = {};
  // The file that defines the object, or the chart or kustomization that renders it. `source` and
  // the release fields come last, so that entries that differ only in them sort together.
  std::string source = {};
  // The name of the Flux or Argo CD object, such as a HelmRelease, that deploys the object of a
  // finding. It is empty if there is none.
  std::string release = {};
  // The directory that defines `release`, which tells clusters apart.
  std::string release_path = {};

  auto operator<=>(const Identity&) const = default;
  // Returns a text such as "web.yaml as deployed by apps in clusters/dev".
  std::string SourceText() const;
  // Returns a text such as "policy/rule on Pod/shop/web at spec.hostPID in web.yaml".
  std::string ToString() const;
};

// Describes the run that recorded an entry.
struct Scope {
  // The run's environment, such as "prod". If it is empty, the entry applies in every environment.
  std::string environment = {};
  // The command that wrote the entry, or empty for a finding. `apply` and `validate` may share a
  // baseline but see different unchecked inputs and warnings, so each updates only its own.
  std::string command = {};

  auto operator<=>(const Scope&) const = default;
};

struct Entry {
  Identity id;
  Scope scope = {};
  // The number of problems with this identity that the entry accepts.
  std::int64_t count = 1;
  std::int64_t version = kVersion;
  // An explanation for human readers. Matching ignores it.
  std::string reason = {};
  // The file that defines an unchecked object, if `id.source` is a rendered directory. Matching
  // ignores it.
  std::string file = {};

  bool operator==(const Entry&) const = default;
};

// The result of looking a problem up in the baseline.
enum class Match : std::uint8_t {
  kAccepted,
  kNew,
  // The problem is not accepted, because its entry has another value or digest.
  kChanged,
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_ENTRY_H_
