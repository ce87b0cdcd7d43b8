#include "pipeline/inputs/test_data.h"

#include <filesystem>
#include <vector>

#include "testfile/test_file.h"

namespace portcullis::pipeline {
namespace {

std::vector<std::string> DataOfKyvernoTest(const doc::Value& root) {
  testfile::Problems ignored;
  const testfile::TestFile test = testfile::DecodeTest(root, ignored);
  std::vector<std::string> out{test.variables, test.userinfo, test.context};
  for (const auto* list :
       {&test.resources, &test.target_resources, &test.param_resources, &test.cluster_resources})
    out.insert(out.end(), list->begin(), list->end());
  for (const testfile::Expectation& result : test.results) {
    out.insert(out.end(), {result.old_resources, result.patched_resources, result.clone_source});
    out.insert(out.end(), result.generated_resources.begin(), result.generated_resources.end());
  }
  return out;
}

// Adds the files that a part of a Chainsaw test names to `out`. An operation names its manifest in
// the key `file`.
void AddDataOfChainsawTest(const doc::Value& part, std::vector<std::string>& out) {
  if (part.is_list()) {
    for (const doc::Value& item : part.as_list()) AddDataOfChainsawTest(item, out);
  } else if (part.is_map()) {
    out.emplace_back(part.StringAt("file"));
    for (const doc::MapEntry& entry : part.as_map()) AddDataOfChainsawTest(entry.value, out);
  }
}

std::filesystem::path ComparablePath(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::absolute(path, error).lexically_normal();
}

}  // namespace

std::set<std::string> TestDataAmong(std::span<const input::InputFile> files,
                                    std::span<const input::Document> documents) {
  std::set<std::filesystem::path> named;
  for (const input::Document& test : documents) {
    if (test.kind != "Test") continue;
    std::vector<std::string> names;
    if (test.api_version.starts_with("cli.kyverno.io/")) names = DataOfKyvernoTest(test.root);
    if (test.api_version.starts_with("chainsaw.kyverno.io/"))
      AddDataOfChainsawTest(test.root, names);
    for (const std::string& name : names) {
      const std::string path =
          ComparablePath(std::filesystem::path(test.input).parent_path() / name).string();
      // Opening a pipe would block.
      if (std::error_code error; name.empty() || std::filesystem::is_other(path, error)) continue;
      input::Diagnostics ignored;
      for (const input::InputFile& file : input::ExpandPaths({&path, 1}, &ignored))
        named.insert(ComparablePath(file.path));
    }
  }
  std::set<std::string> out;
  if (named.empty()) return out;
  for (const input::InputFile& file : files) {
    if (named.contains(ComparablePath(file.path))) out.insert(file.path);
  }
  return out;
}

}  // namespace portcullis::pipeline
