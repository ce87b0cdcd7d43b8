#ifndef PORTCULLIS_SERVER_PARSED_OBJECTS_H_
#define PORTCULLIS_SERVER_PARSED_OBJECTS_H_

// Turns the objects of a cluster into documents for each load. A policy or exception that has not
// changed is not parsed again: its document shows the value that the compiled policy has anyway.
// One thread.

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
  // Appends the documents in the order of `objects`. They borrow from `objects`, from `arena` and,
  // until Remember returns, from this.
  void Read(const ClusterObjects& objects, base::Arena& arena, std::vector<input::Document>& out,
            input::Diagnostics& problems);

  // Keeps those documents of the last Read that have loaded without any diagnostic. The others are
  // parsed again, because only a parsed document can tell where a field is.
  void Remember(const world::PolicySources& sources, const input::Diagnostics& diagnostics);

 private:
  struct Known {
    std::shared_ptr<const controllers::ClusterObject> object;
    std::shared_ptr<const engine::SetDocument> compiled = {};  // null: it must be parsed
    input::Document document = {};                             // borrows from both
  };

  absl::flat_hash_map<std::string_view, Known> known_;  // by the place of `object`
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PARSED_OBJECTS_H_
