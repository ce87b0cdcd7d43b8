#ifndef PORTCULLIS_WORLD_BUILDER_H_
#define PORTCULLIS_WORLD_BUILDER_H_

// From documents to a snapshot: everything that answering a request depends on beside the request.
//
//   world::Builder builder;
//   builder.Add(policy, Given::kPolicy);
//   builder.Add(config_map, Given::kObject);
//   std::shared_ptr<const engine::Snapshot> snapshot = builder.Build();
//   for (const input::Diagnostic& problem : builder.diagnostics()) ...
//
// The order of documents does not matter: Build() first completes the table of kinds, then compiles
// the policies, and then keeps those objects that the compiled policies may look up. The kind of a
// document and what the policies read decide what it is used for.
//
// A snapshot owns all that it needs, never changes and may be shared by threads. The builder
// belongs to one thread. It stays useful after Build(): it knows where the policies are written.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <set>
#include "base/arena.h"
#include "base/error.h"
#include "doc/edit.h"
#include "doc/value.h"
#include "engine/policy_set.h"
#include "engine/snapshot.h"
#include "input/document.h"
#include "input/document_stream.h"
#include "provider/providers.h"
#include "schema/schema.h"
#include "world/crd_definitions.h"
#include "world/environments.h"
#include "world/flux_variants.h"
#include "world/policy_reads.h"
#include "world/policy_sources.h"
#include "world/view.h"

namespace portcullis::world {

class DocumentKyvernoContext;

// What a document was given as. Nothing that was given as a policy is passed over in silence.
enum class Given : std::uint8_t {
  // In a file that was named as one with policies: it is an error when a document is neither a
  // policy nor read by one.
  kPolicy,
  // In a folder that was searched for policies. Plain objects may well lie beside them: a warning.
  kPolicyFolder,
  // An object of the cluster beside those under test: a Namespace, a parameter, a definition.
  kObject,
  // A Context, ClusterResource or GlobalContextEntry: what look-ups of Kyverno's policies find.
  kContext,
  // An object under test. Other objects' policies may look it up.
  kResource,
  // From a chart or kustomization of policies, which may install other objects too.
  kPolicyBundle,
};

struct Options {
  // Whether the documents are a whole cluster, in which nothing else exists. Otherwise nobody knows
  // about what was not given, and policies that depend on it report an error.
  bool whole_cluster = false;
  bool lists_only_given = false;  // see KyvernoContextOptions
  // Evaluate native policies that no binding names as if they were bound with [Deny].
  bool unbound_deny = false;
  // How policies are read: strictly, or as the API server does, which drops unknown fields.
  policy::LoadMode mode = policy::LoadMode::kStrict;
  // Take over the leniency of Kyverno's command line: what the API server would refuse in a native
  // policy, but is easily completed, is a warning and not an error.
  bool lenient = false;
  // If this is set, it gets each provable mistake (hints/provable_mistakes.h) in place of a
  // warning, unless the document was exported from a cluster. The document loads either way.
  std::function<void(const base::Error&)> refuse_mistake;
  // Whether PolicyExceptions among the objects under test exempt anybody. The author of a manifest
  // could excuse it unnoticed.
  bool exceptions_within_resources = false;
  // Returns true for such an exception that no cluster gets, which then exempts nobody. May be
  // null.
  std::function<bool(const input::Document&)> is_undeployed;
  // Returns true for an exception among the objects under test that the policy inputs have too,
  // though perhaps only for another cluster. It gets no warning. May be null.
  std::function<bool(const input::Document&)> is_among_policies;
  ExceptionSettings exceptions;
  // The caller reports an unusable CRD among the objects under test as an invalid object.
  bool validates_crds = false;
  // Lookups also find ResourceQuotas, against which the caller checks Pods.
  bool keeps_quotas = false;
  // The answer to every question of authorisation. Without it the RBAC objects decide.
  std::optional<provider::AuthorizationDecision::Answer> authorizer;
  // The time that policies see; null: 1970.
  std::shared_ptr<const provider::Clock> clock;
  // Makes the loader of a family beside those that are always there, such as that of webhook
  // configurations (webhooks/dispatch.h). Without it there is none.
  std::function<std::unique_ptr<policy::FamilyLoader>()> more_policies;
  // Documents of living worlds, which are not compiled again; borrowed by the builder. Null: all
  // are compiled.
  engine::KnownDocuments* known = nullptr;
  // What to do with an object among the policies that none of them reads.
  std::string_view unread_hint = "pass manifests with -r and parameters with --params";
  // Reads the objects of a file that a Context or ClusterResource names; `path` begins with the
  // folder of that document. What it returns must live as long as the builder. Without it such a
  // name is an error.
  std::function<base::Result<std::vector<input::Document>>(const std::string& path)> read_file;
};

class Builder {
 public:
  explicit Builder(Options options = {});
  ~Builder();
  Builder(const Builder&) = delete;
  Builder& operator=(const Builder&) = delete;

