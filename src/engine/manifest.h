#ifndef PORTCULLIS_ENGINE_MANIFEST_H_
#define PORTCULLIS_ENGINE_MANIFEST_H_

// Manifests as requests, for runs without a cluster: the request that `kubectl apply` would cause,
// evaluated with everything that a report shows. Kind, plural and scope come from the type table
// or, for kinds that it does not know, from the manifest itself. Pure functions.

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "apiserver/warning.h"
#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "engine/evaluate.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::engine {

struct RequestFacts {
  match::Operation operation = match::Operation::kCreate;
  doc::Value user_info;  // of the review; null: an empty object
  // Roles of the user ("namespace:name") and cluster roles; none: bindings among the objects say
  // it.
  std::span<const std::string> roles, cluster_roles;
  std::string_view default_namespace = "default";  // of namespaced objects that name none
  bool dry_run = false;
  // The resource to which the request goes, when it is not that of the object's kind: a Binding
  // goes to `pods`, `binding`. Without a name: the kind decides.
  struct Resource {
    std::string_view group, version, name, subresource;
  };
  Resource served_by;
};

// The request that would submit `object` (or, on DELETE, remove `old_object`). Null members are
// absent. Strings view into the objects, the table and `arena`. Error: not an API object.
base::Result<match::AdmissionRequest> BuildRequest(const doc::Value& object,
                                                   const doc::Value& old_object,
                                                   const RequestFacts& facts,
                                                   const schema::TypeTable& types,
                                                   base::Arena& arena);

// Nobody defines the kind of an object that names no namespace: it lives in none if a rule of a
// policy or webhook says so. False: nothing says where it lives, and `default` is a guess.
bool SettleScope(const Snapshot& snapshot, match::AdmissionRequest& request);

// The plural that Kubernetes' own rules derive from a kind: "Policy" -> "policies".
std::string GuessPlural(std::string_view kind);

// The mutated object as the user would have written it: `written` with what changed between
// `before` (the object with defaults) and `after`.
doc::Value RelativeToWritten(const doc::Value& written, const doc::Value& before,
                             const doc::Value& after, base::Arena& arena);

// What a run without a cluster says about one manifest.
struct ManifestResult {
  Answer answer;      // with rows
  doc::Value object;  // the manifest after the mutations, as its author would write it
  bool changed = false;
};

// Returns the result for a payload, given the answer of EvaluateDocument.
inline ManifestResult PayloadResult(const Answer& answer) {
  return {answer, answer.object, answer.mutated};
}

struct ManifestOptions {
  RequestFacts facts;
  // kAdmission: what an API server would answer to the request, and no more.
  policy::Purpose purpose = policy::Purpose::kReport;
  // Which policies take part; all without it.
  std::function<bool(const policy::PolicyInfo&)> only;
  std::size_t first_validation = 0;  // see Options
  // The operation that a policy sees, where values give it one of its own; without it that of
  // `facts`. The object passes one request for each operation, each with the changes of those
  // before.
  std::function<match::Operation(const policy::PolicyInfo&)> operation_of;
  // Policies see the object as an API server would show it: with defaults and with what the server
  // adds (uid, generated name, cluster IP). Without it they see what is written.
  bool defaulting = true;
  Limits limits;
  // Receives the warnings that a server sends while it completes the object. May be null.
  std::vector<apiserver::Warning>* warnings = nullptr;
  policy::ExpressionObserver* observer = nullptr;
  policy::SilenceObserver* silences = nullptr;
  // Fields that a policy sets to their default value are left out of ManifestResult::object, unless
  // this asks for them. Finding them takes a second evaluation.
  enum class Spelled : std::uint8_t { kNever, kIfMutated, kAlways };
  Spelled spelled_fields = Spelled::kNever;
  // If this is set, ManifestResult::object may keep the defaults that came with a mutation.
  // Removing them takes longer than the evaluation.
  bool needs_only_answer = false;
  bool lists_all_exceptions = false;               // see Options
  bool mutates_by_family = false;                  // see Options
  bool reinvokes_for_plugins = false;              // see Options
  bool validate = false;                           // see Options
  const provider::Providers* providers = nullptr;  // see Options
};

// The request about a manifest as the mutating phase sees it: with the defaults of its kind and
// what the server's plug-ins add, if options.defaulting is on. Error: not an API object.
base::Result<match::AdmissionRequest> RequestOf(const Snapshot& snapshot, const doc::Value& object,
                                                const doc::Value& old_object, base::Arena& arena,
                                                const ManifestOptions& options);

// Evaluates the policies on one manifest. In a report, policies about documents of any kind see it
// as it is written. `old_object` is null but for UPDATE and DELETE. Error: not an API object.
base::Result<ManifestResult> EvaluateManifest(const Snapshot& snapshot, const doc::Value& object,
                                              const doc::Value& old_object, base::Arena& arena,
                                              const ManifestOptions& options);

}  // namespace portcullis::engine

#endif  // PORTCULLIS_ENGINE_MANIFEST_H_
