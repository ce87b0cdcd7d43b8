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

// The files of src/migrate/scripts. Their variables are still empty.
std::vector<PlanFile> ScriptTemplates();

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_PLAN_FILE_H_
