#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_DOWNSTREAM_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_DOWNSTREAM_H_

// Generated objects. Kyverno's labels are their only link to policy, trigger and source.

#include <cstdint>
#include <string>
#include <string_view>

#include "background/catalog.h"
#include "background/cluster/writer.h"
#include "background/triggers/object_decision.h"

namespace portcullis::background {

// A generated object as it was last seen.
struct Downstream {
  ObjectRef ref;
  std::string uid;
  // The rule was seen to generate it. Labels alone do not tell it from somebody's copy.
  bool is_confirmed = false;
  bool is_paired = false;  // see Pairing
  bool is_spared = false;  // it was unpaired on purpose
  bool is_clone = false;
  bool is_source = false;     // of the rule's other downstreams, whatever its labels say
  bool is_untracked = false;  // see Situation::History
  bool is_forgotten = false;  // see GeneratedObjects::Forget
  std::int64_t created = 0;
};

inline constexpr std::string_view kUnclaimedMessage =
    "a generated object is kept, because its trigger is unknown";

// What the labels of a generated object say about its origin.
struct Owner {
  std::string rule;  // RuleId; empty: it is not a generated object
  std::string trigger_uid;

  // A namespaced policy owns nothing outside its namespace, whatever the labels say.
  static Owner Of(const doc::Value& object, const Catalog& catalog);
  auto operator<=>(const Owner&) const = default;
};

// The label generate.kyverno.io/NAME.
std::string_view GenerateLabel(const doc::Value& object, std::string_view name);

// Whether our controllers or Kyverno's have written this very object. A copy has its labels, and a
// restored one also its managedFields, but those are older than the object.
bool IsOriginal(const doc::Value& object);

// Adds the labels for a GeneratingPolicy. `source` is null for inline data.
doc::Value WithGenerateLabels(const doc::Value& object, const policy::PolicyInfo& policy,
                              const doc::Value& trigger, const doc::Value& source,
                              base::Arena& arena);

// `live`, with the generate.kyverno.io labels of `wanted` in place of its own.
doc::Value Relabelled(const doc::Value& live, const doc::Value& wanted, base::Arena& arena);

// What a rule has made, as the API server would store it: without status, server metadata and
// stringData.
doc::Value Storable(const ApiResource& resource, const doc::Value& generated, base::Arena& arena);

// `wanted`, with the parts of `live` that belong to Kubernetes and other controllers.
doc::Value Replacement(const doc::Value& live, const doc::Value& wanted, base::Arena& arena);

struct SyncOptions {
  bool applies = false;  // server-side apply
  // Nothing is known to have changed. A difference is then probably the work of the API server,
  // which normalizes values and calls mutating webhooks, so a dry run comes first.
  bool is_resync = false;
  bool only_compares = false;    // nothing is written
  std::string_view reason = {};  // as in WriteOptions
};
// Updates `live` in place if it differs from `wanted`. Returns whether it did, or would. Blocks.
base::Result<bool> Synchronize(const Writer& writer, const ObjectRef& ref, const doc::Value& live,
                               const doc::Value& wanted, const SyncOptions& options,
                               base::Arena& arena);

// Deletes a generated object and, in the background, its dependents. Blocks.
base::Result<void> DeleteDownstream(const Writer& writer, const ObjectRef& ref,
                                    const doc::Value& live, Reason reason);

// Whether the object has kOverwriteAnnotation, and the object without it.
bool IsReleased(const doc::Value& object);
doc::Value WithoutRelease(const doc::Value& object, base::Arena& arena);

// The name of the object with this UID; empty: there is none. Blocks.
base::Result<std::string> FindByUid(ClusterClient& client, const ApiResource& resource,
                                    std::string_view ns, std::string_view uid);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_DOWNSTREAM_H_
