#ifndef PORTCULLIS_POLICY_COMMON_FAMILY_H_
#define PORTCULLIS_POLICY_COMMON_FAMILY_H_

// The interface of a policy family (docs/architecture.md): load documents,
// describe what the policies match for the index, evaluate. Families never include each other.
//
// Loading: one FamilyLoader per set under construction takes every document of its kinds and then
// builds an immutable FamilySet, which any number of threads evaluate at once.

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "match/request.h"
#include "policy/common/context.h"
#include "policy/common/facts.h"
#include "policy/common/index_entry.h"
#include "policy/common/kinds.h"
#include "policy/common/reads.h"
#include "policy/common/verdict.h"

namespace portcullis::schema {
class TypeTable;
}

namespace portcullis::policy {

// How a PolicyException counts.
struct ExceptionUse {
  bool is_tenants = false;  // a self-service exception
  // It counts as used only for objects that fail without it, which takes a second evaluation.
  bool is_weighed = false;
  // It only stops the DeletingPolicies that it names: with `is_tenants`, in its own namespace.
  bool is_untrusted = false;
};

// One document with a policy, binding or the like. The value outlives the set.
struct SourceDocument {
  doc::Value value;
  base::SourceSpan span;  // where the document starts
  // The kinds that are known, read while the document is loaded; null: those of Kubernetes. In
  // files there may be others.
  const schema::TypeTable* types = nullptr;
  doc::Value replaced = {};  // the stored object that an update changes; null for a new one
  // Documents are read again when this has changed: another number for other `types`.
  std::uint64_t types_state = 0;
  ExceptionUse exception_use = {};
  // A write brings this `spec`, so the webhook's limits apply in every LoadMode.
  bool has_new_spec = false;
};

// How documents are read.
enum class LoadMode : std::uint8_t {
  kStrict,     // files: an unknown field is an error
  kApiServer,  // as the API server: unknown fields are dropped with a warning
  // As a webhook behind the API server, which has compared the values with the schema of the kind.
  kWebhook,
};

// What loading one document found. `refusal` is set when the API server would refuse it.
struct LoadReport {
  base::ErrorList errors;                           // why the document is not part of the set
  std::vector<std::string> warnings;                // the texts of HTTP warnings
  std::vector<std::string> unknown_field_warnings;  // those of `warnings` about an unknown field
  std::optional<Status> refusal;                    // lives as long as the set, as `stored`
  doc::Value stored;  // the object with the API's defaults, if accepted
  // What the author of a file should know of a document that is accepted, with paths.
  struct Note {
    base::Error error;
    bool is_sure = false;  // it is plain what was meant, and that this is not it
  };
  std::vector<Note> notes;
  // Its compiled expressions read objects of the cluster, of kinds that only they know.
  bool looks_up_objects = false;
  // Where it asks who sends a request, in a file: offline nobody may have said. Empty: it does not.
  std::string user_path;
  // Objects that its rules have as parameters, beside `spec.paramKind`.
  struct Param {
    std::string_view api_version;
    std::string_view kind;
    std::string_view name;  // empty: chosen by labels
  };
  std::vector<Param> params;
  PolicyFacts facts;  // of a Kyverno policy that is accepted
};

struct PolicyInfo {
  std::string kind;                  // "ValidatingAdmissionPolicy"
  const PolicyKind* type = nullptr;  // the row of that kind; set by the loaders
  std::string ns;                    // namespaced kinds
  std::string name;
  base::SourceSpan span;
  std::string category;
  std::string severity;
  bool bound = true;             // false: no binding names this policy
  bool scored = true;            // false: reports count its failures as warnings
  bool fails_open = false;       // failurePolicy: Ignore. Kyverno has an endpoint for each kind
  bool background_only = false;  // spec.evaluation.admission.enabled is false
  // Of a Kyverno policy: what its rules read, and what the exceptions that name it read.
  Reads reads = {};
  Reads exception_reads = {};
  std::vector<std::string> exceptions = {};  // that name it: "namespace/name"
  // It may judge an update as a creation, so it needs the updates that its conditions exclude.
  bool rejudges_updates = false;
  // It does that with each update that changes the image of a Pod. Its IndexEntry lacks those.
  bool rejudges_images = false;
};

// What a mutating family keeps between the passes of one request.
class MutationState {
 public:
  virtual ~MutationState() = default;
};

// What a document outside of the API is, by Kyverno's evaluation modes.
enum class DocumentForm : std::uint8_t {
  kAny,           // JSON
  kHttpRequest,   // HTTP: a request that a proxy asks about
  kEnvoyRequest,  // Envoy: the same in Envoy's form
};

// The phases of a request that follow its mutation, in this order (engine/evaluate.h).
enum class Phase : std::uint8_t {
  kVerifyImages,
  kValidate,
  // What a cluster does once the object is stored: generate other objects, change existing ones,
  // remove. Gives rows and products, and never refuses.
  kFollowUp,
};

class FamilySet {
 public:
  virtual ~FamilySet() = default;

