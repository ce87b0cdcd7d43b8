#ifndef PORTCULLIS_GO_REGEX_BUDGET_H_
#define PORTCULLIS_GO_REGEX_BUDGET_H_

// Limits the total size of the regular expressions in one document, since `\pL{900}` alone takes a
// second to compile. It counts RE2 instructions, not time, so that all replicas accept the same
// documents. A budget applies to the creating thread for as long as it exists. The expressions also
// share 8 MiB for their caches.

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

  // Calls Regex::Compile, and charges the instructions to the thread's budget, if there is one. A
  // repeated pattern is charged only once.
  static Compiled Compile(std::string_view pattern);

  // Works like Compile, but does not charge the instructions. It is used for generated expressions,
  // such as that of a glob.
  static Compiled CompileUncounted(std::string_view pattern);

  bool is_exceeded() const { return left_ < 0; }

 private:
  Compiled CompileWithShareOfCache(std::string_view pattern, std::int64_t max_memory);

  RegexBudget* const outer_;
  // The lowest memory limit with which one expression is compiled.
  const std::int64_t least_memory_;
  std::int64_t cache_left_ = 8 << 20;
  int left_;
  std::map<std::string, std::shared_ptr<const Regex>, std::less<>> known_;
};

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_REGEX_BUDGET_H_
