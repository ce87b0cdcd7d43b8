#ifndef PORTCULLIS_PROJECT_GITOPS_INDEX_H_
#define PORTCULLIS_PROJECT_GITOPS_INDEX_H_

// Finds the objects and directories that Flux and Argo CD objects refer to: among the inputs first,
// then in the rest of their git repository. Nothing is read until it is needed. One thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "input/files.h"
#include "project/search.h"

namespace portcullis::project {

constexpr std::uint64_t kLargestIndexedFile = std::uint64_t{8} << 20;

// The value at a chain of keys, or null.
doc::Value FieldAt(const doc::Value& object, std::initializer_list<std::string_view> keys);

// Merges maps recursively, as Helm merges values; anything else in `over` replaces `under`.
doc::Value MergeValues(const doc::Value& under, const doc::Value& over, base::Arena& arena);

// The entries of a ConfigMap or Secret. Encrypted entries have no value.
std::map<std::string, std::optional<std::string>> DataOf(const doc::Value& object);

// The absolute path of an input, or of the source of a rendered one.
std::string SourcePath(std::string_view input);

class GitOpsIndex {
 public:
  struct Object {
    input::Document document;
    std::string path;  // see SourcePath
    bool is_input;
  };

  explicit GitOpsIndex(const SearchOptions& options) : filter_(options) {}

  // Invalidates the results of earlier calls, except for the values in them.
  void AddInputs(std::span<const input::InputFile> files);

  // Removes the inputs that were added last. Their directories still count for HasInputIn.
  void RemoveInputs(std::size_t count);

  const std::vector<Object>& OfKind(std::string_view kind);
  // The object that `from` refers to; of several, the one nearest to its file. Null if there
  // is none, or if equally near ones have different data.
  const Object* Find(std::string_view kind, std::string_view name, const input::Document& from);

  // Resolves a path relative to the root of the repository at `url`, if that is the repository of
  // `from` (an empty URL is assumed to be). Empty if there is no such directory.
  std::string LocalDirectory(const input::Document& from, std::string_view url,
                             std::string_view path);
  // The same for a Flux `sourceRef`.
  std::string FluxDirectory(const input::Document& from, const doc::Value& source,
                            std::string_view path);
  // Whether any input lies in this absolute directory.
  bool HasInputIn(const std::string& directory);

 private:
  void ResolveInputs();
  bool IsRemoteOf(const std::string& repository, std::string_view url);

  SearchFilter filter_;
  base::Arena arena_;
  std::vector<input::InputFile> inputs_;
  std::size_t resolved_ = 0;           // how many inputs ResolveInputs has seen
  std::set<std::string> directories_;  // of the inputs, absolute, with a trailing slash
  std::set<std::string> repositories_;
  std::map<std::string, std::string> remotes_;  // by repository
  std::map<std::string, std::vector<Object>, std::less<>> kinds_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_INDEX_H_
