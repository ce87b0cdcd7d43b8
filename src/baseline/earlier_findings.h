#ifndef PORTCULLIS_PROJECT_FINDINGS_BASELINE_H_
#define PORTCULLIS_PROJECT_FINDINGS_BASELINE_H_

// Findings that were there before: a file lists them, and only new ones count. A finding is known
// by its policy, rule, resource and member, and never by a line, so that manifests may be moved and
// written anew. Of several alike the first ones count as old. An entry covers a finding in another
// source (baseline_sources.h) only if its own is gone, or if it names none.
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

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"
#include "project/findings/baseline_sources.h"

namespace portcullis::project {

struct FindingId {
  std::string policy;
  std::string rule;         // of policies whose rules have names
  std::string resource;     // Kind/namespace/name
  std::string path;         // of the member, see StablePath
  std::string digest = {};  // see violations.h
  std::string source = {};  // last, so that entries that differ only in it are neighbours

  auto operator<=>(const FindingId&) const = default;
  std::string ToString() const;
};

// The path with the names of list items in the place of their numbers, where they have one:
// `spec.containers[app].image`. The order of containers says nothing.
std::string StablePath(const doc::Value& object, std::string_view path);

// A digest of the string, number or flat map (such as a hostPath) at `path`; empty for other values
// and for Secrets. An image counts without tag and digest, so that a new version is no new finding.
std::string ValueDigest(const doc::Value& object, std::string_view path);

// An entry, whose members are strings and integers, as a line of the file.
std::string BaselineLine(const doc::Value& entry);

class Baseline {
 public:
  enum class Match : std::uint8_t { kOld, kNew, kOtherValue };

  // `sources` is borrowed. Entries of other environments take no part, and stay in the file.
  explicit Baseline(BaselineSources& sources, std::string environment = {})
      : sources_(sources), environment_(std::move(environment)) {}

  // Reads a file. What is wrong with it is told with its place, and the rest counts.
  input::Diagnostics Read(const std::string& path);

  // The entries under `unchecked` and `warnings`, which the caller judges and writes.
  const std::vector<doc::Value>& holes() const { return holes_; }

  // Whether one more finding of this kind is an old one. `value` is its ValueDigest, or empty.
  // A detail (violations.h) is not counted, and version 1 entries of its rule tolerate it.
  Match Covers(const FindingId& id, const std::string& value, bool is_detail,
               bool may_lack_digest = false);
  // How many findings were suppressed by an entry that lacks their digest.
  std::size_t without_digest() const { return without_digest_; }
  // Whether version 1 entries decide about the policy, resource and source of `id`.
  bool HasVersion1(const FindingId& id) const;
  // Like Covers, with a separate count for the findings as version 1 enumerates them.
  bool CoversInVersion1(const FindingId& id);
  // How many suppressed findings have a value that the file does not record.
  std::size_t without_value() const { return without_value_; }
  // How many findings were suppressed by entries without a source, and by those of a gone one.
  std::size_t without_source() const { return without_source_; }
  std::size_t moved() const { return moved_; }
  // The sources with an entry that would cover the finding if it were theirs.
  std::vector<std::string> OtherSources(const FindingId& id) const;
  // The caller passes details to Covers, so Text() writes version 2.
  void RecordDetails() { has_details_ = true; }
  // How many details were tolerated only because their entries are of version 1.
  std::size_t tolerated() const { return tolerated_; }
  // The resource was evaluated: what it does not fail any more is outdated.
  void Meet(const std::string& resource, const std::string& source) {
    met_.insert(resource);
    met_sources_.insert(source);
  }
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
    std::int64_t found = 0;    // in this very source
    std::int64_t used = 0;     // findings of any source that were charged to the entry
    std::int64_t details = 0;  // of those used
    std::int64_t found_in_version1 = 0;
    bool is_shared = false;  // by all environments
    std::set<std::string> known_values;
    std::set<std::string> found_values;
  };
  bool IsTouched(const FindingId& id) const;
  // How many of the entry's findings an update keeps although this run did not see them.
  std::int64_t Kept(const FindingId& id, const Count& count) const;
  // The entries that differ from `id` only in their source.
  std::vector<FindingId> Alike(FindingId id) const;
  bool AcceptsValue(const FindingId& entry, const std::string& value) const;
  // The entry that a finding is charged to; `id` itself if there is none.
  FindingId EntryFor(const FindingId& id, const std::string& value) const;

  BaselineSources& sources_;
  std::string environment_;
  std::map<std::string, std::string> other_lines_;  // by environment
  base::Arena arena_;
  std::vector<doc::Value> holes_;
  std::map<FindingId, Count> counts_;
  std::set<FindingId> sourced_;  // policy, resource and source of the file's entries
  std::set<std::string> met_sources_;
  std::size_t without_source_ = 0;
  std::size_t moved_ = 0;
  std::size_t without_digest_ = 0;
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

#endif  // PORTCULLIS_PROJECT_FINDINGS_BASELINE_H_
