#ifndef PORTCULLIS_CONVERT_REPOSITORY_INPUTS_H_
#define PORTCULLIS_CONVERT_REPOSITORY_INPUTS_H_

// What `convert` reads, from files or a cluster. The const functions are thread-safe.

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

// Absolute and without links, also of a file that does not exist.
std::filesystem::path ResolvedPath(const std::filesystem::path& path);

// The files that a path in a test stands for: it may be a directory or a glob. Tests are left out.
std::vector<std::filesystem::path> FilesOf(const input::Document& test, const doc::Value& name);

// A CEL policy, a native policy, a binding or a CEL exception that exists already.
struct ExistingPolicy {
  input::Document document;
  // False if it was only found below a directory, which may hold alternatives to classic policies.
  bool is_in_use = false;
};

class Inputs {
 public:
  using Report = std::function<void(const input::Diagnostic&)>;

  // Reads everything, and tells `report` what is wrong. A test brings its policies and exceptions.
  Inputs(std::span<const std::string> paths, std::span<const std::string> crds, Report report);
  // Adds an object of a cluster, which is called RESOURCE/[NAMESPACE/]NAME.
  void AddStored(const std::string& name, std::string yaml);

  const std::vector<input::Document>& policies() const { return policies_; }
  const std::vector<input::Document>& exceptions() const { return exceptions_; }
  const std::vector<input::Document>& crds() const { return crds_; }
  const std::vector<input::Document>& tests() const { return tests_; }
  // The policies of policies.kyverno.io, which need no conversion to CEL.
  std::vector<input::Document> CelPolicies() const;
  // The documents that may hold patches or the values of Flux variables.
  const std::vector<input::Document>& settings() const { return settings_; }
  const std::vector<ClassicPatch>& patches() const { return patches_; }
  // Those that need the classic form of this policy, or of one of its exceptions.
  std::vector<const ClassicPatch*> PatchesOf(const input::Document& policy) const;
  // The whole text in which a policy, exception or test stands.
  std::string_view TextOf(const input::Document& document) const;
  // Whether Helm or ytt changes the document before it is applied.
  bool IsTemplate(const input::Document& document) const;
  // The directory that holds all input files; empty if there are none.
  const std::filesystem::path& root() const { return root_; }

  // Those that the objects in this YAML text would replace.
  std::vector<ExistingPolicy> ReplacedBy(std::string text);
  // The CEL exceptions that already name such a policy.
  std::vector<input::Document> ExceptionsFor(std::string_view kind, std::string_view name) const;

  const std::vector<std::filesystem::path>& kustomizations() const { return kustomizations_; }
  // The directories of Helm charts.
  const std::vector<std::filesystem::path>& charts() const { return charts_; }

  // The documents of a file that a test names. They live as long as this.
  std::vector<input::Document> Read(const std::filesystem::path& file, input::Shape shape);
  bool WasRead(const std::filesystem::path& file) const {
    return read_.contains(ResolvedPath(file));
  }
  // The path below the output directory for what is made of this document, or of this file.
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
  std::multimap<std::string, ExistingPolicy> existing_;  // by world::KeyOfObject
};

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_REPOSITORY_INPUTS_H_
