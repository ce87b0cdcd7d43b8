#ifndef PORTCULLIS_MIGRATE_PLAN_FILE_H_
#define PORTCULLIS_MIGRATE_PLAN_FILE_H_

// One file of a plan's directory.

#include <string>
#include <vector>

namespace portcullis::migrate {

struct PlanFile {
  std::string name;
  std::string text;
};

// Returns the files of src/migrate/scripts, with their shell variables still empty.
std::vector<PlanFile> ScriptTemplates();

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PLAN_FILE_H_
