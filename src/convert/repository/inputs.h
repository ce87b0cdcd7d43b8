#ifndef PORTCULLIS_CONVERT_REPOSITORY_INPUTS_H_
#define PORTCULLIS_CONVERT_REPOSITORY_INPUTS_H_

// Holds the documents that `convert` reads from files or a cluster. The const functions are
// thread-safe.

#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "convert/repository/deployment.h"
#include "input/document_stream.h"

namespace portcullis::convert {

// Returns the absolute path with symbolic links resolved. The file does not have to exist.
std::filesystem::path ResolvedPath(const std::filesystem::path& path);

// Returns the files that a path in a Kyverno test refers to. The path may be a directory or a glob.
// Test files are left out.
std::vector<std::filesystem::path> FilesOf(const input::Document& test, const doc::Value& name);

// A CEL policy, a native policy, a binding or a CEL exception that exists already.
struct ExistingPolicy {
  input::Document document;
  // False if the document was only found by scanning a directory, where it may be an unused
  // alternative to a classic policy.
  bool is_in_use = false;
};

class Inputs {
 public:
  using Report = std::function<void(const input::Diagnostic&)>;

  // Reads all inputs, including the policies and exceptions that tests refer to. Problems are
  // passed to `report`.
  Inputs(std::span<const std::string> paths, std::span<const std::string> crds, Report report);
  // Adds an object that was read from a cluster. `name` has the form RESOURCE/[NAMESPACE/]NAME.
  void AddStored(const std::string& name, std::string yaml);

  const std::vector<input::Document>& policies() const { return policies_; }
  const std::vector<input::Document>& exceptions() const { return exceptions_; }
  const std::vector<input::Document>& crds() const { return crds_; }
  const std::vector<input::Document>& tests() const { return tests_; }
  // Returns the policies of policies.kyverno.io, which need no conversion to CEL.
  std::vector<input::Document> CelPolicies() const;
  // Returns the documents that may hold patches or the values of Flux variables.
  const std::vector<input::Document>& settings() const { return settings_; }
  const std::vector<ClassicPatch>& patches() const { return patches_; }
  // Returns the patches that need the classic form of this policy, or of one of its exceptions.
  std::vector<const ClassicPatch*> PatchesOf(const input::Document& policy) const;
  // Returns the whole text of the file that contains a policy, exception or test.
  std::string_view TextOf(const input::Document& document) const;
  // Returns true if the document is a Helm or ytt template.
  bool IsTemplate(const input::Document& document) const;
  // Returns the directory that holds all input files, or an empty path if there are none.
  const std::filesystem::path& root() const { return root_; }

  // Returns the existing policies that applying this YAML text would replace.
  std::vector<ExistingPolicy> ReplacedBy(std::string text);
  // Returns the existing CEL exceptions that refer to a policy of this kind and name.
  std::vector<input::Document> ExceptionsFor(std::string_view kind, std::string_view name) const;

  const std::vector<std::filesystem::path>& kustomizations() const { return kustomizations_; }
  // Returns the directories of the Helm charts that may install classic policies.
  const std::vector<std::filesystem::path>& charts() const { return charts_; }

  // Reads the documents of a file that a test refers to. They stay valid as long as this object.
  std::vector<input::Document> Read(const std::filesystem::path& file, input::Shape shape);
  bool WasRead(const std::filesystem::path& file) const {
    return read_.contains(ResolvedPath(file));
  }
  // These two functions return where the converted document or file goes, relative to the output
  // directory.
  std::filesystem::path PlaceOf(const input::Document& document) const;
  std::filesystem::path PlaceOf(const std::filesystem::path& file) const;

 private:
  std::vector<input::Document> Parse(const std::string& name, std::string text, input::Shape shape,
                                     bool reports);
  void AddPath(const std::string& path);
  void AddFile(const input::InputFile& input);
  void Take(const std::vector<input::Document>& documents, bool is_named);
  void FindPatches();
  void Fail(const base::Error& error) const { report_({input::Severity::kError, error}); }

  Report report_;
  base::Arena arena_;
  std::deque<std::string> texts_;
  std::deque<input::DocumentStream> streams_;
  std::set<std::filesystem::path> added_;
  std::set<std::filesystem::path> read_;
  std::vector<std::filesystem::path> kustomizations_, charts_;
  std::filesystem::path root_;
  std::vector<input::Document> policies_, exceptions_, crds_, tests_, settings_;
  std::vector<ClassicPatch> patches_;
  std::multimap<std::string, ExistingPolicy> existing_;  // keyed by world::KeyOfObject()
};

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_INPUTS_H_