  // Policies in evaluation order; `policy` numbers below are indexes into this order.
  virtual std::size_t size() const = 0;
  virtual const PolicyInfo& info(std::size_t policy) const = 0;
  virtual IndexEntry index_entry(std::size_t policy) const = 0;
  // The requests that the policy's webhook must get. A family may leave out those that the policy
  // matches, but can neither deny nor change.
  virtual IndexEntry webhook_entry(std::size_t policy) const { return index_entry(policy); }
  // Kinds whose policies are made of rules: their names, with those of generated ones.
  virtual std::vector<std::string_view> rule_names(std::size_t /*policy*/) const { return {}; }

  // What the author should know about the set as a whole: policies without a binding, bindings that
  // name no policy.
  virtual std::span<const base::Error> notes() const { return {}; }

  // Whether Mutate has anything to do.
  virtual bool mutates() const { return false; }
  // Whether some policy belongs to this phase.
  virtual bool takes_part(Phase /*phase*/) const { return false; }
  // Evaluates the policies of one phase. `candidates` are ascending numbers of policies, a superset
  // of those that match the request.
  virtual void Evaluate(Phase phase, std::span<const std::uint32_t> candidates,
                        RequestContext& context, Verdict& verdict) const;

  // Applies the MutatingPolicies in JSON mode to the payload in `context.request.object`.
  virtual void MutateDocument(RequestContext& context, Verdict& verdict) const;
  // Evaluates the policies about documents that are no API objects, which no request ever meets, on
  // `context.request.object`. Rows only.
  virtual void ValidateDocument(DocumentForm form, RequestContext& context, Verdict& verdict) const;

  // A webhook may carry the match conditions of its policies, which the API server then evaluates
  // itself. Gives the error with which they would deny the request, or nothing.
  virtual std::string_view ConditionsError(std::uint32_t /*policy*/, RequestContext&) const {
    return {};
  }

  virtual std::unique_ptr<MutationState> NewMutationState() const;
  // One pass (0, then at most one reinvocation 1) over `context.request.object`, which is replaced
  // when it changes. True: the whole mutating phase must be run once more.
  virtual bool Mutate(std::span<const std::uint32_t> candidates, int pass, MutationState* state,
                      RequestContext& context, Verdict& verdict) const;
};

using FamilySets = std::vector<std::unique_ptr<const FamilySet>>;

// What a family has made of one document: read, validated and compiled. It never changes, and is
// part of all sets that have the document.
class LoadedDocument {
 public:
  virtual ~LoadedDocument() = default;
};

class FamilyLoader {
 public:
  virtual ~FamilyLoader() = default;
  // "native-validating", "native-mutating", ...: for diagnostics.
  virtual std::string_view name() const = 0;
  virtual bool Handles(std::string_view api_version, std::string_view kind) const = 0;
  // Reads, validates and compiles one document, and makes it part of this set. `arena` lives as
  // long as the set and what comes back. Null: the document is no part of the set, and `report`
  // says why.
  virtual std::shared_ptr<const LoadedDocument> Add(const SourceDocument& document, LoadMode mode,
                                                    base::Arena& arena, LoadReport& report) = 0;
  // Makes a document part of this set that another loader of the same family has read. It starts at
  // `span` now.
  virtual void Take(const LoadedDocument& document, const base::SourceSpan& span) = 0;
  // Puts policies and bindings together: one set for each kind of policies that the family has, in
  // the order of their evaluation. Policies without a binding are left out unless `unbound_deny`,
  // which evaluates them as if bound with [Deny] (info().bound is false then).
  virtual FamilySets Finish(bool unbound_deny) = 0;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_FAMILY_H_
