#ifndef PORTCULLIS_POLICY_COMMON_CONTEXT_H_
#define PORTCULLIS_POLICY_COMMON_CONTEXT_H_

// What evaluating one request may use: the request, the arena, the providers and the type table.
// One per request, used by one thread.
//
// Someone who wants to see the expressions behind a decision (`explain`). Families show every
// expression of a policy that matched, after its verdict is known, with an activation of its own:
// evaluating it again changes no verdict and no cost. One observer per request and thread.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "cel/eval/program.h"
#include "doc/value.h"
#include "match/match_resources.h"
#include "match/request.h"
#include "provider/providers.h"

namespace portcullis::policy {

class ExpressionObserver;
struct PolicyInfo;

// Why a policy says nothing about a request.
enum class Silence : std::uint8_t {
  kOtherKind,     // no rule is about objects of this kind
  kOtherRequest,  // the rules are about other operations or users, or exclude the object
  kNoMatch,       // something else about the object does not match
  kNoWork,        // a rule applies and has nothing to do
  kNoParam,       // it applies, and the object that it has as its parameter does not exist
};

// What a failed constraint makes of a policy.
inline Silence SilenceOf(match::Mismatch::About about) {
  using About = match::Mismatch::About;
  return about == About::kKind      ? Silence::kOtherKind
         : about == About::kRequest ? Silence::kOtherRequest
                                    : Silence::kNoMatch;
}

// A part of a policy that is about objects of its own: a rule, or a binding. Rules that were made
// of an author's rule are the same part as that one.
struct PolicyPart {
  std::string_view word;  // "rule", "binding"
  std::string_view name;
  std::string_view path;                   // of a rule: where it is written in the policy
  const base::SourceSpan* span = nullptr;  // of a binding: where it starts
};

// Learns why rules say nothing, for people who expected that they do. Used by one thread.
class SilenceObserver {
 public:
  virtual ~SilenceObserver() = default;
  // Whether policies that cannot be about such a request shall be asked, too. They are left out
  // otherwise, and nothing is noted of them.
  virtual bool AsksAll(const match::AdmissionRequest& request) = 0;
  // Whether somebody wonders about this policy: reasons take time.
  virtual bool IsWanted(const PolicyInfo& policy) = 0;
  // `why` is valid during the call only.
  virtual void Note(const PolicyInfo& policy, Silence silence, std::string_view why) = 0;
  // A rule went on with a default, because a look-up failed: no result shows it. `what` names the
  // default, and `why` is the error; both are valid during the call only.
  virtual void NoteDefault(const PolicyInfo& policy, std::string_view what,
                           std::string_view why) = 0;

  // The same for each part of a policy that matches the request: the others may have said enough
  // for the policy. Meet: the part is about the object.
  virtual void Meet(const PolicyInfo& policy, const PolicyPart& part) = 0;
  virtual bool IsWanted(const PolicyInfo& policy, const PolicyPart& part) = 0;
  virtual void Note(const PolicyInfo& policy, const PolicyPart& part, Silence silence,
                    std::string_view why) = 0;
};

// Follows an evaluation policy by policy, to time it and to bound it. Used by one thread.
class PolicyTimer {
 public:
  virtual ~PolicyTimer() = default;
  // Whether the policy takes part in the request.
  virtual bool Includes(const PolicyInfo& /*policy*/) { return true; }
  // Called once the policy has its budget. May change the limit of the arena.
  virtual void Start(const PolicyInfo& policy) = 0;
  // The current policy took steps. Not empty: it must end, and why.
  virtual std::string_view Spend(std::uint32_t /*steps*/) { return {}; }
  // What follows is done for no policy. Also called before each Start.
  virtual void Stop() = 0;
};

// Why a request is evaluated. The purpose alone decides which policies and phases take part; what
// is kept beside the answer (rows, places, values) never changes it.
enum class Purpose : std::uint8_t {
  // The answer that an API server or its client gets: mutations, images, validations of the
  // policies
  // that are on at admission. The first refusal ends it.
  kAdmission,
  // What controllers do once the object is stored: generate, change existing objects, remove.
  kBackground,
  // Both, and the policies that only background scans evaluate. A refusal ends nothing.
  kReport,
};

// Lists the targets of a mutate-existing rule, as KyvernoContext::ListResources does. `labels` is a
// map of valid labels.
class TargetSource {
 public:
  virtual provider::Lookup List(const provider::ResourceName& resource, std::string_view ns,
                                const doc::Value& labels) = 0;

