#ifndef PORTCULLIS_PIPELINE_INPUTS_PRIVILEGED_NAMESPACES_H_
#define PORTCULLIS_PIPELINE_INPUTS_PRIVILEGED_NAMESPACES_H_

// Whether a Namespace that enforces the Pod Security level `privileged` is certainly that of an
// object. A repository may hold several clusters, and names of directories do not always tell them
// apart. Fill it on one thread; after that it is thread-safe.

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
  // A Namespace among the resources.
  void Add(std::string_view file, const doc::Value& object);
  // The user has given this Namespace as the cluster holds it.
  void Trust(std::string_view name) { trusted_.emplace(name); }

  // Whether all the nearest definitions of the name are privileged, and stand in `file` or in a
  // directory that contains it.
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
