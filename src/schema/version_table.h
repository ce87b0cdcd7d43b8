#ifndef PORTCULLIS_SCHEMA_VERSION_TABLE_H_
#define PORTCULLIS_SCHEMA_VERSION_TABLE_H_

// How the known Kubernetes versions differ, and what that means for the target
// (docs/reference/checking-files.md). The rows are generated. Thread-safe.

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

// A kind that some version does not serve by default, or deprecates.
struct ApiHistory {
  std::string_view api_version;
  std::string_view kind;
  VersionRange exists;
  VersionRange served;  // by default
  VersionRange deprecated;
  std::string_view warning;  // the server's, while it is deprecated
};

// A field that some version does not know, or drops because its feature is off by default.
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

// Null if every version serves the kind, or if it is not built in.
const ApiHistory* HistoryOf(std::string_view api_version, std::string_view kind);
std::span<const FieldHistory> HistoryOf(const Schema& type);

// Whether the target serves the kind by default. Custom kinds are served.
bool ServedByTarget(const Kind& kind);
// Whether a feature gate that is on by default in the newest version is off or absent in the
// target.
bool TargetLacks(std::string_view gate);

// Kinds that the built-in table lacks and an older version serves. Each has its successor's schema.
std::span<const Kind> RemovedKinds();

// For a kind that the target deprecates or a later version removes; otherwise empty.
std::string DeprecationWarning(std::string_view api_version, std::string_view kind);
// Why a server of this version has no such API by default, and what it has instead.
std::string WhyNotServed(const ApiHistory& api, int minor);

// Targets this version, or the nearest known one.
void TargetVersion(int minor, bool limits_policies = true);
// Says which rules stand in for those of an unknown version. Empty for a known one.
std::string UnknownVersionWarning(int minor);

// Targets the server that gave this answer to GET /version, or the nearest known version. Returns a
// warning, or nothing if the server's version is known.
std::string TargetServer(const doc::Value& version, bool limits_policies = true);

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_VERSION_TABLE_H_
