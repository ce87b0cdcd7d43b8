#ifndef PORTCULLIS_CLI_RUN_RESULT_OUTPUTS_H_
#define PORTCULLIS_CLI_RUN_RESULT_OUTPUTS_H_

// Where the results of `apply` go: one format to standard output and any number of others to files
// (`-o text -o sarif=out.sarif`), all from one run. A file takes its place when it is whole. One
// thread.

#include <memory>
#include <vector>

#include "base/error.h"
#include "cli/args/args.h"
#include "input/secrets.h"
#include "project/system/output_file.h"
#include "report/results.h"

namespace portcullis::cli {

class ResultOutputs {
 public:
  // `args` and `secrets` are borrowed. Opens the files.
  ResultOutputs(const Args& args, const input::SecretMask& secrets);

  // Gets everything, guarded for each format.
  report::Writer* writer() { return writer_.get(); }
  // What is wrong with the files; those that could be opened are written.
  const base::ErrorList& problems() const { return problems_; }
  // Puts the files in their places, when the writer has finished. Errors are added to problems().
  void Commit();

 private:
  std::vector<std::unique_ptr<project::OutputFile>> files_;
  std::unique_ptr<report::Writer> writer_;
  base::ErrorList problems_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_RUN_RESULT_OUTPUTS_H_
