#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_EXCEPTIONS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_EXCEPTIONS_H_

// PolicyExceptions of kyverno.io: which objects a rule leaves alone (docs/spec/kyverno-classic.md
// 12). An exception never changes once it is loaded, and is shared by threads.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "podsecurity/podsecurity.h"
#include "policy/common/field_errors.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/classic/conditions.h"
#include "policy/kyverno/classic/context.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/common/exception_index.h"
#include "policy/kyverno/common/exception_scope.h"
#include "policy/kyverno/common/tenant_budget.h"

namespace portcullis::policy::kyverno::classic {

struct Exception {
  struct Ref {
    std::string policy;              // "name", or "namespace/name" of a Policy
    std::vector<std::string> rules;  // with wildcards
  };

  std::string name;
  std::string ns;
  base::SourceSpan span;
  ExceptionScope scope;
  std::vector<Ref> refs;
  Block match;
  Conditions conditions;
  Reads reads;
  // Controls of Pod Security that it excuses; none: the whole rule.
  std::vector<podsecurity::Exclusion> controls;
  // Not empty: why the exception is invalid. It then exempts nothing.
  std::string problem;
  bool has_match = true;  // false: its `match` is invalid, so it may be meant for any object

  std::string Key() const { return ns.empty() ? name : ns + "/" + name; }
  bool Names(std::string_view policy, std::string_view rule) const;
};

// Reads an object whose fields were checked (fields.h). `arena` lives as long as the exception.
std::shared_ptr<Exception> LoadException(const doc::Value& object, base::Arena& arena,
                                         FieldErrors& errors, ExceptionUse use = {});

// What can be read of an exception with these errors. Requires some.
std::shared_ptr<Exception> LoadInvalidException(const doc::Value& object, base::Arena& arena,
                                                const base::ErrorList& errors, ExceptionUse use);

using Exceptions = std::vector<std::shared_ptr<const Exception>>;

ExceptionIndex IndexOfExceptions(const Exceptions& exceptions);

// The rule that exceptions are asked about.
struct ExceptedRule {
  std::string_view policy;
  std::string_view name;
  // It generates, changes or deletes stored objects. An exception that is invalid, fails to
  // evaluate or cannot be honoured then stops it. For other rules such a one exempts nothing.
  bool writes = false;
  bool takes_controls = false;  // it is a `podSecurity` rule
  bool validates = true;
  SelfService terms = {};  // of its policy
  bool verifies_images = false;

  // Other rules honour an expired exception, because it may protect an object from being changed.
  bool ignores_expired_exceptions() const { return !writes && (validates || verifies_images); }
};

// Whether one exception, which names the rule, applies to the request. All exceptions of the rule
// share one `budget`.
struct ExceptionAnswer {
  enum class State : std::uint8_t { kApplies, kNotMatched, kUnusable, kError };
  State state = State::kApplies;
  std::string_view why = {};  // of kNotMatched only if `explains`
};
ExceptionAnswer Ask(const Exception& exception, const ExceptedRule& rule, const Subject& subject,
                    Context& context, TenantBudget& budget, bool explains = false);

// The error of a rule that writes, for an answer that is kUnusable or kError.
std::string_view StoppedBy(const Exception& exception, std::string_view why, base::Arena& arena);

// Why those that are about this rule do not excuse the object: "namespace/name: reason". `named`:
// what else the rule is called for other kinds of objects, for exceptions that name that instead.
// `unscoped` is the number of exceptions that have one of these names and cover every namespace.
WithheldList WithheldExceptions(const Exceptions& exceptions, const ExceptionIndex& index,
                                std::size_t unscoped, const ExceptedRule& rule,
                                std::span<const std::string_view> named, const Subject& subject,
                                Context& context);

// "namespace/name, namespace/name".
std::string KeysOf(std::span<const Exception* const> exceptions);

// The controls of `podSecurity.exclude` of a rule, or of `podSecurity` of an exception.
std::vector<podsecurity::Exclusion> ReadControls(std::span<const doc::Value> items);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_EXCEPTIONS_H_
