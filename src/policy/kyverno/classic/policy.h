#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_POLICY_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_POLICY_H_

// A ClusterPolicy or Policy, compiled (docs/classic.md, docs/spec/kyverno-classic.md 2, 3): the
// policy with its settings, its rules with what they are about, and the body of each rule, which
// does the work. Nothing here changes once a policy is loaded, and all of it is shared by threads.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/classic.h"
#include "doc/value.h"
#include "model/policy.h"
#include "policy/common/expression.h"
#include "policy/common/family.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/classic/conditions.h"
#include "policy/kyverno/classic/context.h"
#include "policy/kyverno/classic/context_entries.h"
#include "policy/kyverno/classic/exceptions.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/request_conditions.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {

struct Policy;
struct Rule;

// What a rule says about a request. Texts lie in the arena of the request or in the policy.
struct RuleResult {
  Outcome outcome = Outcome::kPass;
  // A value was refused for its size, so an error denies under Ignore too.
  bool is_oversized = false;
  bool lacks_digest = false;  // see ResultRow
  std::string_view message;
  // Of a message with a variable that cannot be filled: the text as its author wrote it. Reports
  // show it; webhooks answer as Kyverno, which leaves the text out.
  std::string_view unfilled;
  std::string_view message_error = {};  // see ResultRow
  // What decided, for people and programs that go after a failure.
  std::string_view rule_path;  // the member of the rule: "validate.pattern"
  std::string_view path;       // the member of the resource: "spec.containers[0].image"
  std::string_view value;      // its value as shortened JSON; empty: there is no such member
  std::string_view expected;   // what the policy asks for there
  std::optional<std::string_view> coarse_path = {};  // see ResultRow
  std::span<const TextPair> properties;
  std::span<const std::string_view> exceptions;  // that excuse the object
  std::span<const WithheldException> withheld;   // and why others do not
  // Those that exempt the object or a part of it, if they are not `exceptions`.
  std::optional<std::span<const std::string_view>> used;
  // Mutations: the object as the rule leaves it.
  doc::Value object;
  // Other objects: new ones, or existing ones as the rule leaves them.
  std::span<const doc::Value> produced;
  std::string_view subresource;  // through which an existing one is written

  static RuleResult Of(Outcome outcome, std::string_view message) {
    RuleResult out;
    out.outcome = outcome;
    out.message = message;
    return out;
  }
  static RuleResult Error(std::string_view message) { return Of(Outcome::kError, message); }
};

using RuleResults = base::ArenaVector<RuleResult>;

// A cluster asks policies twice about an object: they may change it, then they judge the result.
// Rules with `verifyImages` do both.
enum class Pass : std::uint8_t { kMutating, kValidating };

// One evaluation of one rule: what its body may use. Lives while the rule is evaluated.
struct RuleRun {
  const Policy& policy;
  const Rule& rule;
  Context& context;         // what variables are filled from
  RequestContext& request;  // the arena, the providers and the limits are here
  // Exceptions that apply and excuse parts of a Pod only: their controls of Pod Security.
  std::span<const Exception* const> partial_exceptions;
  Pass pass = Pass::kValidating;
  // With exceptions for containers, a pattern gets the whole object and takes these for compliant.
  std::span<const doc::Value> exempt_containers = {};
  // Other checks get an object that lacks them, and this run for the conditions inside the check.
  RuleRun* whole = nullptr;

  base::Arena& arena() const { return request.arena; }
  std::string_view Join(std::initializer_list<std::string_view> pieces) const {
    return request.arena.Join(pieces);
  }
  // The object that the rule is about: that of the request, or the old one when it is deleted.
  const doc::Value& resource() const {
    return request.request.object.is_null() ? request.request.old_object : request.request.object;
  }
};

// What a rule does. One class for each kind of rule.
class RuleBody {
 public:
  virtual ~RuleBody() = default;
  // Adds what the rule says; nothing when it has nothing to say.
  virtual void Run(RuleRun& run, RuleResults& out) const = 0;
  // Whether exceptions may excuse parts of the object instead of all of it.
  virtual bool takes_partial_exceptions() const { return false; }
  // Whether it only compares the new object with patterns. A deletion has no new object.
  virtual bool is_pattern() const { return false; }
};

using RuleKind = model::RuleType;
using model::Action;
using model::ParseAction;

// An action for some namespaces.
struct ActionOverride {
  Action action = Action::kAudit;
  std::vector<std::string> namespaces;  // with wildcards; none: all
  bool has_selector = false;
  WildcardSelector selector;  // of the labels of the namespace
};

struct Rule {
  std::string name;
  std::string path;  // "spec.rules[1]"; of a generated rule that of the one it was made of
  RuleKind kind = RuleKind::kValidate;
  // Which kinds of objects it is evaluated for, and where it stands in the author's text.
  autogen::RuleOrigin computed;
  Block match;
  Block exclude;
  ContextEntries entries;
  Conditions preconditions;
  std::vector<NamedExpression> cel_preconditions;
  variables::Template report_properties;
  bool has_preconditions = false;  // even empty ones
  // The result of HasSteadyPreconditions. It is set only for generate and mutate-existing rules.
  bool has_steady_preconditions = false;
  bool skip_background_requests = true;
  bool looks_up_objects = false;
  Reads reads;  // of an author's rule; the generated ones read the same

  bool has_action = false;
  Action action = Action::kAudit;  // `failureAction` of the rule itself
  std::vector<ActionOverride> overrides;

  std::unique_ptr<const RuleBody> body;
};

struct Policy {
  PolicyInfo info;
  bool apply_one = false;  // applyRules: One
  bool fail = true;        // failurePolicy
  bool admission = true;
  bool background = true;
  bool emit_warning = false;
  Action action = Action::kAudit;
  std::vector<ActionOverride> overrides;
  RequestConditions request_conditions;
  std::vector<std::shared_ptr<const Rule>> rules;
  Exceptions exceptions;  // the exceptions that name the policy
  Exceptions container_exceptions;
  // The set makes the next three members, once all exceptions are attached.
  ExceptionIndex exception_index;
  ExceptionIndex container_exception_index;
  // For each rule as its author wrote it, how many of `exceptions` cover every namespace, and name
  // that rule or one that autogen has made of it.
  std::map<std::size_t, std::size_t> unscoped_exceptions;
  SelfService self_service;
  bool looks_up_objects = false;
  std::vector<LoadReport::Param> params;  // of `validate.cel`

  std::string Key() const { return info.ns.empty() ? info.name : info.ns + "/" + info.name; }
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_POLICY_H_
