#ifndef PORTCULLIS_PROJECT_BASELINE_H_
#define PORTCULLIS_PROJECT_BASELINE_H_

// Findings that were there before: a file lists them, and only new ones count. A finding is known
// by its policy, rule, resource and member, and never by a line, so that manifests may be moved and
// written anew. Of several alike the first ones count as old.
//
//   findings:
//   - {policy: tag, resource: Pod/default/web, path: "spec.containers[app].image"}
//
// The file has one line for each, sorted, so that a change of it says what has changed. One thread.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"

namespace portcullis::project {

struct FindingId {
  std::string policy;
  std::string rule;         // of policies whose rules have names
  std::string resource;     // Kind/namespace/name
  std::string path;         // of the member, see StablePath
  std::string digest = {};  // see violations.h

  auto operator<=>(const FindingId&) const = default;
  std::string ToString() const;
};

// The path with the names of list items in the place of their numbers, where they have one:
// `spec.containers[app].image`. The order of containers says nothing.
std::string StablePath(const doc::Value& object, std::string_view path);

// A digest of the string or number at `path`; empty for other values, and for Secrets. An image
// counts without its tag and digest, so that a version update is not a new finding.
std::string ValueDigest(const doc::Value& object, std::string_view path);

class Baseline {
 public:
  // Reads a file. What is wrong with it is told with its place, and the rest counts.
  input::Diagnostics Read(const std::string& path);

  // Whether one more finding of this kind is an old one.
  // A detail (violations.h) is not counted, and version 1 entries of its rule tolerate it.
  bool Covers(const FindingId& id, bool is_detail = false);
  // Records the ValueDigest of a finding. False if the file lists other values for its field.
  bool AcceptsValue(const FindingId& id, const std::string& value);
  bool HasVersion1(const std::string& policy, const std::string& resource) const {
    return coarse_.contains({policy, {}, resource, {}});
  }
  // Like Covers, with a separate count for the findings as version 1 enumerates them.
  bool CoversInVersion1(const FindingId& id);
  // How many suppressed findings have a value that the file does not record.
  std::size_t without_value() const { return without_value_; }
  // The caller passes details to Covers, so Text() writes version 2.
  void RecordDetails() { has_details_ = true; }
  // How many details were tolerated only because their entries are of version 1.
  std::size_t tolerated() const { return tolerated_; }
  // The resource was evaluated: what it does not fail any more is outdated.
  void Meet(const std::string& resource) { met_.insert(resource); }
  // The policy takes part. Findings of others are neither new nor gone.
  void Have(const std::string& policy) { policies_.insert(policy); }

  // Old findings that are gone.
  std::vector<FindingId> Outdated() const;
  // How many findings there were, old and new.
  std::size_t found() const { return found_; }
  // Old findings of policies and resources that took no part in this run.
  std::size_t untouched() const;
  // The file that would make all findings of this run old ones. Those that are untouched stay.
  std::string Text() const;

 private:
  struct Count {
    std::int64_t known = 0;
    std::int64_t found = 0;
    std::int64_t details = 0;  // of those found
    std::int64_t found_in_version1 = 0;
    std::set<std::string> known_values;
    std::set<std::string> found_values;
  };
  bool IsTouched(const FindingId& id) const {
    return met_.contains(id.resource) && policies_.contains(id.policy);
  }

  std::map<FindingId, Count> counts_;
  std::set<std::string> met_;  // resources
  std::set<std::string> policies_;
  std::size_t found_ = 0;
  std::set<FindingId> coarse_;  // policy and resource of version 1 entries
  std::size_t tolerated_ = 0;
  std::map<FindingId, std::set<std::string>> values_;  // of the file; paths have no list indexes
  std::size_t without_value_ = 0;
  bool has_details_ = false;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_BASELINE_H_
