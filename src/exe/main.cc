#include "cli/main.h"
#include "exe/thread_stacks.h"
#include "functions/crypto.h"

int main(int argc, char** argv) {
  portcullis::functions::IgnoreOpenSslConfig();
  return portcullis::exe::RunWithLargeStacks([&] { return portcullis::cli::Main(argc, argv); });
}
