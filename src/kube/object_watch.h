#ifndef PORTCULLIS_KUBE_OBJECT_WATCH_H_
#define PORTCULLIS_KUBE_OBJECT_WATCH_H_

// An Informer for one object. Thread of the loop only.

#include <functional>
#include <string>
#include <utility>

#include "json/json.h"
#include "kube/informer.h"

namespace portcullis::kube {

class ObjectWatch {
 public:
  // `folder` is the collection: "/api/v1/namespaces/shop/secrets". See Reflector for the rest.
  ObjectWatch(ApiClient& client, telemetry::Complaints& complaints, std::string folder,
              std::string name, std::function<void()> changed)
      : informer_(
            client, complaints, {std::move(folder), std::move(name)},
            [](const doc::Value& object, const std::string*) { return json::ToString(object); },
            [this, changed = std::move(changed)] {
              if (is_known()) changed();
            }) {}

  // Whether there is anything to say yet.
  bool is_known() const { return informer_.is_synced(); }
  bool has_failed() const { return !informer_.problem().empty(); }
  // The object as JSON; empty: it does not exist.
  std::string text() const {
    for (const auto& [key, entry] : informer_.entries()) {
      if (key.second == informer_.target().name) return entry.stored;
    }
    return {};
  }
  const std::string& folder() const { return informer_.target().path; }
  std::string path() const { return informer_.target().Describe(); }

  // Takes the response to a write, ahead of its event. Null: the object was deleted.
  // A response can arrive after later events, and must not undo them.
  void Put(const doc::Value& object) {
    base::Arena arena;
    if (object.is_map()) {
      if (!informer_.HasPassed(MetadataField(object, "resourceVersion")))
        informer_.Apply(object, false);
    } else if (const base::Result<doc::Value> known = json::Parse(text(), arena); known.ok()) {
      informer_.Apply(*known, true);
      Refresh();  // a deletion has no version, so `known` may be a newer object of that name
    }
  }
  // Reads the object again, for it is not as it seemed to be.
  void Refresh() { informer_.Relist(); }

 private:
  Informer<std::string> informer_;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_OBJECT_WATCH_H_
