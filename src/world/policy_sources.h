#ifndef PORTCULLIS_WORLD_POLICY_SOURCES_H_
#define PORTCULLIS_WORLD_POLICY_SOURCES_H_

// Where the policies of a world are written, for results and messages that point into them. The
// documents are views: whoever read them keeps their text. One thread.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/error.h"
#include "engine/policy_set.h"
#include "input/document.h"
#include "model/exception.h"
#include "policy/common/family.h"
#include "policy/kyverno/cel/near_misses.h"

namespace portcullis::world {

// Which PolicyExceptions count, and how. Each is trusted, a tenant's, or left out, and nothing else
// decides that (docs/exceptions.md, "Where exceptions are read"). One that is not trusted can still
// stop a DeletingPolicy (world/untrusted_exceptions.h).
struct ExceptionSettings {
  std::vector<std::string> namespaces = {};  // --exception-namespace: trusted; `*` for all
  bool self_service = false;                 // the others are those of tenants
  bool weighs = false;                       // see policy::ExceptionUse
  // Without either flag, a command trusts the exceptions that it is given. A server trusts none.
  bool trusts_by_default = true;

  static ExceptionSettings OfServer(std::vector<std::string> namespaces, bool self_service) {
    return {std::move(namespaces), self_service, false, false};
  }

  bool is_default() const { return namespaces.empty() && !self_service; }
  bool Trusts(std::string_view ns) const;
  // Whether the exceptions of a namespace are loaded at all.
  bool Reads(std::string_view ns) const { return self_service || Trusts(ns); }
  // Returns true if no exception is loaded, wherever it is.
  bool ReadsNone() const;
  // Returns true if the document is an exception outside the trusted namespaces.
  bool Distrusts(const input::Document& document) const;
  // Returns true if the document is an exception that is not loaded.
  bool LeavesOut(const input::Document& document) const;
  policy::ExceptionUse UseOf(const input::Document& document) const;
};

// A policy, binding or exception, also one that was refused.
struct PolicySource {
  input::Document document;
  bool loaded = false;
  bool unsupported = false;  // a kind that no family reads
  bool has_notes = false;    // something was said about its part in the whole
  policy::ExceptionUse use;  // of an exception
  // What an API server answers to whoever writes it, and how it stores it.
  policy::LoadReport report;
  std::shared_ptr<const engine::SetDocument> compiled;  // null unless it is `loaded`
};

class PolicySources {
 public:
  PolicySource& Add(const input::Document& document, const base::SourceSpan& start);

  const std::vector<PolicySource>& all() const { return sources_; }
  // The loaded documents that are not policies themselves, such as bindings and exceptions.
  // Those of tenants take no part in webhook configurations and native policies.
  std::vector<doc::Value> Attached(bool with_tenants = false) const;
  // Returns the name and the kind of each loaded policy.
  policy::kyverno::PolicyNames Names() const;
  // Returns the loaded policies that a reference of an exception names.
  std::vector<doc::Value> NamedBy(const model::PolicyReference& reference) const;
  // What starts there; null if nothing does. Valid until the next Add.
  PolicySource* Find(const base::SourceSpan& start);
  // The loaded source of a policy, or null. Another one may start at the same place: a server
  // reads what replaces an invalid policy as if it were the first in its file.
  const PolicySource* FindPolicy(const policy::PolicyInfo& policy) const;
  // Where a member of a policy is written; the start of the policy for an empty path.
  base::SourceSpan Locate(const policy::PolicyInfo& policy, std::string_view path);

 private:
  std::vector<PolicySource> sources_;
  std::unordered_map<std::string, std::vector<std::size_t>> by_start_;
  std::multimap<std::string, std::size_t, std::less<>> by_name_;  // see model::BareName
  std::map<std::pair<const policy::PolicyInfo*, std::string>, base::SourceSpan> located_;
};

// What a cluster knows an object by, in a line each: group, kind, namespace and name.
std::string KeyOfObject(const input::Document& document, std::string_view ns);
// The same of a policy, binding or exception, in the namespace where it lives. Of two with one key
// a cluster holds one.
std::string KeyOfPolicy(const input::Document& document);

// The place of a field path such as "spec.rules[2]" in a document.
base::SourceSpan LocateText(const input::Document& document, std::string_view path);
// The place of an error at its path: of the character in an expression, where the error names one.
base::SourceSpan LocateError(const input::Document& document, const base::Error& error);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_POLICY_SOURCES_H_
