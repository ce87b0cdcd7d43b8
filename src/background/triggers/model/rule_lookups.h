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

// An object that a rule has read. Without a name, it is a whole collection.
struct SourceRef : ObjectRef {
  // For a collection: a LabelSelector as JSON. Other objects do not matter. Empty: all do.
  std::string selector = {};
  std::int64_t version = 0;  // the resourceVersion of the answer; 0: it had none
};

struct RuleLookups {
  struct Read {
    ResourcePtr resource;
    doc::Value object;
    bool is_by_name = false;
  };

  // `ns` is the namespace of the trigger, whose Namespace does not count as a lookup. The objects
  // live in `arena`.
  static RuleLookups Of(const lookup::Memo& memo, const TriggerRule& rule, std::string_view ns,
                        const ApiResources& served, base::Arena& arena);
  // Whether the rule has asked for this very object, and has not only found it in a list.
  bool HasReadByName(const doc::Value& object) const;
  // The highest resourceVersion among `objects`, or 0.
  std::int64_t NewestVersion() const;

  // The rule has looked something up.
  bool has_any = false;
  // An object that it has asked for does not exist. This, `sources` and `objects` are set only for
  // a rule that may clone.
  bool misses_object = false;
  std::vector<SourceRef> sources;
  std::vector<Read> objects;
};

// Whether a lookup has shown an object that the policy with this name has generated.
bool ShowsOutputOf(const lookup::Memo& memo, std::string_view policy);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_RULE_LOOKUPS_H_
