#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_VALUES_FILE_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_VALUES_FILE_H_

// Adds what policies need to the text of a values file, with comments that say why. One thread.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "controllers/requirements/chart_grants.h"

namespace portcullis::controllers {

class ValuesFile {
 public:
  // The file to start from. Errors have a line, but no file name.
  base::Result<void> Read(std::string text);
  // `document` is a policy, an exception or a GlobalContextEntry.
  void Add(const doc::Value& document, const schema::TypeTable& types);

  struct Written {
    std::string text;
    std::vector<std::string> warnings;  // about all that it leaves to its reader
  };
  base::Result<Written> Write();

 private:
  base::Result<doc::Value> AddGrants(Written& out);
  base::Result<void> RefreshComments(std::string& text);

  base::Arena arena_;
  std::string text_;
  doc::Value values_;
  ChartGrants grants_;                                      // that the file lacks
  std::vector<std::pair<std::string, Requirement>> needs_;  // of all policies, with their names
  std::set<std::string> entries_;  // the GlobalContextEntries that were added
  std::map<std::string, std::set<std::string>> entry_readers_;  // by the name of an entry
  std::map<std::string, std::set<std::string>> unknown_;        // each with its policies
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_VALUES_FILE_H_
