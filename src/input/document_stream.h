#ifndef PORTCULLIS_INPUT_DOCUMENT_STREAM_H_
#define PORTCULLIS_INPUT_DOCUMENT_STREAM_H_

// DocumentStream is the one way from texts to documents: of files, of standard input and of texts
// in memory, one document after the other. It opens YAML streams, JSON, JSON lines, arrays and
// `List` kinds, and reads strictly: what cannot be used becomes a diagnostic with its place.
//
//   DocumentStream stream(ExpandPaths(args.resources, &problems));
//   DocumentStream stream({TextInput("policy.yaml", text)}, {.keep_limit = kKeepAll});
//   for (Document document; stream.Next(&document);) Use(document);
//
// Inputs up to `keep_limit` are parsed once and kept: documents stay valid as long as the stream.
// Larger ones are read again on every pass with one arena that is reused: a document is valid until
// the next call of Next, unless somebody holds it, and memory does not grow with their number. An
// input that is one value, such as a `List` of a whole cluster, is in memory anyway: it is parsed
// once however large it is.
//
// TextWindow is the sliding view under it: it holds only what has been read and not yet consumed,
// so that a stream of any length takes the memory of its largest document. Byte order marks are
// removed and UTF-16 is decoded. One thread at a time.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "input/document.h"
#include "input/files.h"
#include "yaml/yaml.h"

namespace portcullis::input {

class TextWindow {
 public:
  TextWindow() = default;
  ~TextWindow() { Close(); }
  TextWindow(const TextWindow&) = delete;
  TextWindow& operator=(const TextWindow&) = delete;

  // Starts at the beginning of `file`.
  base::Result<void> Open(const InputFile& file);
  void Close();

  // The unconsumed text that is in memory. Consume leaves its bytes where they are; ReadMore and
  // Close do not, unless the text is lasting.
  std::string_view text() const { return text_; }
  // The text is one that the caller keeps in memory.
  bool is_lasting() const { return is_lasting_; }
  Encoding encoding() const { return encoding_; }
  // The whole lines of it; all of it at the end of the file.
  std::string_view lines() const;
  bool at_end() const { return eof_; }
  std::uint32_t line() const { return line_; }  // number of the first unconsumed line
  // Code points of that line that were consumed.
  std::uint32_t column() const { return column_; }

  // Reads more; doubles what is in memory, so that looking again from the start stays linear.
  base::Result<void> ReadMore();
  void Consume(std::size_t bytes);

 private:
  base::Result<void> Fill(std::size_t bytes);

  std::string path_;
  int fd_ = -1;
  bool owns_fd_ = false;
  bool eof_ = true;
  std::uint64_t offset_ = 0;
  std::uint64_t expected_size_ = 0;
  std::string buffer_;
  std::string_view text_;  // the rest of buffer_ or of a text in memory
  bool is_lasting_ = false;
  Encoding encoding_ = Encoding::kUtf8;
  std::uint32_t line_ = 1;
  std::uint32_t column_ = 0;
};

// What counts as a document.
enum class Shape : std::uint8_t {
  kObjects,  // objects of the API: they name apiVersion and kind; lists of them are opened
  kMaps,     // maps of any kind, such as payloads; the items of an array are documents of their own
  kValues,   // each value as it is written, such as the files of the test command
};

constexpr std::uint64_t kKeepAll = ~std::uint64_t{0};

struct StreamOptions {
  // Inputs of up to this many bytes in total are parsed once and kept.
  std::uint64_t keep_limit = std::uint64_t{32} << 20;
  Shape shape = Shape::kObjects;
  // Where documents live, if they are to outlive the stream: then all are kept.
  base::Arena* arena = nullptr;
};

class DocumentStream {
 public:
  // Tells by apiVersion and kind whether a document is wanted in this pass.
  using HeadFilter = std::function<bool(std::string_view api_version, std::string_view kind)>;

  explicit DocumentStream(std::vector<InputFile> files, const StreamOptions& options = {});
  DocumentStream(const DocumentStream&) = delete;
  DocumentStream& operator=(const DocumentStream&) = delete;

  // The next document that can be used; false at the end. What cannot be used becomes a
  // diagnostic. With a filter, unwanted documents are skipped, in large inputs without parsing
  // them (their problems show up in the pass that wants them).
  bool Next(Document* out, const HeadFilter& filter = {});

