#include "cli/main.h"
#include "cli/source_commit.h"
#include "exe/crash_report.h"
#include "exe/thread_stacks.h"
#include "functions/crypto.h"

int main(int argc, char** argv) {
  portcullis::exe::ReportCrashes(PORTCULLIS_VERSION, portcullis::cli::SourceCommit());
  portcullis::functions::IgnoreOpenSslConfig();
  return portcullis::exe::RunWithLargeStacks([&] { return portcullis::cli::Main(argc, argv); });
}
