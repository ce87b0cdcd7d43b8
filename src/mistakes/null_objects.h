#ifndef PORTCULLIS_MISTAKES_NULL_OBJECTS_H_
#define PORTCULLIS_MISTAKES_NULL_OBJECTS_H_

// `oldObject` is null on CREATE, and `object` on DELETE. Follows the expressions of one policy as
// far as the operation alone decides them, to find where they select a field of null. Any test of
// the operation or of that object that it cannot decide counts as a guard. Used by one thread.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cel/syntax/ast.h"

namespace portcullis::mistakes {

class NullObjectReads {
 public:
  // `absent` is null on `operation`. Both must outlive this.
  NullObjectReads(std::string_view operation, std::string_view absent)
      : operation_(operation), absent_(absent) {}

  // Variables are declared in their order, before the expressions that read them.
  void Declare(std::string_view name, std::string_view source);
  // Whether a match condition may keep such requests from the policy.
  bool MayExclude(std::string_view source) const;
  // The position, in code points, at which the expression may fail for the absent object.
  std::optional<std::uint32_t> Find(std::string_view source) const;

  struct Guarded {
    std::string source;
    bool is_whole = true;  // false if a part of the validation still checks this operation
  };
  // Returns the validation with a guard that skips this operation. In `a && b`, only the operands
  // that read the absent object get the guard, so the others still check such requests.
  Guarded Guard(const cel::Ast& ast) const;

 private:
  struct Known {
    enum class Is : std::uint8_t {
      kAnything,  // does not depend on the operation
      kGuard,     // depends on it in an unknown way
      kTrue,
      kFalse,
      kAbsent,
      kOperation,
      kFailure,
    };
    Is is = Is::kAnything;
    std::uint32_t position = 0;  // of kFailure
  };

  Known OfSource(std::string_view source) const;
  Known Of(const cel::Ast& ast, cel::ExprId id) const;
  Known OfSelection(const cel::Ast& ast, cel::ExprId id) const;
  Known OfCall(const cel::Ast& ast, const cel::Expr& node) const;
  std::optional<bool> Equal(const cel::Ast& ast, Known::Is a, cel::ExprId b) const;
  static Known Both(Known a, Known b);

  std::string_view operation_;
  std::string_view absent_;
  std::map<std::string, Known, std::less<>> variables_;  // by "variables.NAME"
};

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_NULL_OBJECTS_H_