  // Takes one document. Its text and values must live as long as the builder.
  void Add(const input::Document& document, Given given);
  // Takes an object that stands in no document of its own, such as an item of a Values file.
  void AddObject(const doc::Value& object, Given given = Given::kObject);
  // Takes the objects under test from an input of any size. Only what policies may look up is
  // copied, so the stream is read now and, if policies look objects up, again by Build(). After
  // both it stands at its start. `variants` is called in both passes.
  void AddResources(input::DocumentStream& stream, VariantSource variants);
  // A namespace that nobody described exists, without labels of its own.
  void AssumeNamespace(std::string_view name);

  // Values for the variables of classic policies, in place of what the objects would say.
  void SetVariables(std::shared_ptr<const provider::VariableValues> variables);

  // The same data as in documents of the kinds Context and ClusterResource, but from files that are
  // read in another way. Errors carry paths, without places.
  base::ErrorList AddContext(const doc::Value& context);
  base::ErrorList AddClusterResource(const doc::Value& cluster_resource);
  base::ErrorList AddApiCallResponses(const doc::Value& list, const std::string& path);
  base::ErrorList AddGlobalContextEntries(const doc::Value& list, const std::string& path);
  // The folder to which names of files in them are relative.
  void SetFolder(std::string folder);

  // Call it once, when everything was added.
  std::shared_ptr<const engine::Snapshot> Build();

  // The same providers as they look from this file, when objects under test have their names in
  // common with others (held_objects.h) or belong to several environments (environments.h); null
  // when it does not matter. It borrows from the snapshot and from this.
  std::unique_ptr<View> ViewFrom(std::string_view file) const;

  // Everything that was wrong so far, in the order in which it was found.
  const input::Diagnostics& diagnostics() const { return diagnostics_; }
  // After Build(): whether a document among the policies is neither a policy nor read by one.
  bool IsUnused(const input::Document& document) const {
    return unused_.contains(document.root.bits());
  }
  // After Build(): whether such an object under test is kept, so that it may decide about others.
  bool Keeps(const input::Document& document) const;
  // The kinds known so far.
  const schema::TypeTable& types() const;
  const CrdDefinitions& crds() const { return crds_; }
  // Which exceptions count. It may be changed until Build().
  ExceptionSettings& exceptions() { return options_.exceptions; }
  // Takes an exception that is not loaded because of its namespace. It gets no warning, but still
  // stops the DeletingPolicies that it names. Call it before Build().
  void AddUnreadException(const doc::Value& exception) {
    unread_exceptions_.push_back(doc::DeepCopy(arena_, exception));
  }
  // The policies, bindings and exceptions; complete after Build().
  PolicySources& policies() { return sources_; }
  // What the compiled policies read; complete after Build().
  const PolicyReads& reads() const { return reads_; }
  // The look-ups of the snapshot, with which they live, for others that stand on them (live.h).
  const DocumentKyvernoContext& context() const;

