#ifndef PORTCULLIS_PIPELINE_CHANGES_FILE_CHANGES_H_
#define PORTCULLIS_PIPELINE_CHANGES_FILE_CHANGES_H_

// What mutating policies change, in the files in which the objects are written: `--fix` and
// `--post-renderer`. Comments, order, quotes, indentation and line ends of everything else stay
// (yaml/text_edits.h).
//
//   changes.Add(document, result.object, result.answer.rows);   // for each changed object
//   changes.Write(files);                                       // or Diff, or Print
//
// No file is harmed: its new text is read again, and takes the place of the old one only if it
// holds exactly the changed objects, and all others as they were. One thread.

#include <cstddef>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"
#include "input/files.h"
#include "input/secrets.h"
#include "pipeline/changes/text_diff.h"
#include "policy/common/verdict.h"
#include "yaml/text_edits.h"

namespace portcullis::pipeline {

// The policy that gave the member its last value; empty if none did. `rows` hold the object as each
// policy left it.
std::string CauseOf(doc::PathView path, std::span<const policy::ResultRow> rows);

class FileChanges {
 public:
  // The document becomes `object`; `rows` tell which policy did it. An object that cannot be
  // changed in its place leaves its whole file as it is: the error says why.
  base::Result<void> Add(const input::Document& document, const doc::Value& object,
                         std::span<const policy::ResultRow> rows);

  // Replaces the files that change. A file that cannot be replaced stays as it is; one error each.
  base::ErrorList Write(std::span<const input::InputFile> files);
  // The same as a unified diff; each hunk names the policies behind it. What the Secrets of these
  // files hold is masked as `mask` does it, which learns that.
  std::string Diff(std::span<const input::InputFile> files, input::SecretMask& mask,
                   base::ErrorList* errors);
  // The new texts of all files in a row, changed or not, as one stream of documents.
  std::string Stream(std::span<const input::InputFile> files, base::ErrorList* errors);

  // After Write.
  std::size_t written_files() const { return written_files_; }
  std::size_t written_objects() const { return written_objects_; }

 private:
  // Where a text of a document begins in its file, and the object in that text.
  using Place = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t>;  // line, column, offset
  struct Edit {
    std::uint32_t line;  // where the text begins that the edit counts from
    std::uint32_t column;
    CausedEdit edit;
  };
  struct File {
    std::vector<Edit> edits;
    std::map<Place, doc::Value> objects;  // as they must be read from the new text
    bool is_given_up = false;
  };
  // The text of a document that was read last: items of a List share one.
  struct Reading {
    std::string file;
    doc::TextPosition at;
    const char* text = nullptr;
    std::size_t size = 0;
    std::unique_ptr<yaml::TextEditor> editor;
  };

  base::Result<const yaml::TextEditor*> EditorOf(const input::Document& document);
  static Place PlaceOf(const input::Document& document);
  // The edits with their places in the whole text, in order.
  static std::vector<CausedEdit> EditsOf(const File& file, std::string_view text);
  static base::Result<std::string> Changed(const input::InputFile& input, const File& file,
                                           std::string_view text, std::vector<CausedEdit> edits,
                                           input::SecretMask* mask = nullptr);
  const File* Find(const input::InputFile& input) const;

  std::map<std::string, File, std::less<>> files_;  // by their names
  Reading reading_;
  base::Arena arena_;
  std::size_t written_files_ = 0;
  std::size_t written_objects_ = 0;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CHANGES_FILE_CHANGES_H_
