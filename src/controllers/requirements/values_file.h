#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_VALUES_FILE_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_VALUES_FILE_H_

// Adds what policies need to the text of a Helm values file, with comments that say why. The class
// is not thread-safe.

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
  // Reads the text of the file to start from. An error has a line, but no file name.
  base::Result<void> Read(std::string text);
  // `document` is a policy, an exception or a GlobalContextEntry.
  void Add(const doc::Value& document, const schema::TypeTable& types);

  struct Written {
    std::string text;
    // The warnings about everything that the user must still review or add.
    std::vector<std::string> warnings;
  };
  base::Result<Written> Write();

 private:
  base::Result<doc::Value> AddGrants(Written& out);
  base::Result<void> RefreshComments(std::string& text);

  base::Arena arena_;
  std::string text_;
  doc::Value values_;
  ChartGrants grants_;  // The grants that the file lacks.
  // The requirements of all policies, each with the name of its policy.
  std::vector<std::pair<std::string, Requirement>> needs_;
  std::set<std::string> entries_;  // the GlobalContextEntries that were added
  // The policies that read each GlobalContextEntry, by the entry's name.
  std::map<std::string, std::set<std::string>> entry_readers_;
  // The policies that have each clause of PolicyRequirements::unknown.
  std::map<std::string, std::set<std::string>> unknown_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_VALUES_FILE_H_
