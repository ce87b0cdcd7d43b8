#ifndef PORTCULLIS_PIPELINE_INPUTS_TEST_SOURCE_H_
#define PORTCULLIS_PIPELINE_INPUTS_TEST_SOURCE_H_

// A file of the test command as its documents: test, values, user information, context. They may
// lack apiVersion and kind (old forms), so they are not read as API objects are. Owns the text and
// the values. One thread.

#include <deque>
#include <string>
#include <utility>

#include "base/error.h"
#include "doc/value.h"
#include "input/document_stream.h"
#include "pipeline/inputs/diagnostics.h"
#include "testfile/test_file.h"

namespace portcullis::pipeline {

class TestSource {
 public:
  class Document {
   public:
    explicit Document(input::Document source) : root(source.root), source_(std::move(source)) {}

    doc::Value root;
    // The place of a field path such as "results[2].policy".
    base::SourceSpan Locate(const std::string& path) const { return source_.LocateField(path); }
    // Hands problems on with their places.
    void Report(const testfile::Problems& problems, DiagnosticSink& sink) const;

   private:
    input::Document source_;
  };

  // Reads the file strictly. What is wrong goes to `sink`; the documents that can be read remain.
  TestSource(std::string path, DiagnosticSink& sink);
  TestSource(const TestSource&) = delete;
  TestSource& operator=(const TestSource&) = delete;

  const std::string& path() const { return path_; }
  const std::deque<Document>& documents() const { return documents_; }
  bool readable() const { return readable_; }  // nothing was wrong

 private:
  std::string path_;
  base::Arena arena_;
  input::DocumentStream stream_;
  std::deque<Document> documents_;
  bool readable_ = true;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_TEST_SOURCE_H_
