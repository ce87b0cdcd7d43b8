#ifndef PORTCULLIS_PIPELINE_INPUTS_PRIVILEGED_NAMESPACES_H_
#define PORTCULLIS_PIPELINE_INPUTS_PRIVILEGED_NAMESPACES_H_

// Decides whether an object certainly belongs to a Namespace that enforces the Pod Security level
// `privileged`. A repository may hold several clusters with equally named Namespaces, and directory
// names do not always tell the clusters apart. Fill it on one thread; after that it is thread-safe.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::pipeline {

class PrivilegedNamespaces {
 public:
  // Records a Namespace that is among the resources.
  void Add(std::string_view file, const doc::Value& object);
  // Records that the user supplied this Namespace as it exists in the cluster.
  void Trust(std::string_view name) { trusted_.emplace(name); }

  // Returns true if all definitions of the Namespace that are nearest to `file` are privileged, and
  // are in `file` or in a directory that contains it. Also returns true for a trusted or unrecorded
  // Namespace.
  bool Covers(std::string_view name, std::string_view file) const;

 private:
  struct Definition {
    std::string file;
    bool is_privileged;
  };

  std::map<std::string, std::vector<Definition>, std::less<>> definitions_;
  std::set<std::string, std::less<>> trusted_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_PRIVILEGED_NAMESPACES_H_