 private:
  struct State;
  struct Entry {
    input::Document document;
    Given given;
    bool is_policy = false;  // read by a policy family
  };

  void Report(input::Severity severity, base::Error error);
  // With the place of the error's path in the document.
  void ReportAt(const input::Document& document, input::Severity severity, base::Error error);
  void ReportAll(const input::Document& document, const base::ErrorList& errors);

  // What a document means to everything else, whatever policies there are.
  void Define(const input::Document& document, Given given);
  bool IsWanted(const input::Document& document, Given given);
  void AddParam(const input::Document& document);
  void AddContextDocument(const input::Document& document);
  void AddGlobalEntry(const input::Document& document);
  void AddException(const input::Document& document, bool is_kept);
  void ReportCollected();
  base::Result<std::vector<doc::Value>> ReadObjects(const std::string& file);

  void CompilePolicies();
  void CompilePolicy(const input::Document& document);
  void CompileUntrustedExceptions();
  void ReportRepeated(const input::Document& document, const base::SourceSpan& span);
  void ReportNotes(const engine::PolicySet& set);
  void CheckRules(const engine::PolicySet& set);

  // Calls `take` for each Flux variant of an object under test. `is_repeated` is true if an earlier
  // variant has the same name. If such a variant matters without a lookup, this warns instead.
  using TakeVariant = std::function<void(const input::Document&, bool is_repeated)>;
  void ForEachVariant(const input::Document& document, const TakeVariant& take);
  void KeepResourcesThatPoliciesRead();

  // Keeps the object for look-ups. False: no policy reads it.
  bool Keep(const input::Document& document, Given given);
  static bool DefinesSomething(input::DocumentRole role);
  static bool IsGlobalContextEntry(std::string_view api_version, std::string_view kind);
  bool IsReadByPlugins(std::string_view kind) const;
  // These two say where Keep puts an object under test.
  bool IsKeptAsParam(const input::Document& document) const;
  bool IsKeptForLookups(const input::Document& document) const;
  bool IsOnlyLookedUp(const input::Document& document) const;
  void ReportUnused(const Entry& entry);
  doc::Value Stored(const doc::Value& object);

  Options options_;
  std::shared_ptr<State> state_;
  engine::PolicySetBuilder policies_;
  PolicySources sources_;
  input::Diagnostics diagnostics_;
  std::vector<Entry> entries_;                 // in the order of Add
  std::vector<doc::Value> unread_exceptions_;  // from AddUnreadException, in `arena_`
  std::vector<input::DocumentStream*> streams_;
  VariantSource variants_;
  bool has_repeated_namespaces_ = false;  // some Namespace has several Flux variants of one name
  base::Arena arena_;  // policies with filled-in members, objects without a document

  CrdDefinitions crds_;
  PolicyReads reads_;
  std::set<std::uint64_t> unused_;  // the addresses of their roots
  struct Loaded {
    doc::Value root;
    base::SourceSpan span;
  };
  std::map<std::string, Loaded> names_;  // policies by kind, namespace and name
  // Warnings of which a repository may have hundreds: the first one, without its end, and how many.
  struct Collected {
    std::optional<base::Error> first;
    std::size_t count = 0;

    void Add(std::string subject, base::SourceSpan span) {
      if (++count != 1) return;
      first = base::Error(base::ErrorCode::kDuplicate, std::move(subject));
      first->span = std::move(span);
    }
  };
  Collected useless_exceptions_;  // PolicyExceptions among the objects under test
  Collected repeated_;            // objects that differ from an earlier one of their name
  NamedObjects objects_;          // that look-ups may find
};

// The namespace in which a cluster keeps the object: `default` when a namespaced object names none,
// and empty for kinds that live in no namespace.
std::string NamespaceOf(const input::Document& document, const schema::TypeTable& types);
// The same with what policies say of kinds that nobody defines.
std::string NamespaceOf(const input::Document& document, const engine::Snapshot& snapshot);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_BUILDER_H_
