#ifndef PORTCULLIS_PODSECURITY_PODSECURITY_H_
#define PORTCULLIS_PODSECURITY_PODSECURITY_H_

// The Pod Security Standards: which controls a Pod violates at a level and in a version
// (docs/spec/kyverno-classic.md 7).
//
//   const auto found = podsecurity::Check(pod, {.level = Level::kRestricted}, arena);
//   if (!found.ok()) return found.error();  // no Pod: a member has a type that it cannot have
//   for (const Violation& violation : *found) Tell(violation.reason, violation.errors);
//
// Two dialects differ in details: `kStandard` is what the API server's own admission does, and what
// the fixtures of Kubernetes expect; `kKyverno` is what `validate.podSecurity` does, whose texts
// and workloads kyverno.h knows.
//
//   |                               | kStandard          | kKyverno                               |
//   | level privileged              | checks nothing     | checks as much as restricted           |
//   | a check of a later version    | does not apply     | applies                                |
//   | restricted beside baseline    | replaces its check | both are told                          |
//   | order                         | baseline first     | by the name of the check               |
//
// Pure functions, thread-safe. What they return lives in the arena and in the Pod.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::podsecurity {

enum class Level : std::uint8_t { kPrivileged, kBaseline, kRestricted };
enum class Dialect : std::uint8_t { kStandard, kKyverno };

// "privileged", "baseline", "restricted"; nullopt for anything else.
std::optional<Level> ParseLevel(std::string_view text);

// "v1.24" is 24; "latest" and the empty text are kLatest. Nullopt: no version.
inline constexpr int kLatest = 1 << 20;
std::optional<int> ParseVersion(std::string_view text);

struct FieldError {
  std::string_view path;  // in the Pod: "spec.containers[0].securityContext.privileged"
  enum class Kind : std::uint8_t { kForbidden, kRequired } kind = Kind::kForbidden;
  doc::Value bad_value;        // what the Pod says there; null: there is nothing to show
  std::string_view container;  // whose member it is; empty: the Pod's own
};

struct Violation {
  std::string_view check;  // "capabilities_baseline"
  // "Capabilities": how an exclusion names it; empty: it cannot be excluded.
  std::string_view control;
  std::string_view reason;  // "non-default capabilities"
  std::string_view detail;  // the sentence of the API server: `containers "a", "b" must not ...`
  std::span<const FieldError> errors;
  std::span<const std::string_view> containers;  // that violate it; empty: the Pod as a whole
};

// One entry of `validate.podSecurity.exclude`, or of an exception.
struct Exclusion {
  std::string_view control;
  std::vector<std::string_view> images;  // with wildcards; empty: the entry is about the Pod
  std::string_view field;                // "spec.containers[*].securityContext.privileged"
  std::vector<std::string_view> values;  // with wildcards
};

struct Question {
  Level level = Level::kBaseline;
  int version = kLatest;
  Dialect dialect = Dialect::kKyverno;
  // In their order. An error that an entry covers is taken out, and a violation without errors is
  // none. Those of an exception come behind those of the rule.
  std::span<const Exclusion> exclusions = {};
};

// Whether a level has the check in a version, in kStandard: one of restricted may stand in its
// place.
bool HasCheck(std::string_view check, Level level, int version);

// `pod` is an object with `metadata` and `spec`, with its defaults; either may be missing. Error: a
// member that a check reads has a type that a Pod cannot have; it says which.
base::Result<std::span<const Violation>> Check(const doc::Value& pod, const Question& question,
                                               base::Arena& arena);

// The violations as the API server's message lists them, behind `violates PodSecurity "...": `.
//   host namespaces (hostNetwork=true), privileged (container "a" must not set ...)
std::string Summary(std::span<const Violation> violations);

}  // namespace portcullis::podsecurity

#endif  // PORTCULLIS_PODSECURITY_PODSECURITY_H_