  // Keeps the last document valid until all copies of the answer are gone. Drop them on the thread
  // that calls Next: their memory is used again. Null if documents are kept anyway.
  std::shared_ptr<const void> Hold() const { return keep_ ? nullptr : memory_; }

  // Starts again at the first document.
  void Rewind();

  // Whether documents stay valid as long as the stream.
  bool is_kept() const { return keep_; }
  const std::vector<InputFile>& files() const { return files_; }
  // How many bytes of text were parsed so far, over all passes.
  std::uint64_t bytes_parsed() const { return bytes_parsed_; }
  // Each problem once, however many passes met it.
  const Diagnostics& diagnostics() const { return diagnostics_; }

 private:
  // More of a kind are counted, not shown: a million bad items are one mistake.
  static constexpr std::size_t kMaxRootProblems = 20;
  static constexpr std::size_t kMaxFileProblems = 1000;

  // A list or an array whose items are handed out one by one.
  struct OpenList {
    doc::Value items;
    std::uint32_t next = 0;
    doc::Path prefix;
    std::string item_api_version;  // for items that do not name their own type
    std::string item_kind;
    bool is_in_encrypted_text = false;
  };

  // What reading at the front of the window led to.
  enum class Step : std::uint8_t {
    kRoot,     // a value waits in base_
    kGoOn,     // none yet: text was skipped, more was read, or the file has ended
    kNotJson,  // what looked like JSON must be read as YAML
  };

  bool Produce(Document* out, const HeadFilter& filter);
  bool NextItem(Document* out);
  bool NextRoot(const HeadFilter& filter);
  bool OpenFile(const HeadFilter& filter);
  void FinishFile();
  void CloseFile();
  Step ReadJson();
  Step ReadYaml(const HeadFilter& filter, const base::Error* json_error);
  // Whether garbage behind a JSON value was skipped.
  bool SkipGarbage();
  // Reads more of the file; false after an error, which ends the file.
  bool More();
  // Memory for a new root, and its text in memory that lasts as long.
  void NextMemory();
  std::string_view StartRoot(std::string_view text);
  Step AcceptRoot(const doc::SourceText& source, const doc::Value& root);
  // What people call the text of a document.
  std::string_view NameOf(std::string_view text);
  bool Accept(Document* document);
  void OpenItems(const Document& document);
  void ReportNoMap(const Document& document);
  void ReportUntyped(const Document& document);
  void Report(Severity severity, base::Error error);
  // Whether one more problem of the current root is to be told on its own.
  bool TellsMore() { return ++root_problems_ <= kMaxRootProblems; }

  std::vector<InputFile> files_;
  Shape shape_;
  const InputFile* root_file_ = nullptr;  // of the current root
  bool root_is_json_ = false;
  bool keep_;
  std::uint64_t bytes_parsed_ = 0;
  Diagnostics diagnostics_;
  std::set<std::string> reported_;

  // The arena of the current root, and all there are: somebody may hold those of earlier roots.
  std::shared_ptr<base::Arena> memory_;
  std::vector<std::shared_ptr<base::Arena>> memories_;
  base::Arena* arena_;
  std::deque<Document> kept_;
  std::size_t replay_ = 0;

  std::size_t next_file_ = 0;
  const InputFile* file_ = nullptr;
  std::string_view file_name_;       // lives as long as the documents
  std::set<std::string> templates_;  // the names of rendered texts on standard input
  TextWindow window_;
  bool file_has_content_ = false;  // something beside blanks and comments
  bool file_has_object_ = false;   // an object, a skipped one, or a reported problem

  Document base_;                  // text and place of the current root
  bool has_root_ = false;          // base_.root waits to be handed out
  std::size_t roots_ = 0;          // in this pass, skipped ones included
  bool after_json_ = false;        // what was read last was a JSON value
  std::size_t root_problems_ = 0;  // items of the current root that are no objects
  std::size_t file_problems_ = 0;  // of the current file in this pass
  std::vector<OpenList> lists_;
};

}  // namespace portcullis::input

#endif  // PORTCULLIS_INPUT_DOCUMENT_STREAM_H_
