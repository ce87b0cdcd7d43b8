#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_LOOKUPS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_LOOKUPS_H_

// The Kubernetes objects that a generate rule has read during one evaluation, such as the source of
// a clone. The leader watches them, and runs the rule again when one changes.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "background/catalog.h"
#include "background/cluster/cluster_client.h"
#include "lookup/session.h"

namespace portcullis::background {

// Names an object that a rule has read. If the name is empty, the rule has listed a collection.
struct SourceRef : ObjectRef {
  // For a collection, the LabelSelector (as JSON) of the objects that matter to the rule. If it is
  // empty, all objects matter.
  std::string selector = {};
  // The resourceVersion of the API server's answer, or 0 if the read has failed.
  std::int64_t version = 0;
};

struct RuleLookups {
  // One object that the API server has returned.
  struct Read {
    ResourcePtr resource;
    doc::Value object;
    // It is true for the answer to a GET, and false for an item of a list.
    bool is_by_name = false;
  };

  // Collects the lookups from `memo`, the evaluation's cache of API responses. Reading the
  // trigger's own Namespace, `ns`, does not count. The returned objects live in `arena`.
  static RuleLookups Of(const lookup::Memo& memo, const TriggerRule& rule, std::string_view ns,
                        const ApiResources& served, base::Arena& arena);
  // Returns true if the rule has asked for this very object, and has not only found it in a list.
  bool HasReadByName(const doc::Value& object) const;
  // Returns the highest resourceVersion among `objects`, or 0.
  std::int64_t NewestVersion() const;

  // The rule has looked something up.
  bool has_any = false;
  // An object that the rule has asked for does not exist. This field, `sources` and `objects` are
  // filled in only for a rule that may clone.
  bool misses_object = false;
  // What the rule has asked for.
  std::vector<SourceRef> sources;
  // What the API server has returned.
  std::vector<Read> objects;
};

// Returns whether a lookup has returned an object that the policy named `policy` has generated. A
// precondition such as "no such Secret exists yet" turns false in that way.
bool ShowsOutputOf(const lookup::Memo& memo, std::string_view policy);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_LOOKUPS_H_
