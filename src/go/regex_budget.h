#ifndef PORTCULLIS_GO_REGEX_BUDGET_H_
#define PORTCULLIS_GO_REGEX_BUDGET_H_

// Bounds the regular expressions of one document: `\pL{900}` alone takes a second to compile. It
// counts instructions, not time, so that all replicas accept the same documents. A budget applies
// to its thread for as long as it exists.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "go/regex.h"

namespace portcullis::go {

class RegexBudget {
 public:
  using Compiled = base::Result<std::shared_ptr<const Regex>>;

  explicit RegexBudget(int instructions);
  ~RegexBudget();
  RegexBudget(const RegexBudget&) = delete;
  RegexBudget& operator=(const RegexBudget&) = delete;

  // Regex::Compile, charged to the thread's budget if it has one. A repeated pattern is free.
  static Compiled Compile(std::string_view pattern);

  bool is_exceeded() const { return left_ < 0; }

 private:
  RegexBudget* const outer_;
  const std::int64_t least_memory_;  // for one expression, which also matches with that memory
  int left_;
  std::map<std::string, std::shared_ptr<const Regex>, std::less<>> known_;
};

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_REGEX_BUDGET_H_
