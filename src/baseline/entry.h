#ifndef PORTCULLIS_BASELINE_ENTRY_H_
#define PORTCULLIS_BASELINE_ENTRY_H_

// One line of a baseline (docs/baselines.md). Findings, unchecked inputs and warnings have the same
// kind of identity, which never holds a line number, a message or the working directory. Plain
// values.

#include <compare>
#include <cstdint>
#include <string>

namespace portcullis::baseline {

// The version that this release writes. For older entries, see legacy/old_formats.h.
inline constexpr std::int64_t kVersion = 4;

// The values of Identity::source for objects that do not come from a file.
inline constexpr const char* kStdinSource = "(stdin)";  // or any other pipe
inline constexpr const char* kClusterSource = "(cluster)";

// The lists of a baseline file. kNamesakes accepts nothing: it only records where other objects of
// the same name are defined (namesakes.h).
enum class Section : std::uint8_t { kFindings, kUnchecked, kWarnings, kNamesakes };

struct Identity {
  Section section = Section::kFindings;
  std::string check = {};   // a policy, or a class of unchecked input; empty for a warning
  std::string part = {};    // the policy's rule, or a code for the problem
  std::string object = {};  // Kind/namespace/name; empty if the entry is about a whole file
  std::string field = {};   // see StablePath
  std::string digest = {};  // of all else that the entry depends on
  std::string value = {};   // a digest of the field's value; empty if the field is absent
  // The file or rendered directory. It and the release come last, so that entries that differ only
  // in them are neighbours.
  std::string source = {};
  // For a finding in an object that Flux or Argo CD deploys: the release in which it is accepted,
  // and the directory that defines that release.
  std::string release = {};
  std::string release_path = {};

  auto operator<=>(const Identity&) const = default;
  // "web.yaml as deployed by apps in clusters/dev"
  std::string SourceText() const;
  // "policy/rule on Pod/shop/web at spec.hostPID in web.yaml"
  std::string ToString() const;
};

// The run that recorded an entry.
struct Scope {
  std::string environment = {};  // empty: the entry holds in every environment
  // `apply` and `validate` may share a file, and meet different unchecked inputs and warnings. Each
  // replaces only its own. It is empty for findings.
  std::string command = {};

  auto operator<=>(const Scope&) const = default;
};

struct Entry {
  Identity id;
  Scope scope = {};
  // How many observations with this identity the entry accepts.
  std::int64_t count = 1;
  std::int64_t version = kVersion;
  std::string reason = {};  // only for people
  // Also only for people: the file that defines an unchecked object of a rendered source.
  std::string file = {};

  bool operator==(const Entry&) const = default;
};

enum class Match : std::uint8_t {
  kAccepted,
  kNew,
  kChanged,  // new, because the baseline has another value or digest for it
};

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_ENTRY_H_