 protected:
  ~TargetSource() = default;
};

// A controller evaluates the follow-up phase, and compares the result with the cluster itself:
// objects are generated even if they exist, and those generated before an error are kept.
struct Reconciling {
  std::string_view rule = {};  // other classic rules may be left out; empty: none
  bool match_only = false;     // a rule that may apply passes without being run
  TargetSource* targets = nullptr;
};

class RequestContext final : public cel::EvalHost {
 public:
  // All arguments are borrowed for the life of the context. `request.object` is the current object:
  // mutating families replace it.
  RequestContext(match::AdmissionRequest& the_request, const provider::Providers& the_providers,
                 const schema::TypeTable* the_types, base::Arena& the_arena)
      : request(the_request), providers(the_providers), types(the_types), arena(the_arena) {}
  // For a request that is part of another one, such as that for the Pod of a template. It has all
  // that was chosen for the outer one and takes its steps from there.
  RequestContext(match::AdmissionRequest& the_request, RequestContext& outer)
      : request(the_request),
        providers(outer.providers),
        types(outer.types),
        arena(outer.arena),
        purpose(outer.purpose),
        admits_new_manifest(outer.admits_new_manifest),
        interrupt(outer.interrupt),
        explain_failures(outer.explain_failures),
        lists_all_exceptions(outer.lists_all_exceptions),
        observer(outer.observer),
        silences(outer.silences),
        defaulting(outer.defaulting),
        first_validation(outer.first_validation),
        outer_(&outer) {}

  match::AdmissionRequest& request;
  const provider::Providers& providers;
  const schema::TypeTable* types;  // null: nothing is known about kinds
  base::Arena& arena;
  Purpose purpose = Purpose::kAdmission;
  // True while a manifest is admitted that no cluster has stored yet, although lookups may find it
  // among the inputs. It is false for a scan, and for the work that follows admission.
  bool admits_new_manifest = false;
  // The budget of each policy (engine::Limits). Loops of expressions take steps from it.
  std::uint64_t policy_steps = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t steps_left = std::numeric_limits<std::uint64_t>::max();
  std::size_t arena_limit = 0;    // shared by all policies; 0: none
  std::size_t arena_reserve = 0;  // what each policy may allocate even beyond that
  std::optional<std::chrono::steady_clock::time_point> deadline;
  const std::atomic<bool>* interrupt = nullptr;  // set from outside to end the request
  // For reports: find the member of the resource behind each failure.
  bool explain_failures = false;
  bool lists_all_exceptions = false;       // see engine::Options
  ExpressionObserver* observer = nullptr;  // sees the expressions of policies that matched
  SilenceObserver* silences = nullptr;     // learns why policies say nothing
  PolicyTimer* timer = nullptr;
  const Reconciling* reconciling = nullptr;
  // Lists objects that a rule changes or copies. Needs `providers.kyverno`.
  provider::Lookup ListExisting(const provider::ResourceName& resource, std::string_view ns,
                                const doc::Value& labels) const {
    return reconciling != nullptr && reconciling->targets != nullptr
               ? reconciling->targets->List(resource, ns, labels)
               : providers.kyverno->ListResources(resource, ns, labels, arena);
  }
  // To be called by families before they evaluate a policy.
  void StartPolicy(const PolicyInfo& policy);
  // Whether the current policy ran out of steps, memory or time.
  bool IsOverBudget() const { return over_budget_ || arena.exhausted(); }
  // Whether the API server could store what a mutation has made of the request's object. If not,
  // that counts as a refusal of the arena, which denies the request (base::Arena::MayExpand).
  bool MayStore(const doc::Value& mutated);
  // An evaluation error never denies under failurePolicy Ignore, also where it does in Kyverno.
  bool ignore_errors = false;
  // The server may admit the Pods of the ReplicaSet controller without evaluating them.
  bool may_exempt_pod_creator = false;
  // What `generator.Apply` made, in order; whoever evaluates the policy takes it and clears the
  // list.
  std::vector<doc::Value> generated;
  cel::ImageSession* image_session = nullptr;  // set while a policy verifies images
  bool defaulting = true;  // complete mutated objects with the API server's defaults
  // Where a policy of Kyverno's tells only the first validation that fails: those before this one
  // count as passed.
  std::size_t first_validation = 0;

