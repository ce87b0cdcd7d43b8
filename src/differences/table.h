#ifndef PORTCULLIS_DIFFERENCES_TABLE_H_
#define PORTCULLIS_DIFFERENCES_TABLE_H_

// Holds the deliberate differences from Kyverno and Kubernetes, and the differences that `convert`
// introduces. The rows come from the files in table/, whose README.md describes them. A Table is
// immutable.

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
  std::string subject;  // the heading of a note that lists the affected policies
  std::string what;     // what Portcullis does, without Markdown
  std::string message;  // the text for users, without Markdown
  std::string link;     // the link to the row's entry in the manual
  std::string code;     // the code of the findings that the row causes
  std::vector<std::string> directions;
  bool needs_attention = false;
  // If true, one finding lists all affected policies. Otherwise each gets its own.
  bool lists_policies = false;
  // If policy files cannot show that this difference admits more requests, this says why. Otherwise
  // it is empty.
  std::string undetected;
  std::string policy;  // CEL that finds the affected rules. It is empty if they cannot be detected.
  // CEL that recognises a mismatch that this row explains. It is empty if the row explains none.
  std::string request;

  bool Has(std::string_view direction) const;
  // Returns true if a user need not look at this difference: Kyverno merely fails, or only a
  // message differs.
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
  // Returns the row with this ID, which must exist.
  const Row& At(std::string_view id) const;

 private:
  std::vector<Row> rows_;
};

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_TABLE_H_
