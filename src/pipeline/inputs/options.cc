#include "pipeline/inputs/options.h"

#include <chrono>

#include "base/processors.h"
#include "go/unix_time.h"

namespace portcullis::pipeline {

std::size_t ThreadCount(const Options& options) {
  return options.threads != 0 ? options.threads : base::Processors();
}

std::int64_t RunTime(const Options& options) {
  if (const auto given = go::ParseUnixNanoseconds(options.now)) return *given;
  using std::chrono::duration_cast;
  using std::chrono::nanoseconds;
  return duration_cast<nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

std::vector<std::string> InputPathsOf(const Options& options) {
  std::vector<std::string> inputs = {options.old_file, options.values_file, options.userinfo,
                                     options.apply.baseline, options.config_file};
  for (const auto* list :
       {&options.policies, &options.resources, &options.exceptions, &options.params, &options.crds,
        &options.namespaces, &options.context_files, &options.targets, &options.payloads,
        &options.http_payloads, &options.envoy_payloads, &options.search.helm_values}) {
    inputs.insert(inputs.end(), list->begin(), list->end());
  }
  std::erase(inputs, "");
  return inputs;
}

}  // namespace portcullis::pipeline
