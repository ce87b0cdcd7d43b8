// Derives values from the options of a run: the number of threads, the time that policies see, and
// the list of input paths.

#include "pipeline/inputs/options.h"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "base/processors.h"
#include "go/unix_time.h"
#include "schema/version_table.h"
#include "world/lookups.h"

namespace portcullis::pipeline {

std::size_t ThreadCount(const Options& options) {
  return options.threads != 0 ? options.threads : base::Processors();
}

void TargetClusterOf(const Options& options) {
  if (options.scan.enabled) return;
  schema::TargetVersion(options.kubernetes != 0 ? options.kubernetes : schema::kNewestKubernetes);
  world::SetDefaultNamespace(options.default_namespace);
}

std::int64_t RunTime(const Options& options) {
  if (const auto given = go::ParseUnixNanoseconds(options.now)) return *given;
  using std::chrono::duration_cast;
  using std::chrono::nanoseconds;
  return duration_cast<nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

std::vector<std::string> PathsIn(PathMember member) {
  if (const auto* list = std::get_if<std::vector<std::string>*>(&member)) return **list;
  return {*std::get<std::string*>(member)};
}

std::vector<std::string> InputPathsOf(const Options& options) {
  Options copy = options;  // an InputMember needs a mutable Options
  std::vector<std::string> inputs = {options.config_file};
  for (const InputMember member : options.inputs)
    std::ranges::move(PathsIn(member(copy)), std::back_inserter(inputs));
  std::erase(inputs, "");
  return inputs;
}

}  // namespace portcullis::pipeline
