#ifndef PORTCULLIS_PIPELINE_CHANGES_MUTATED_OUTPUT_H_
#define PORTCULLIS_PIPELINE_CHANGES_MUTATED_OUTPUT_H_

// `-o PATH`: mutated and generated objects are written to one file (a name that ends in .yaml or
// .yml) or to one file per object in a folder, as Kyverno's command line does. Also what changed,
// as lines for people.
//
// No file is ever harmed. Everything is written beside its place under a name of its own and takes
// its place in Commit, when all of it could be written. Without a mutated or generated object
// nothing is written at all, and a file that is there stays as it is. When the file is one of the
// inputs (`-r web.yaml -o web.yaml`), the objects that no policy changed are written back, too.

#include <cstddef>
#include <cstdio>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"
#include "project/graph/graph.h"
#include "report/results.h"

namespace portcullis::pipeline {

// What the names of files in a folder end with.
inline constexpr std::string_view kMutatedFile = "-mutated.yaml";
inline constexpr std::string_view kGeneratedFile = "-generated.yaml";

class MutatedOutput {
 public:
  // With an empty path every call succeeds and writes nothing. `is_file`, if it is set, overrides
  // what the name of the path suggests.
  explicit MutatedOutput(std::string path, std::optional<bool> is_file = std::nullopt);
  // Removes what was not committed.
  ~MutatedOutput();
  MutatedOutput(const MutatedOutput&) = delete;
  MutatedOutput& operator=(const MutatedOutput&) = delete;

  // Files and folders with policies: a file that holds one is never replaced.
  void Protect(const std::vector<std::string>& paths) {
    policies_.insert(policies_.end(), paths.begin(), paths.end());
  }
  // Files and folders with other inputs than the objects under test: none of them is ever replaced.
  void ProtectAll(const std::vector<std::string>& paths) {
    others_.insert(others_.end(), paths.begin(), paths.end());
  }

  // The files from which objects under test were rendered are never replaced either. `graph` must
  // outlive this object.
  void ProtectSources(project::Graph& graph) { graph_ = &graph; }

  // Tells before the work begins whether the path can be written to. Creates nothing.
  base::Result<void> Check();

  // A mutated or generated object. In a folder its file is `name` + `suffix`; that
  // of a second object of one kind, namespace and name, as the folders of several environments hold
  // them, is `name` + "-2" + `suffix`, and a note says so. After a failure the output is given up:
  // only the first one is told.
  // `document`, if there is one, is where the object was read; Pass has had it before. Written over
  // that very file, the text keeps what did not change.
  base::Result<void> Add(std::string_view name, std::string_view suffix, const doc::Value& object,
                         const input::Document* document = nullptr);
  // The document behind an object that was evaluated, in the order of the inputs; `changed` tells
  // whether Add gets the mutated form of it.
  base::Result<void> Pass(const input::Document& document, bool changed);

  // Puts the files in their places. Fails, and leaves every file as it was, when one of them is an
  // input with objects that would be lost, because they could not be evaluated.
  base::Result<void> Commit();
  // Where objects went that are not in the file of their name, and what was lost on the way.
  const std::vector<std::string>& notes() const { return notes_; }
  // After Commit: the message that nothing was written to the path. Empty if something was.
  const std::string& leftover() const { return leftover_; }

 private:
  // A file that is being written.
  struct Pending {
    std::string target;     // where it goes, links resolved
    std::string temporary;  // where it is; empty: a pipe or a device, which is written to directly
    std::size_t objects = 0;
  };

  // Whether the file of the document is the one that is written.
  bool IsReplaced(const input::Document& document) const;
  base::Result<void> Write(const std::string& path, std::string_view text);
  base::Result<void> OpenPending(Pending& pending, bool again);
  base::Result<void> CloseCurrent();
  base::Result<void> CheckInputs() const;
  std::vector<std::string> ProtectedPaths() const;
  base::Error GiveUp(base::Error error);
  void RemoveTemporaries();

  std::string path_;
  bool is_file_ = false;
  bool failed_ = false;
  bool worth_writing_ = false;              // something was mutated or generated
  std::map<std::string, Pending> pending_;  // by the path as the user would write it
  std::FILE* file_ = nullptr;               // of the file that was written to last
  const Pending* current_ = nullptr;
  std::map<std::string, std::size_t, std::less<>> passed_;  // documents by their input file
  std::map<std::string, std::size_t> written_;  // mutated objects by kind, namespace and name
  std::vector<std::string> notes_;
  std::string leftover_;
  std::string last_passed_;      // the location of the previous object
  bool loses_comments_ = false;  // and that was told
  std::vector<std::string> policies_;
  std::vector<std::string> others_;
  project::Graph* graph_ = nullptr;
};

// How `after` differs from `before`, in document order; values as JSON.
std::vector<report::Change> Changes(const doc::Value& before, const doc::Value& after);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_MUTATED_OUTPUT_H_