  match::MatchContext match_context() const { return {request, providers.namespaces, types}; }

  // The CEL value of `request` for policies that matched it as this kind and resource.
  const doc::Value& RequestValue(const match::GroupVersionKind& kind,
                                 const match::GroupVersionResource& resource);
  // To be called when members of the request changed: `request` is made anew at its next use.
  void ForgetRequestValue() { request_value_ready_ = false; }
  // The Namespace of the request, looked up once.
  const provider::Lookup& RequestNamespace();

  // Takes steps from the budget of the policy. Not empty: the policy must end, and why.
  std::string_view Spend(std::uint32_t steps) override;

  // cel::EvalHost: the requesting user, decoded at first use.
  cel::ImageSession* images() override { return image_session; }
  const provider::Authorizer* authorizer() override { return providers.authorizer; }
  const provider::UserInfo* user() override;
  // Stands still from its first use on, so that a request sees one moment.
  const provider::Clock* clock() override;
  const provider::KyvernoContext* kyverno() override { return providers.kyverno; }
  const provider::TextWatch* texts() override { return providers.texts; }
  bool AddGenerated(const doc::Value& object) override {
    generated.push_back(object);
    return true;
  }

 private:
  std::string_view CheckBudget(std::uint32_t steps);

  RequestContext* outer_ = nullptr;
  doc::Value unmutated_ = request.object;
  bool over_budget_ = false;
  bool request_value_ready_ = false;
  match::GroupVersionKind request_value_kind_;
  match::GroupVersionResource request_value_resource_;
  doc::Value request_value_;
  bool namespace_read_ = false;
  provider::Lookup namespace_;
  std::optional<provider::FixedClock> clock_;
  bool user_read_ = false;
  provider::UserInfo user_;
};

class RequestContext;

struct ObservedExpression {
  const PolicyInfo* policy = nullptr;
  std::string_view binding;  // empty: unbound
  std::string path;          // in the policy: `spec.validations[0].expression`
  std::string_view name;     // of variables and match conditions
  std::string_view variant;  // of a rule that was made for Pod controllers: which one
  std::string_view source;
  const cel::Program* program = nullptr;  // null: does not compile
};

// A comparison of a classic policy: a condition, or a member of a pattern and what it met.
struct ObservedComparison {
  const PolicyInfo* policy = nullptr;
  std::string path;  // in the policy: `spec.rules[0].validate.deny.conditions.any[0]`
  std::string text;  // `{{ request.object.spec.replicas }} GreaterThan 5`
  bool holds = false;
  bool is_shape = false;  // see pattern::ComparedMember
  // What it looked at, each with its text: a variable, or a member of the object as `object.spec`.
  // Null: there is no such member.
  std::vector<std::pair<std::string, doc::Value>> parts;
};

class ExpressionObserver {
 public:
  virtual ~ExpressionObserver() = default;
  virtual void Observe(const ObservedExpression& expression, cel::Activation& activation,
                       RequestContext& context) = 0;
  // A variable of a classic policy, `{{ request.namespace }}` at `path`, and what fills it: a
  // value, or the text of an error.
  virtual void ObserveVariable(const PolicyInfo& policy, const std::string& path,
                               std::string_view text, const doc::Value& value,
                               std::string_view error) = 0;
  // In loops the comparisons of every element come here; the last one of a path decided.
  virtual void ObserveComparison(const ObservedComparison& comparison) = 0;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_CONTEXT_H_
