#ifndef PORTCULLIS_JMESPATH_EVALUATOR_H_
#define PORTCULLIS_JMESPATH_EVALUATOR_H_

// Evaluates a program (docs/spec/jmespath.md 5). Everything that may fail returns false, and the
// evaluator knows why. One object serves one evaluation. Internal to this folder.

#include <cstdint>
#include <span>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "jmespath/jmespath.h"
#include "jmespath/program.h"

namespace portcullis::jmespath {

class Evaluator {
 public:
  // `root` may be null: the document is then what Run is given.
  Evaluator(const Compiled& program, Root* root, Host& host, base::Arena& arena,
            std::span<const doc::Value> holes)
      : program_(program), root_(root), host_(host), arena_(arena), holes_(holes) {}

  Answer Run(const doc::Value& document);

  // Used by functions.
  bool Fail(std::string_view text);
  // The value of `code`; a missing key is null.
  bool EvalOrNull(const Code& code, const doc::Value& current, doc::Value& out);
  // A number that no JSON shows was made; the answer must not hold one.
  void NoteUnprintable() { has_unprintable_ = true; }
  // False, with Go's text, if `value` holds such a number.
  bool CheckPrintable(const doc::Value& value);
  // Takes steps from the budget and looks at the memory that is in use; false: the end.
  bool Spend(std::uint64_t steps);

 private:
  // Why there is no value. Projections forgive the first two, nothing forgives the last one.
  enum class Failure : std::uint8_t {
    kNone,
    kNotFound,  // text_: the key, or the root's own text if written_
    kError,     // text_: what a function says
    kEnd,       // text_: a budget is used up, or the root failed
  };
  static constexpr std::uint32_t kPollInterval = 128;

  bool Eval(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalPath(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalPipe(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalOr(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalAnd(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalCompare(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalSlice(const Code& code, const doc::Value& current, doc::Value& out);
  // Evaluates `[]`, a filter or another projection.
  bool EvalItems(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalFlatten(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalProjection(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalList(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalMap(const Code& code, const doc::Value& current, doc::Value& out);
  bool EvalCall(const Code& code, const doc::Value& current, doc::Value& out);

  // As Eval, but any error is null. An error in one item of a projection drops only that item.
  bool EvalForgiving(const Code& code, const doc::Value& current, doc::Value& out);
  bool Project(const Code& each, const Code* condition, std::span<const doc::Value> items,
               doc::Value& out);
  bool CheckArguments(const Function& function, std::span<const doc::Value> arguments);
  // Whether `value` can be walked through: `[@,@]|[@,@]|...` holds little and shows as much as the
  // world. To be asked before that.
  bool IsReasonable(const doc::Value& value) { return !program_.multiplies || Weigh(value); }
  bool Weigh(const doc::Value& value);

  // `text` with the values of its holes, the first of which is number `hole`.
  std::string_view Fill(std::string_view text, std::int32_t hole);
  PathStep Fill(const PathStep& step);
  bool Take(const Answer& answer, doc::Value& out);
  bool NotFound(std::string_view key);
  bool End(std::string_view text);

  const Compiled& program_;
  Root* root_;
  Host& host_;
  base::Arena& arena_;
  std::span<const doc::Value> holes_;
  Failure failure_ = Failure::kNone;
  std::string_view text_;
  bool written_ = false;
  std::uint32_t steps_ = 0;
  std::size_t first_byte_ = 0;
  bool has_unprintable_ = false;
  bool is_forgiving_ = false;  // true inside EvalForgiving
  std::uint32_t dropped_items_ = 0;
};

// Whether a value counts as false: false, null, and whatever is empty.
bool IsFalse(const doc::Value& value);

// The members of a map sorted by key, in the arena.
std::span<const doc::MapEntry> SortedMembers(const doc::Value& map, base::Arena& arena);

}  // namespace portcullis::jmespath

#endif  // PORTCULLIS_JMESPATH_EVALUATOR_H_
