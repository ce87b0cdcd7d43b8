#ifndef PORTCULLIS_YAML_TEXT_EDITS_H_
#define PORTCULLIS_YAML_TEXT_EDITS_H_

// Changes a YAML or JSON text so that it holds other data, and leaves everything as it is that the
// change does not touch: comments, order, quotes, indentation, line ends. What is new is written in
// the style of what stands around it.
//
//   auto editor = yaml::TextEditor::Read(text);
//   PC_TRY(editor->Change(written, wanted, &edits));
//   std::string changed = yaml::WithEdits(text, edits);
//
// Nobody should trust the result unseen: read it again and compare (pipeline/changes/file_changes.h
// does).

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/path.h"
#include "doc/value.h"
#include "yaml/layout.h"
#include "yaml/syntax_tree.h"

namespace portcullis::yaml {

// The bytes from `begin` to `end` give way to `text`.
struct TextEdit {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::string text;
  doc::Path path;  // of the member in the object that changes
};

// How an author writes, as the first places show it that tell.
struct TextStyle {
  std::string line_end = "\n";
  Layout layout;
  std::string unit = "  ";  // indentation of members in brackets
};

// `text` with the edits; those that begin at one place stand in their order. They do not overlap.
std::string WithEdits(std::string_view text, std::vector<TextEdit> edits);

class TextEditor {
 public:
  // `text` is UTF-8 without a byte order mark and must outlive the editor. Only its first document
  // counts.
  static base::Result<TextEditor> Read(std::string_view text);

  // Appends the edits that make `wanted` of `written`, a map that was read from this text with the
  // places of its members. Error, with the path of the member: it cannot be changed alone, because
  // an alias stands for it or it comes from one.
  base::Result<void> Change(const doc::Value& written, const doc::Value& wanted,
                            std::vector<TextEdit>* edits) const;

 private:
  TextEditor(std::string_view text, SyntaxTree tree);

  std::string_view text_;
  SyntaxTree tree_;
  TextStyle style_;
};

}  // namespace portcullis::yaml

#endif  // PORTCULLIS_YAML_TEXT_EDITS_H_
