#ifndef PORTCULLIS_DIFFERENCES_FINDER_H_
#define PORTCULLIS_DIFFERENCES_FINDER_H_

// Evaluates the rows of a table: which policies they are about, and which mismatches with Kyverno
// they explain. A Finder is immutable, and borrows its table.

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/arena.h"
#include "cel/eval/program.h"
#include "differences/facts.h"
#include "differences/table.h"
#include "doc/value.h"

namespace portcullis::differences {

// A row, and a rule that it is about.
struct Match {
  const Row* row = nullptr;
  doc::Value rule;                   // its facts
  std::vector<std::string> details;  // such as other policies; may be empty

  std::string subject() const { return std::string(rule.StringAt("subject")); }
};

struct Judgement {
  std::vector<Match> announced;
  std::vector<Match> covering;      // those of them that cover the request and the direction
  std::vector<std::string> errors;  // of `request` expressions, which then cover nothing
};

class Finder {
 public:
  // Error: an expression of the table does not compile.
  static base::Result<Finder> Compile(const Table& table);

  // `documents` are policies and exceptions. The matches borrow from them and from `arena`.
  base::Result<std::vector<Match>> Find(std::span<const doc::Value> documents, base::Arena& arena,
                                        const SingleVersionKinds& single = {}) const;
  // `mismatch` has the form of table/README.md.
  base::Result<Judgement> Judge(const doc::Value& mismatch, base::Arena& arena) const;

 private:
  struct Compiled {
    const Row* row = nullptr;
    std::shared_ptr<const cel::Program> policy;
    std::shared_ptr<const cel::Program> request;  // may be null
  };

  base::Result<std::vector<Match>> FindIn(const doc::Value& rules) const;

  std::vector<Compiled> rows_;
};

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_FINDER_H_
