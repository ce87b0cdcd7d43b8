#ifndef PORTCULLIS_MISTAKES_NULL_OBJECTS_H_
#define PORTCULLIS_MISTAKES_NULL_OBJECTS_H_

// Finds where a policy's expressions read a field of `oldObject` on CREATE, or of `object` on
// DELETE. Those objects are null then. The class evaluates each expression as far as the operation
// alone decides it. If it cannot decide a test of the operation or of the null object, it assumes
// that the test is a guard, which keeps the read from running. It is not thread-safe.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cel/syntax/ast.h"

namespace portcullis::mistakes {

class NullObjectReads {
 public:
  // `absent` names the variable that is null on `operation`. Both strings must outlive this object.
  NullObjectReads(std::string_view operation, std::string_view absent)
      : operation_(operation), absent_(absent) {}

  // Declares a variable of the policy. Call it for the variables in their order, before checking
  // the expressions that read them.
  void Declare(std::string_view name, std::string_view source);
  // Returns true if this match condition may keep requests with this operation from the policy.
  bool MayExclude(std::string_view source) const;
  // Returns the position, in code points, at which the expression may fail because the object is
  // null. Returns nothing if there is no such read.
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
      kAnything,  // the value does not depend on the operation
      kGuard,     // the value depends on the operation in an unknown way
      kTrue,
      kFalse,
      kAbsent,
      kOperation,
      kFailure,
    };
    Is is = Is::kAnything;
    std::uint32_t position = 0;  // where the expression fails, if `is` is kFailure
  };

  Known OfSource(std::string_view source) const;
  Known Of(const cel::Ast& ast, cel::ExprId id) const;
  Known OfSelection(const cel::Ast& ast, cel::ExprId id) const;
  Known OfCall(const cel::Ast& ast, const cel::Expr& node) const;
  std::optional<bool> Equal(const cel::Ast& ast, Known::Is a, cel::ExprId b) const;
  static Known Both(Known a, Known b);

  std::string_view operation_;
  std::string_view absent_;
  std::map<std::string, Known, std::less<>> variables_;  // keyed by "variables.NAME"
};

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_NULL_OBJECTS_H_
