#ifndef PORTCULLIS_DIFFERENCES_TABLE_H_
#define PORTCULLIS_DIFFERENCES_TABLE_H_

// The deliberate differences from Kyverno and Kubernetes, and those that `convert` leaves. The rows
// are the files of table/, whose README.md describes them. A Table is immutable.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::differences {

inline constexpr std::string_view kDirections[] = {"admits-more", "denies-more", "other-object",
                                                   "other-message", "kyverno-fails"};

struct Row {
  std::string id;
  std::string file;
  std::string subject;  // of a note that lists policies
  std::string what;     // says what Portcullis does, without Markdown
  std::string message;  // without Markdown
  std::string link;     // to its entry in the manual
  std::string code;     // of its findings
  std::vector<std::string> directions;
  bool needs_attention = false;
  bool lists_policies = false;  // one finding names all of them, and not one for each
  std::string undetected;       // why policy files do not show that it admits more; or empty
  std::string policy;           // CEL; empty: no policy gives it away
  std::string request;          // CEL; empty: it excuses no mismatch

  bool Has(std::string_view direction) const;
  // Whether a user has nothing to look at: Kyverno merely fails, or only a message differs.
  bool is_harmless() const;
};

struct TableFile {
  std::string name;
  std::string text;
};
std::vector<TableFile> BuiltInFiles();

class Table {
 public:
  static const Table& BuiltIn();
  static base::Result<Table> Parse(std::span<const TableFile> files);

  const std::vector<Row>& rows() const { return rows_; }
  // The row must exist.
  const Row& At(std::string_view id) const;

 private:
  std::vector<Row> rows_;
};

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_TABLE_H_
