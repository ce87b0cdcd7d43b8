#ifndef PORTCULLIS_REPORT_REMEDY_H_
#define PORTCULLIS_REPORT_REMEDY_H_

// What to write so that a finding goes away, in one line, where that is known:
//
//   object.spec.replicas <= 10          "at most 10"
//   c.image.startsWith("registry/")     "a value that starts with "registry/""
//   !has(v.hostPath)                    "remove `hostPath`"
//
// It is read from the expression or the pattern that decided: a comparison of the member behind the
// finding with a constant that its value does not meet. Else it is what the author of the policy
// says about it (`policies.kyverno.io/description`), and often nothing.
//
// The advice is for people: no format decides anything by it.

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "policy/common/verdict.h"
#include "report/results.h"
#include "schema/schema.h"

namespace portcullis::report {

// Reads each expression once. One thread.
class Remedies {
 public:
  // `kind`: that of the resource, or null if it is unknown.
  // `missing`: how many of the last steps of the row's path are not written in the resource.
  // `variables`: the CEL variables of the row's policy or rule. `is_deletion`: the resource is the
  // request's `oldObject`.
  std::string For(const policy::ResultRow& row, const schema::Kind* kind, std::size_t missing,
                  const PolicyTexts* texts, std::span<const doc::Value> variables,
                  bool is_deletion);

  // One comparison of a member with a constant.
  struct Demand {
    enum class Kind : std::uint8_t {
      kPresent,
      kEqual,
      kLess,
      kAtMost,
      kGreater,
      kAtLeast,
      kOneOf,
      kStartsWith,
      kEndsWith,
      kContains,
      kMatches
    };
    Kind kind = Kind::kPresent;
    bool wanted = true;                  // false: the opposite is asked for
    std::vector<std::string> constants;  // as JSON
  };

 private:
  const std::vector<Demand>& DemandsOn(std::string_view member, std::string_view expression,
                                       std::span<const doc::Value> variables, bool is_deletion);

  // The key holds the arguments of DemandsOn.
  std::map<std::tuple<std::string, std::string, const doc::Value*, bool>, std::vector<Demand>>
      known_;
};

// The sentence of a policy's description that says what it asks for ("This policy ..."), on one
// line; else the first one.
std::string Purpose(std::string_view description);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_REMEDY_H_
