#include "project/files/bundles.h"

#include <chrono>
#include <cstddef>
#include <expected>
#include <filesystem>
#include <mutex>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/output_file.h"
#include "input/oci_inputs.h"
#include "input/source_names.h"
#include "registry/service.h"

namespace portcullis::project {

base::Result<std::string> Bundles::Fetch(const std::string& url) {
  const std::lock_guard lock(mutex_);
  const auto [known, is_new] = results_.try_emplace(url);
  auto& result = known->second;
  if (is_new) {
    base::Result<std::string> directory = Download(url);
    if (directory.ok()) {
      result = *directory;
    } else {
      result = std::unexpected(directory.TakeError());
      result.error().message.insert(0, "cannot read " + url + ": ");
    }
  }
  if (!result) return result.error();
  return *result;
}

base::Result<std::string> Bundles::Download(const std::string& url) {
  constexpr std::size_t kMemory = std::size_t{256} << 20;
  constexpr std::chrono::minutes kTimeout(1);
  PC_ASSIGN(const registry::ImageName image,
            registry::ParseImageName(url.substr(input::kOciScheme.size())));
  PC_ASSIGN(const auto service, registry::Service::Create(options_, kMemory));
  PC_ASSIGN(const std::vector<registry::BundleFile> files,
            service->Bundle(image, net::Deadline::clock::now() + kTimeout));
  PC_ASSIGN(const std::string parent, directory_.Path());
  const std::string root = parent + "/" + std::to_string(results_.size()) + "-bundle";
  for (const registry::BundleFile& file : files) {
    const std::string path = root + "/" + file.path;
    std::error_code error;
    std::filesystem::create_directories(base::FolderOf(path), error);
    if (error) return base::OutputError(path, "cannot create the directory", error.value());
    // A file system that ignores case has one file for two names.
    if (std::filesystem::exists(path, error))
      return base::Error(base::ErrorCode::kDuplicate, "two of its entries are " + file.path);
    PC_TRY(base::WriteWhole(path, file.text));
  }
  input::NameClone(root, url);
  return root;
}

}  // namespace portcullis::project
