#ifndef PORTCULLIS_TESTFILE_OBJECT_COMPARER_H_
#define PORTCULLIS_TESTFILE_OBJECT_COMPARER_H_

// Compares the objects that policies mutate and generate with the expected objects in the files
// that one test names (docs/reference/test-files.md, "Expected objects"). It borrows its input. Not
// thread-safe.

#include <cstdint>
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

  // These two functions fail the row if the object differs from the expected one, and add a note
  // for a difference that Kyverno overlooks. ComparePatched returns false if the file lacks the
  // object.
  bool ComparePatched(const Expectation& expectation, const doc::Value& object, Row& row,
                      base::ErrorList& notes);
  void CompareGenerated(const Expectation& expectation, const doc::Value& object, Row& row,
                        base::ErrorList& notes);
  // Fails the row unless `patchedResources` has exactly this payload.
  void ComparePayload(const Expectation& expectation, const doc::Value& payload, Row& row);

  // Adds a note, and under `strict` a failed row, for each object in the expectation's files that
  // no result has produced. Results may share a file, so call it after all comparisons.
  void ReportMissing(const Expectation& expectation, Rows& out);

 private:
  // Objects, keyed by their API version, kind, namespace and name.
  using Objects = std::multimap<std::string, doc::Value>;

  void NoteEmptyItems(const doc::Value& expected, const doc::Value& actual, const std::string& path,
                      base::ErrorList& notes) const;
  // Returns a message for each expected object in `file` that has no equal in `produced`, unless a
  // row has already failed for that object. If the file cannot be read, it returns that error
  // instead. Each file is judged only once, so later calls for it return nothing. `verb` is the
  // word for the message, "produces" or "generates".
  std::vector<std::string> MissingFrom(const Objects& produced, const std::string& file,
                                       const std::string& verb);

  const MatchInput& input_;
  Objects patched_;
  Objects generated_;
  std::set<std::uint64_t> found_;       // the bits() of expected objects that a row has produced
  std::set<std::string> failed_;        // objects whose difference a failed row already shows
  std::set<std::string> judged_files_;  // files that ReportMissing need not read
};

}  // namespace portcullis::testfile

#endif  // PORTCULLIS_TESTFILE_OBJECT_COMPARER_H_
