// Any bytes as a kubeconfig. Properties: nothing crashes, nothing that the file names is run, and
// it is an API server with an address or an error that says something.

#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "kube/config.h"

namespace {

void Require(bool condition) {
  if (!condition) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string path = std::filesystem::temp_directory_path() / "portcullis-kubeconfig-XXXXXX";
  const int file = ::mkstemp(path.data());
  Require(file >= 0 && ::write(file, data, size) == static_cast<ssize_t>(size));
  for (const char* context : {"", "other"}) {
    const auto server = portcullis::kube::ReadKubeconfig(path, context);
    Require(server.ok() ? !server->host.empty() && server->port != 0
                        : !server.error().message.empty());
  }
  ::close(file);
  ::unlink(path.c_str());
  return 0;
}
