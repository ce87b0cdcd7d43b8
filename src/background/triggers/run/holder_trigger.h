#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_HOLDER_TRIGGER_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_HOLDER_TRIGGER_H_

// Reads the trigger that the labels of a generated object name. Those labels have the trigger's
// kind, namespace and UID, but seldom its name. Calls block on the API server.

#include <map>
#include <string>
#include <unordered_map>

#include "background/cluster/cluster_client.h"
#include "background/cluster/definitions.h"

namespace portcullis::background {

struct HolderTrigger {
  // Its resource is null if the trigger's kind is not served.
  ObjectRef ref = {};
  // It is null if the trigger is gone.
  doc::Value object = {};
  // True if the CRD of the trigger has been deleted since the object was generated.
  bool is_gone_with_crd = false;
};

// It reads each list and CRD once. So all objects must have got their labels before the first call.
class HolderTriggers {
 public:
  // `client` is borrowed.
  explicit HolderTriggers(ClusterClient& client) : client_(client) {}

  // `generated` is the labelled object. `name` is the name of its trigger, or empty if that is not
  // known. `versions` has the API versions in which to read triggers.
  base::Result<HolderTrigger> Read(const doc::Value& generated, std::string name,
                                   const std::vector<ResourcePtr>& versions, base::Arena& arena);

 private:
  base::Result<doc::Value> ReadObject(ObjectRef& ref, const std::string& uid, base::Arena& arena);
  // Fails unless the kind is missing because no CRD defines it.
  base::Result<void> CheckIsUndefined(const std::string& group, const std::string& kind);

  ClusterClient& client_;
  // The names of the objects by their UIDs, for each path of a collection that has been listed.
  std::map<std::string, std::unordered_map<std::string, std::string>> names_;
  // The key is an ApiResource::name.
  std::map<std::string, Definition> definitions_;
  // Each entry is a kind, a dot and a group.
  std::set<std::string> undefined_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_HOLDER_TRIGGER_H_
