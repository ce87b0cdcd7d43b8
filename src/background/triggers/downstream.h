#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_DOWNSTREAM_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_DOWNSTREAM_H_

// Generated objects. Kyverno's labels are their only link to policy, trigger and source.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "background/catalog.h"
#include "background/cluster/writer.h"
#include "background/triggers/object_decision.h"

namespace portcullis::background {

// Hashes that tell whether somebody has edited an object. Both are 0 if they are not known.
struct Fingerprint {
  std::uint64_t body = 0;      // of everything outside `metadata` and `status`
  std::uint64_t metadata = 0;  // of what users write there, without the generate.kyverno.io labels

  static Fingerprint Of(const doc::Value& object);
  bool is_known() const { return body != 0; }
};

// The time that a deletion waits, because its cause may end.
struct GracePeriod {
  std::string_view reason;  // a literal
  std::uint64_t since = 0;  // milliseconds of the loop's clock
  std::string end = {};     // as a timestamp, for people
  bool is_over = false;
};

// A generated object as it was last seen.
struct Downstream {
  ObjectRef ref;
  std::string uid;
  // The rule was seen to generate it. Labels alone do not tell it from somebody's copy.
  bool is_confirmed = false;
  // A leader has seen this UID while the trigger existed, so it may be deleted with the trigger.
  bool is_paired = false;
  bool is_spared = false;  // it was unpaired on purpose
  bool is_clone = false;
  bool is_source = false;               // of the rule's other objects, whatever its labels say
  bool is_read_by_other_rules = false;  // an object of this name may be their source
  // This leader has seen its source, and Kyverno would notice a change of that source too.
  bool saw_source = false;
  // Kyverno would not know it as an object of this rule until a request runs the rule again.
  // SyncMarks::doubtful has the doubts that a new leader could not find again.
  bool is_doubtful = false;
  std::int64_t created = 0;
  Fingerprint synced = {};  // when it last agreed with its rule
  // Set until the watch shows it: for how many minutes it has been expected.
  std::optional<unsigned> expected_for = {};
  std::optional<GracePeriod> grace = {};
  std::string heir = {};  // the UID of another trigger for which the rule generates it too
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

// Whether one of its owners is its controller.
bool HasController(const doc::Value& object);

// Whether managedFields show that somebody has written the object since the controllers did. An
// edit that only removes fields leaves no trace there.
bool IsWrittenByOthers(const doc::Value& object);
// The same for the fields outside `metadata` and `status`.
bool HasBodyOfOthers(const doc::Value& object);

// `live` with the label and annotation keys of `wanted`. Keys that both have keep their value,
// because it may be random.
doc::Value WithMetadataKeysOf(const doc::Value& live, const doc::Value& wanted, base::Arena& arena);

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
struct Synchronized {
  bool has_differed = false;
  doc::Value stored = {};
};
// Updates `live` in place if it differs from `wanted`. Blocks.
base::Result<Synchronized> Synchronize(const Writer& writer, const ObjectRef& ref,
                                       const doc::Value& live, const doc::Value& wanted,
                                       const SyncOptions& options, base::Arena& arena);

// Deletes a generated object and, in the background, its dependents. Blocks.
base::Result<void> DeleteDownstream(const Writer& writer, const ObjectRef& ref,
                                    const doc::Value& live, Reason reason);

// The error of a rule whose object has the name of somebody else's. It says how to hand that over.
base::Error NameIsTaken(const ObjectRef& ref, const TriggerRule& rule,
                        const std::string& trigger_uid);

// Whether the object has kOverwriteAnnotation, and the object without it.
bool IsReleased(const doc::Value& object);
doc::Value WithoutRelease(const doc::Value& object, base::Arena& arena);

// The name of the object with this UID; empty: there is none. Blocks.
base::Result<std::string> FindByUid(ClusterClient& client, const ApiResource& resource,
                                    std::string_view ns, std::string_view uid);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_DOWNSTREAM_H_
