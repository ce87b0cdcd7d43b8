#include "cli/main.h"
#include "functions/crypto.h"

int main(int argc, char** argv) {
  portcullis::functions::IgnoreOpenSslConfig();
  return portcullis::cli::Main(argc, argv);
}
