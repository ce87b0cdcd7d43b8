#include "project/files/repository_files.h"

#include <cstddef>
#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "input/template_names.h"

namespace portcullis::project {

void InputPaths::Add(std::span<const std::string> arguments) {
  for (const std::string& argument : arguments) {
    if (argument == "-") continue;
    if (Exists(argument)) {
      paths_.insert(AbsolutePath(argument));
      continue;
    }
    input::Diagnostics reported;  // by whoever reads the files
    for (const input::InputFile& match : input::ExpandPaths({&argument, 1}, &reported))
      paths_.insert(AbsolutePath(match.path));
  }
}

bool InputPaths::Contains(std::string_view path) const {
  for (std::size_t end = path.size(); end != 0 && end != std::string_view::npos;
       end = path.rfind('/', end - 1)) {
    if (paths_.contains(path.substr(0, end))) return true;
  }
  return false;
}

bool InputPaths::Overlaps(const std::string& directory) const {
  return HasAtOrBelow(paths_, directory) || Contains(directory);
}

std::set<std::string> InputPaths::Repositories() const {
  std::set<std::string> repositories;
  for (const std::string& path : paths_) repositories.insert(RepositoryOf(path));
  repositories.erase("");
  return repositories;
}

void RepositoryFiles::AddInputs(std::span<const std::string> arguments) {
  inputs_.Add(arguments);
  const auto is_input = [this](const input::InputFile& file) {
    return inputs_.Contains(file.path);
  };
  for (auto& [repository, listing] : listings_) std::erase_if(listing, is_input);
}

const std::vector<input::InputFile>& RepositoryFiles::Outside(const std::string& repository) {
  const auto [known, is_new] = listings_.try_emplace(repository);
  std::vector<input::InputFile>& listing = known->second;
  if (!is_new || repository.empty() || inputs_.Contains(repository)) return listing;
  input::Diagnostics ignored;  // these files are not inputs of the run
  listing = input::ExpandPaths({&repository, 1}, &ignored, this);
  std::erase_if(listing, [](const input::InputFile& file) {
    return file.size > kLargestIndexedFile || input::HasTemplateName(file.path);
  });
  return listing;
}

bool RepositoryFiles::IsOmitted(const std::string& path) {
  const std::string repository = RepositoryOf(path);
  const std::string top = repository.empty() ? AbsolutePath(".") : repository;
  for (std::filesystem::path at = path; at != top && at.has_relative_path();
       at = at.parent_path()) {
    if (filter_.LeavesOut(at.string(), IsDirectory(at))) return true;
  }
  return false;
}

bool RepositoryFiles::LeavesOut(const std::string& path, bool is_folder) {
  return inputs_.paths().contains(path) || filter_.LeavesOut(path, is_folder);
}

}  // namespace portcullis::project
