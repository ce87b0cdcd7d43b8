#ifndef PORTCULLIS_MATCH_MATCH_RESOURCES_H_
#define PORTCULLIS_MATCH_MATCH_RESOURCES_H_

// Kubernetes label selectors (docs/spec/kubernetes-admission.md 1.6). Compiled once, immutable.
//
// MatchResources: does a policy or binding concern a request, and as which resource and kind
// (docs/spec/kubernetes-admission.md 1.5 to 1.8)? Immutable after construction, thread-safe.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "match/request.h"
#include "provider/providers.h"

namespace portcullis::match {

class LabelSelector {
 public:
  LabelSelector() = default;

  // From a `metav1.LabelSelector` object. A selector that the API server could not convert keeps
  // its text in error() and is reported when it is used, as the API server does.
  static LabelSelector Compile(const doc::Value& selector);

  // True for `{}`: everything matches.
  bool empty() const { return requirements_.empty() && error_.empty(); }
  const std::string& error() const { return error_; }

  // True if the selector looks at no other label than `key`.
  bool OnlyReads(std::string_view key) const;

  // True if no set of labels matches both selectors.
  bool Contradicts(const LabelSelector& other) const;

  // As kubectl writes selectors: `env=prod,tier in (a,b),!legacy`.
  std::string ToString() const;

  // `labels` is metadata.labels: a map of strings, or null for none. False if error() is set.
  bool Matches(const doc::Value& labels) const;

 private:
  enum class Operator { kIn, kNotIn, kExists, kDoesNotExist };
  struct Requirement {
    std::string key;
    std::uint32_t hash = 0;
    Operator op = Operator::kIn;
    std::vector<std::string> values;
  };
  std::vector<Requirement> requirements_;
  std::string error_;
};

// metadata.labels of an object, or null.
doc::Value LabelsOf(const doc::Value& object);

}  // namespace portcullis::match

namespace portcullis::schema {
class TypeTable;
}

namespace portcullis::match {

// Why a request is not within constraints, for people who expected that it is.
struct Mismatch {
  // The later one stands here, the closer the request came.
  enum class About : std::uint8_t {
    kNothing,  // it matches
    kKind,     // no rule is about objects of this kind
    kRequest,  // the rules are about other operations or exclude the object
    kObject,   // names, scope or labels are others
  };
  About about = About::kNothing;
  // The constraint and what the request has: `operation UPDATE is not in [CREATE]`.
  std::string text;
};

// What matching may look at.
struct MatchContext {
  const AdmissionRequest& request;
  const provider::Namespaces* namespaces = nullptr;  // null: no Namespace exists
  const schema::TypeTable* types = nullptr;          // null: no kind has an equivalent
};

// The versions of a resource among which `matchPolicy: Equivalent` chooses, in the order in which
// the API server tries them.
std::vector<const schema::Kind*> EquivalentKinds(const schema::TypeTable& types,
                                                 std::string_view group, std::string_view resource);

// Why matching could not be decided. `not_found_namespace`: the text is a 404 of the Namespace.
struct MatchError {
  std::string message;
  bool not_found_namespace = false;
};

struct MatchResult {
  bool matched = false;
  GroupVersionResource resource;  // as matched: the request's own or an equivalent
  GroupVersionKind kind;
  std::optional<MatchError> error;  // then `matched` is meaningless
};

struct MatchResources {
  std::vector<Rule> rules;
  std::vector<Rule> exclude_rules;
  LabelSelector namespace_selector;
  LabelSelector object_selector;
  bool equivalent = true;

  // From the API object after defaulting.
  static MatchResources FromValue(const doc::Value& value);

  // `why`, if asked for, says which constraint fails.
  MatchResult Match(const MatchContext& context, Mismatch* why = nullptr) const;
};

// What of `rules` the request does not meet, told of the rule that it comes closest to; nothing if
// it meets one. Without rules there is nothing to meet.
Mismatch DescribeRules(const std::vector<Rule>& rules, const AdmissionRequest& request);
// Labels or annotations as `a=b, c=d`; empty when there are none.
std::string PairsText(const doc::Value& labels);
// `namespaceSelector env=prod does not match default (labels: team=a)`. `owner` is whose labels
// they are.
Mismatch DescribeSelector(std::string_view field, std::string_view selector, std::string_view owner,
                          const doc::Value& labels);

// Text of an error about a Namespace of which nothing is known (provider::Lookup::kUnknown).
std::string UnknownNamespace(std::string_view name);

// The resources whose requests neither policies nor bindings ever see (1.3).
bool ExemptFromPolicies(const AdmissionRequest& request);

}  // namespace portcullis::match

#endif  // PORTCULLIS_MATCH_MATCH_RESOURCES_H_
