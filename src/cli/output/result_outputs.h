#ifndef PORTCULLIS_CLI_OUTPUT_RESULT_OUTPUTS_H_
#define PORTCULLIS_CLI_OUTPUT_RESULT_OUTPUTS_H_

// Where the results of `apply` go: one format to standard output and any number of others to files
// (`-o text -o sarif=out.sarif`), all from one run. A file takes its place when it is whole. One
// thread.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/output_file.h"
#include "cli/args/args.h"
#include "input/secrets.h"
#include "report/results.h"

namespace portcullis::cli {

// Opens the file of `-o FORMAT=FILE`, unless it is an input or holds a user's YAML or JSON.
base::Result<std::unique_ptr<base::OutputFile>> OpenReportFile(const std::string& path,
                                                               const Args& args);

class ResultOutputs {
 public:
  // `args` and `secrets` are borrowed. Opens the files.
  ResultOutputs(const Args& args, const input::SecretMask& secrets);

  // Gets everything, guarded for each format.
  report::Writer* writer() { return (combined_ != nullptr ? combined_ : writers_.front()).get(); }
  // What is wrong with the files; those that could be opened are written.
  const base::ErrorList& problems() const { return problems_; }
  // Ends each file and puts it in its place, then ends standard output. `summary` is asked anew for
  // each, so that the later ones show the failures that `fail` has learnt of.
  void Finish(const std::function<const report::Summary&()>& summary,
              const std::function<void(const base::Error&)>& fail,
              const std::function<void()>& before_standard_output);

 private:
  std::vector<std::unique_ptr<base::OutputFile>> files_;
  std::vector<std::unique_ptr<report::Writer>> writers_;  // standard output, then the files
  std::unique_ptr<report::Writer> combined_;
  base::ErrorList problems_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_OUTPUT_RESULT_OUTPUTS_H_
