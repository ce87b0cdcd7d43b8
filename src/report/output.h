#ifndef PORTCULLIS_REPORT_OUTPUT_H_
#define PORTCULLIS_REPORT_OUTPUT_H_

// Text that is written later: in memory while small, in an unnamed temporary file beyond that.
// What does not fit on the disk stays in memory.
//
// Colours and column widths for terminals.

#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "policy/common/verdict.h"

namespace portcullis::report {

class Spool {
 public:
  Spool() = default;
  ~Spool();
  Spool(const Spool&) = delete;
  Spool& operator=(const Spool&) = delete;

  void Append(std::string_view text);
  bool empty() const { return memory_.empty() && file_ == nullptr; }
  // Copies everything to `out` and empties the spool.
  void Drain(std::FILE* out);
  // The same, to the end of another spool.
  void DrainInto(Spool& out);
  // Forgets everything.
  void Clear();
  // Whether any spool of this process could not read its file back.
  static bool HasLostText();

 private:
  template <typename F>
  void Empty(F&& take);

  static constexpr std::size_t kMemoryLimit = std::size_t{4} << 20U;
  std::string memory_;
  std::FILE* file_ = nullptr;
  bool is_disk_full_ = false;
};

// Marks text to be coloured, or not. PrintText turns the marks into colours after it has escaped
// the text around them, so no input can set a colour.
class Style {
 public:
  explicit Style(bool color) : color_(color) {}
  std::string Bold(std::string_view text) const { return Wrap("1", text); }
  std::string Dim(std::string_view text) const { return Wrap("2", text); }
  std::string Red(std::string_view text) const { return Wrap("31", text); }
  std::string Green(std::string_view text) const { return Wrap("32", text); }
  std::string Yellow(std::string_view text) const { return Wrap("33", text); }
  std::string Blue(std::string_view text) const { return Wrap("34", text); }
  std::string Cyan(std::string_view text) const { return Wrap("36", text); }
  // The outcome's name in its colour, padded to five columns.
  std::string Outcome(policy::Outcome outcome) const;

 private:
  std::string Wrap(std::string_view code, std::string_view text) const;
  bool color_;
};

// Columns that a text takes on a terminal: two for characters of East Asia and pictures, none for
// marks that join the character before.
std::size_t DisplayWidth(std::string_view text);
// The start of a text that takes at most `columns`, with "..." at its end when something is
// missing.
std::string Shortened(std::string_view text, std::size_t columns);

// A plain table: a header row, then rows, columns aligned, two blanks between.
class Table {
 public:
  explicit Table(std::vector<std::string> header) { rows_.push_back(std::move(header)); }
  void Add(std::vector<std::string> row) { rows_.push_back(std::move(row)); }
  std::size_t size() const { return rows_.size() - 1; }
  std::string Render(const Style& style) const;

 private:
  std::vector<std::vector<std::string>> rows_;
};

// Texts of manifests and policies as they may stand on a terminal and in the log of a pipeline:
// nothing in them acts there. Control characters, marks that turn the direction of writing, and the
// commands of CI systems (`::error::`, `##vso[...]`) become visible escapes, bytes that are no
// UTF-8 become U+FFFD. Line breaks and tabs stay.
std::string PrintableText(std::string_view text);
// The same for what must stay within its line, such as a name: line breaks are shown as `\n`.
std::string PrintableLine(std::string_view text);

// Every command prints its text for people through these two, after it has masked Secrets. They
// escape the finished lines, so a field that nobody thought of cannot act either. PrintLine shows a
// line break in `line` as `\n`, and ends the line. Documents for programs do not pass here.
void PrintText(std::string_view text, std::FILE* stream);
void PrintLine(std::string_view line, std::FILE* stream);
// The bytes that PrintText would write, for text that waits in a Spool.
std::string TerminalText(std::string_view text);

// A value as JSON for standard output: the same document as json::ToString gives, with every
// character escaped that would act on a terminal.
std::string JsonText(const doc::Value& value, int indent = 0);

// Splits at line breaks and wraps lines that are longer than `width` at blanks, unless it is 0;
// each line is indented.
std::string Indent(std::string_view text, std::size_t columns, std::size_t width);

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_OUTPUT_H_
