#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_MATCH_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_MATCH_H_

// `match` and `exclude` of a rule: which requests it is about (docs/spec/kyverno-classic.md 4).
//
//   match:
//     any:
//     - resources: {kinds: [Deployment, apps/*/StatefulSet], namespaces: ["team-*"]}
//     - subjects: [{kind: Group, name: admins}]
//
// A block is read once, when its policy is loaded, never changes and is shared by threads.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/value.h"
#include "match/match_resources.h"
#include "match/request.h"
#include "policy/common/family.h"
#include "policy/kyverno/common/exception_index.h"
#include "provider/providers.h"

namespace portcullis::policy::kyverno::classic {

// One entry of `kinds`. Each part may have wildcards; the group of the core API is empty.
struct KindPattern {
  std::string group, version, kind, subresource;

  // `Pod`, `apps/v1/Deployment`, `*/scale`. Text of another form matches nothing.
  static KindPattern Parse(std::string_view text);
};

// A label selector whose `matchLabels` may have wildcards in keys and values.
class WildcardSelector {
 public:
  static WildcardSelector Compile(const doc::Value& selector);
  // `labels` is a map or null.
  bool Matches(const doc::Value& labels) const;
  const std::string& error() const { return plain_.error(); }
  std::string ToString() const;
  // True if the selector looks at no other label than `key`.
  bool OnlyReads(std::string_view key) const { return wildcards_.empty() && plain_.OnlyReads(key); }

 private:
  match::LabelSelector plain_;  // everything without wildcards
  std::vector<std::pair<std::string, std::string>> wildcards_;
};

// Who sent a request. Without a user (`known` is false) nothing about users is asked.
struct Requester {
  bool known = false;
  std::string_view username;
  std::span<const std::string_view> groups;
  std::span<const std::string_view> roles;  // "namespace:name"
  std::span<const std::string_view> cluster_roles;
};

// The object that a filter looks at, and what the request says of it.
struct Subject {
  match::GroupVersionKind kind;  // of the resource; with a subresource that of its parent
  std::string_view subresource;
  doc::Value object;
  match::Operation operation = match::Operation::kCreate;
  const Requester* requester = nullptr;
  const provider::Namespaces* namespaces = nullptr;
  // Set to the name of a Namespace whose labels decide and that nobody gave. May be null.
  std::string_view* unknown_namespace = nullptr;
};

// All attributes of a filter must hold; of the values of one attribute, one must.
struct Filter {
  std::vector<match::Operation> operations;
  std::vector<KindPattern> kinds;
  std::vector<std::string> names;       // `name` or `names`
  std::vector<std::string> namespaces;  // for a Namespace its name
  std::vector<std::pair<std::string, std::string>> annotations;
  bool has_selector = false;
  WildcardSelector selector;
  bool has_namespace_selector = false;
  WildcardSelector namespace_selector;
  std::vector<std::string> roles;
  std::vector<std::string> cluster_roles;
  std::vector<std::pair<std::string, std::string>> subjects;  // kind, name with wildcards

  bool names_users() const { return !roles.empty() || !cluster_roles.empty() || !subjects.empty(); }
  bool names_resources() const;
  bool empty() const { return !names_resources() && !names_users(); }
};

// How the kinds of policies, exceptions and clean-up policies read one block.
struct MatchRules {
  bool operations = true;  // `operations` counts
  // A namespaceSelector holds for Namespaces, which are in none.
  bool namespaces_are_selected = false;
  // Without a user, filters about users hold for nobody; else they are not asked.
  bool users_are_asked = false;
  // Where "holds for every Namespace" would delete or exempt too much: their own labels decide.
  bool namespaces_by_own_labels = false;
};

class Block {
 public:
  enum class Form : std::uint8_t { kNone, kAny, kAll, kFlat };

  // `{any: [...]}`, `{all: [...]}`, or one filter without either.
  static Block Compile(const doc::Value& block);

  // Whether a request is matched. `why`, if asked for, names the first constraint that fails, with
  // both sides. `cause`, which needs `why`, is set for the same constraint.
  bool Matches(const Subject& subject, const MatchRules& rules, std::string* why = nullptr,
               match::Mismatch::About* cause = nullptr) const;
  // Whether a request that is matched is excluded. `why`, if asked for, names the filter that does
  // it: `any[1]`.
  bool Excludes(const Subject& subject, const MatchRules& rules, std::string* why = nullptr) const;

  // Whether a filter has the kind and the operation of the request.
  bool NamesRequest(const Subject& subject) const;

  // Returns the namespaces and names without which Matches is false.
  ExceptionNeeds Needs() const;

  std::span<const Filter> filters() const { return filters_; }
  // Only while the policy is loaded.
  std::span<Filter> mutable_filters() { return filters_; }
  Form form() const { return form_; }

 private:
  Form form_ = Form::kNone;
  std::vector<Filter> filters_;
};

// Returns the namespace and the name that filters compare, for Block::Needs.
IndexedValues IndexedValuesOf(const Subject& subject);

// What the index has to know of the requests that `block` matches.
void AddToIndex(const Block& block, IndexEntry& entry);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_MATCH_H_
