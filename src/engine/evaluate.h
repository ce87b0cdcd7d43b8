#ifndef PORTCULLIS_ENGINE_EVALUATE_H_
#define PORTCULLIS_ENGINE_EVALUATE_H_

// The one way in which a request is answered. Everything that evaluates policies comes here: the
// commands, the test suites, the embedder's API, the webhook.
//
//   base::Arena arena;
//   engine::Answer answer = engine::Evaluate(*snapshot, request, {}, arena);
//   if (!answer.allowed) Refuse(answer.status);
//
// A request passes these steps, as in a cluster (docs/spec/kubernetes-admission.md 1.2): mutate,
// run the server's built-in plug-ins again, complete the object as the server does, verify images,
// validate, follow up. A family that refuses ends the request, except in a report and where all
// families are heard.
//
// Pure: what it may ask about the world is in the snapshot. Thread-safe: every call has its own
// arena. Texts, lists and values of the answer live in the arena and in the snapshot, nowhere else,
// so an answer may be read as long as both are there and the arena was not reset. A thread that has
// answered a few requests with one arena takes nothing more from the heap (allocation_test.cc).

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>

#include "apiserver/defaulting/defaulting.h"
#include "base/arena.h"
#include "engine/snapshot.h"
#include "match/request.h"
#include "policy/common/context.h"
#include "policy/common/verdict.h"
#include "validation/validate.h"

namespace portcullis::policy {
class ExpressionObserver;
class PolicyTimer;
class SilenceObserver;
struct PolicyInfo;
}  // namespace portcullis::policy

namespace portcullis::engine {

// What one request may take. Steps and bytes do not depend on the load of the machine, so that a
// verdict does not either. Only servers set a deadline.
//
// An expression that meets a bound fails, and the failurePolicy of its policy decides.
struct Limits {
  std::uint64_t steps = 200'000'000;           // of all loops, for each policy
  std::size_t memory = std::size_t{1} << 30;   // arena bytes; a policy always gets 1/64 of it
  std::size_t output = std::size_t{64} << 20;  // bytes of the texts that policies give the answer
  std::optional<std::chrono::steady_clock::time_point> deadline;
  const std::atomic<bool>* interrupt = nullptr;  // set by another thread to end the request
  policy::PolicyTimer* timer = nullptr;          // times and bounds each policy
};

// An API server asks its webhooks for one part of admission each, and does the rest itself.
enum class Part : std::uint8_t {
  kAll,
  kMutation,    // mutate, verify images
  kValidation,  // verify images, validate
};

struct Options {
  // What is evaluated.
  policy::Purpose purpose = policy::Purpose::kAdmission;
  Part part = Part::kAll;
  // Which policies take part; all without it.
  std::function<bool(const policy::PolicyInfo&)> only;
  // The caller leaves out the namespaced policies of other namespaces, so the index need not find
  // them.
  bool skips_other_namespaces = false;
  // Whether a family is asked though another one has refused the request, so that the answer names
  // all that refuse. A cluster asks no further, but a webhook that speaks for all families would
  // tell its users one thing after the other. The family that refused is asked no more.
  bool hear_all = false;
  // Policies of Kyverno's tell the first of their validations that fails. Those before this one
  // count as passed, to learn what the others say.
  std::size_t first_validation = 0;
  // Complete objects that policies changed with the defaults of their kind.
  bool defaulting = true;
  // What the server would add before the validating phase (uid, generated name, cluster IP). Null:
  // nothing, for the object comes from a server that did it already.
  const apiserver::ServerFacts* server = nullptr;
  // The object is among those that look-ups find, though a cluster would not have it yet.
  bool object_is_input = false;
  // The object as the user gave it, for a preview of the controllers (preview.h). Null: generate,
  // mutate-existing and cleanup policies see the object of the request.
  doc::Value manifest = {};
  // Replace those of the snapshot for this request; borrowed.
  const provider::Providers* providers = nullptr;
  const schema::TypeTable* types = nullptr;
  // Whether mutations that ask for it run a second time. False when the caller reinvokes them.
  bool reinvoke = true;
  // With `server`: the built-in plug-ins see every mutation. If they change the object, all classic
  // rules run again, as they do when the API server calls their webhook a second time.
  bool reinvokes_for_plugins = false;
  // Mutations have had their first run, in another call.
  bool is_reinvoked = false;
  // With `is_reinvoked`: nothing has changed the object since the classic rules.
  bool rules_have_seen_object = false;
  // Without `defaulting`: a family still sees the defaults of what the one before it has added.
  bool defaults_between_families = false;
  // Mutations run in the order of Kyverno's CLI, and not by MutationStage.
  bool mutates_by_family = false;
  // A policy also matches other versions of the resources that it names (versions.h).
  bool matches_equivalents = true;
  // An evaluation error never denies under failurePolicy Ignore, also where it does in Kyverno.
  bool ignore_errors = false;
  // The caller may admit the Pods of the ReplicaSet controller without evaluating them.
  bool may_exempt_pod_creator = false;
  Limits limits;

  // What is kept. None of these changes the answer.
  bool rows = false;             // what each policy says
  bool places = false;           // in rows: the member of the resource behind each failure
  bool object_warnings = false;  // the API server's own warnings about the object
  policy::ExpressionObserver* observer = nullptr;  // sees the expressions of matching policies
  policy::SilenceObserver* silences = nullptr;     // learns why policies say nothing
  bool validate = false;  // the API server's own validation of the mutated object
  // With `places`, rows say of each exception for another namespace or name why it does not apply,
  // which takes time. Otherwise they only count those. An observer turns this on.
  bool lists_all_exceptions = false;

  const policy::Reconciling* reconciling = nullptr;  // borrowed; set by controllers
};

struct Answer {
  bool allowed = true;
  policy::Status status;                       // when not allowed
  std::span<const std::string_view> warnings;  // as the API server sends them
  std::span<const policy::TextPair> audit_annotations;
  doc::Value object;     // after the mutating phase; null when absent
  bool mutated = false;  // `object` differs from the request's
  std::span<const policy::ResultRow> rows;
  std::span<const policy::ProducedObject> produced;  // other objects, by the follow-up
  validation::Result validation = {};                // with Options::validate
  // The last change of the object was made by a classic rule.
  bool ends_with_rules = false;
  // Policies that were not evaluated, because they name a version to which only a conversion
  // webhook can convert the object.
  std::span<const policy::PolicyInfo* const> unconverted = {};
  // Options::manifest already exists in a cluster, so `produced` applies even after a denial.
  bool is_existing = false;
  // The changes that policies have made to the object. The list is empty without Options::rows.
  std::span<const policy::ObjectChange> changes = {};
};

Answer Evaluate(const Snapshot& snapshot, const match::AdmissionRequest& request,
                const Options& options, base::Arena& arena);

// Evaluates a payload, which is a document that is not a Kubernetes object, such as a Terraform
// plan or an HTTP request. Only the policies for that `form` run, and their results are in the
// answer's rows. A JSON payload is mutated first, unless `options.part` is kValidation.
Answer EvaluateDocument(const Snapshot& snapshot, policy::DocumentForm form,
                        const doc::Value& document, const Options& options, base::Arena& arena);

// The recorder of HTTP warnings: drops empty, repeated and unprintable texts and keeps within
// 4096 code points (docs/spec/kubernetes-admission.md 4.7).
std::span<const std::string_view> RecordWarnings(std::span<const std::string_view> texts,
                                                 base::Arena& arena);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_EVALUATE_H_
