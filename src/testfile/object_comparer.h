#ifndef PORTCULLIS_TESTFILE_OBJECT_COMPARER_H_
#define PORTCULLIS_TESTFILE_OBJECT_COMPARER_H_

// Compares the objects that policies mutate and generate with the files that the results of one
// test name (docs/reference/test-files.md, "Expected objects"). Borrows its input. One thread.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "testfile/match.h"

namespace portcullis::testfile {

class ObjectComparer {
 public:
  explicit ObjectComparer(const MatchInput& input);

  // Both fail the row if the object differs, and add a note for a difference that Kyverno
  // overlooks. ComparePatched returns false if the file lacks the object.
  bool ComparePatched(const Expectation& expectation, const doc::Value& object, Row& row,
                      base::ErrorList& notes);
  void CompareGenerated(const Expectation& expectation, const doc::Value& object, Row& row,
                        base::ErrorList& notes);

  // Adds a note, and under `strict` a failed row, for each object in the expectation's files that
  // no result has produced. Results may share a file, so call it after all comparisons.
  void ReportMissing(const Expectation& expectation, Rows& out);

 private:
  // Objects by their API version, kind, namespace and name.
  using Objects = std::multimap<std::string, doc::Value>;

  void NoteEmptyItems(const doc::Value& expected, const doc::Value& actual, const std::string& path,
                      base::ErrorList& notes) const;
  // The texts of the notes for one file. `verb` says what should have happened to its objects.
  std::vector<std::string> MissingFrom(const Objects& produced, const std::string& file,
                                       const std::string& verb);

  const MatchInput& input_;
  Objects patched_;
  Objects generated_;
  std::set<std::string> failed_;        // objects whose difference a failed row already shows
  std::set<std::string> judged_files_;  // that ReportMissing need not read
};

}  // namespace portcullis::testfile

#endif  // PORTCULLIS_TESTFILE_OBJECT_COMPARER_H_
