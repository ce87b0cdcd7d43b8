#ifndef PORTCULLIS_SCHEMA_VERSION_TABLE_H_
#define PORTCULLIS_SCHEMA_VERSION_TABLE_H_

// Describes how the known Kubernetes versions differ, and answers questions about the target
// version (docs/reference/checking-files.md). The rows of the tables are generated. Thread-safe.

#include <span>
#include <string>
#include <string_view>

#include "doc/value.h"
#include "schema/kubernetes_version.h"
#include "schema/schema.h"

namespace portcullis::schema {

struct VersionRange {
  int first = 0;
  int last = 0;

  bool Contains(int minor) const { return first <= minor && minor <= last; }
};

// The history of a kind that at least one Kubernetes version deprecates or does not serve by
// default.
struct ApiHistory {
  std::string_view api_version;
  std::string_view kind;
  VersionRange exists;
  VersionRange served;  // versions that serve the kind by default
  VersionRange deprecated;
  std::string_view warning;  // the API server's deprecation warning
};

// The history of a field that at least one Kubernetes version does not know, or drops because its
// feature gate is off by default.
struct FieldHistory {
  std::string_view type;
  std::string_view field;
  int known_since;
  int kept_since;
};

struct GateHistory {
  std::string_view name;
  int on_since;
};

extern const std::span<const ApiHistory> kApiHistories;
extern const std::span<const FieldHistory> kFieldHistories;  // ordered by type
extern const std::span<const GateHistory> kGateHistories;

// Returns the history of a kind. Returns null if the kind is not built in, or if every version
// serves it without deprecation.
const ApiHistory* HistoryOf(std::string_view api_version, std::string_view kind);
std::span<const FieldHistory> HistoryOf(const Schema& type);

// Returns true if the target Kubernetes version serves the kind by default. Custom kinds always
// count as served.
bool ServedByTarget(const Kind& kind);
// Returns true if the feature gate is off by default or absent in the target Kubernetes version.
// `gate` must be on by default in the newest version.
bool TargetLacks(std::string_view gate);

// Returns the kinds whose API version exists only in older Kubernetes versions, and so is not in
// the built-in table. Each borrows the schema of its successor.
std::span<const Kind> RemovedKinds();

// Returns a warning if the target Kubernetes version serves the kind, but deprecates it or a later
// version removes it. Otherwise returns an empty string.
std::string DeprecationWarning(std::string_view api_version, std::string_view kind);
// Returns a message that says why Kubernetes 1.`minor` does not serve the API by default, and what
// to use instead.
std::string WhyNotServed(const ApiHistory& api, int minor);

// Sets the target to Kubernetes 1.`minor`, or to the nearest version that Portcullis knows.
void TargetVersion(int minor, bool limits_policies = true);
// Returns a warning that names the version whose rules are used for an unknown Kubernetes version.
// Returns an empty string for a known version.
std::string UnknownVersionWarning(int minor);

// Sets the target version from an API server's response to GET /version. If Portcullis does not
// know that version, it uses the nearest known one and returns a warning. If the response has no
// readable version, the target stays and it also returns a warning. Otherwise it returns an empty
// string.
std::string TargetServer(const doc::Value& version, bool limits_policies = true);

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_VERSION_TABLE_H_
