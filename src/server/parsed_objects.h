#ifndef PORTCULLIS_SERVER_PARSED_OBJECTS_H_
#define PORTCULLIS_SERVER_PARSED_OBJECTS_H_

// Turns the objects of a cluster into documents for each policy load. An unchanged policy or
// exception is not parsed again, because its document can reuse the value that the compiled policy
// already holds. The class is not thread-safe.

#include <memory>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "base/arena.h"
#include "input/document.h"
#include "server/cluster_source.h"
#include "world/policy_sources.h"

namespace portcullis::server {

class ParsedObjects {
 public:
  // Appends the documents to `out` in the order of `objects`. The documents point into `objects`
  // and `arena`, and also into this object until Remember() returns.
  void Read(const ClusterObjects& objects, base::Arena& arena, std::vector<input::Document>& out,
            input::Diagnostics& problems);

  // Keeps the documents of the last Read() that loaded without any diagnostic. The others will be
  // parsed again, because a diagnostic needs source positions, which only a freshly parsed document
  // has.
  void Remember(const world::PolicySources& sources, const input::Diagnostics& diagnostics);

 private:
  struct Known {
    std::shared_ptr<const controllers::ClusterObject> object;
    std::shared_ptr<const engine::SetDocument> compiled = {};  // null if the object must be parsed
    input::Document document = {};  // points into `object` and `compiled`
  };

  absl::flat_hash_map<std::string_view, Known> known_;  // by ClusterObject::place
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PARSED_OBJECTS_H_
