#ifndef PORTCULLIS_DIFFERENCES_FINDER_H_
#define PORTCULLIS_DIFFERENCES_FINDER_H_

// Evaluates the table of differences from Kyverno: which policies each row applies to, and which
// observed mismatches with Kyverno it explains. A Finder is immutable, and borrows its table.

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

// A row of the table of differences, and a rule that it applies to.
struct Match {
  const Row* row = nullptr;
  doc::Value rule;  // the rule's item from FactsOf()
  // Details from the row, such as the names of other policies. There may be none.
  std::vector<std::string> details;

  std::string subject() const { return std::string(rule.StringAt("subject")); }
};

struct Judgement {
  // The rows that apply to the policies of the mismatch, so that users are told of them.
  std::vector<Match> announced;
  // The matches in `announced` that explain this request and the direction of the mismatch.
  std::vector<Match> covering;
  // The errors of `request` expressions. A row with an error explains nothing.
  std::vector<std::string> errors;
};

class Finder {
 public:
  // Compiles the table's CEL expressions, and returns an error if one does not compile.
  static base::Result<Finder> Compile(const Table& table);

  // Returns the rows that apply to `documents`, which are policies and exceptions. The matches
  // borrow from the documents and from `arena`.
  base::Result<std::vector<Match>> Find(std::span<const doc::Value> documents, base::Arena& arena,
                                        const SingleVersionKinds& single = {}) const;
  // Finds the rows that explain one mismatch with Kyverno. table/README.md describes the form of
  // `mismatch`.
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
