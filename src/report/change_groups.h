#ifndef PORTCULLIS_REPORT_CHANGE_GROUPS_H_
#define PORTCULLIS_REPORT_CHANGE_GROUPS_H_

// Groups many mutated, generated and deleted objects by policy, for the text format. Each group
// shows one example, and names the first few objects. A group of deletions names all its objects.
// Not thread-safe.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "report/output.h"

namespace portcullis::report {

class ChangeGroups {
 public:
  struct Item {
    std::string policy;
    std::string action;  // such as "mutated" or "would delete"
    std::string place;   // the file and the name of the object
    bool is_deletion = false;
  };

  // Adds an object to its group. `example` returns the lines that show the change, and is called
  // only for the first object of a group.
  void Add(const Item& item, const std::function<std::string()>& example);
  std::string Text(const Style& style) const;

 private:
  struct Group {
    std::string lines;
    std::size_t objects = 0;
    std::size_t unnamed = 0;
  };

  std::map<std::pair<std::string, std::string>, Group> groups_;  // keyed by policy and action
};

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_CHANGE_GROUPS_H_
