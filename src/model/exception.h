#ifndef PORTCULLIS_MODEL_EXCEPTION_H_
#define PORTCULLIS_MODEL_EXCEPTION_H_

// A PolicyException of either API group as a plain struct: which policies it names, when it ends
// and which containers it is for (docs/exceptions.md). Its conditions stay documents.
//
// Decoding never fails; the loaders report what is wrong. The result borrows from the document.
// Pure functions.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "go/time.h"

namespace portcullis::model {

// "[NAME=]IMAGE, ..." and "NAMESPACE, ...".
inline constexpr std::string_view kContainersAnnotation = "portcullis/containers";
inline constexpr std::string_view kNamespacesAnnotation = "portcullis/namespaces";
// An exception for containers writes this before the names of its policies. No policy can have such
// a name, so an engine that does not know these exceptions applies them to nothing.
inline constexpr std::string_view kContainersPrefix = "containers:";
// An object of any kind may have this label.
inline constexpr std::string_view kTtlLabel = "cleanup.kyverno.io/ttl";

struct PolicyId {
  std::string_view kind;
  std::string_view ns;  // only that of a classic Policy counts
  std::string_view name;

  static PolicyId Of(const doc::Value& policy);
};

struct PolicyReference {
  doc::Value item;           // of `spec.exceptions` or `spec.policyRefs`
  bool is_classic = false;   // it is of the first
  std::string_view written;  // the policy's name as it stands there
  // kContainersPrefix is missing from an exception for containers, or stands in another one.
  bool has_wrong_prefix = false;
  std::string_view name;           // without the prefix; empty if that is wrong
  std::string_view kind;           // empty if it is classic
  std::vector<std::string> rules;  // with wildcards; only if it is classic

  bool Names(const PolicyId& policy) const;
};

struct Exception {
  std::vector<PolicyReference> references;  // the classic ones first

  std::string_view expires_at;        // as written
  std::optional<go::Instant> expiry;  // unless that is empty or no time
  bool has_time_to_live = false;

  // The texts of the two annotations.
  std::optional<std::string_view> containers;
  std::optional<std::string_view> namespaces;

  bool Names(const PolicyId& policy) const;
  bool ends() const { return !expires_at.empty() || has_time_to_live; }
};

Exception DecodeException(const doc::Value& exception);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_EXCEPTION_H_
