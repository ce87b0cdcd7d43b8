#ifndef PORTCULLIS_VARIABLES_HOLE_H_
#define PORTCULLIS_VARIABLES_HOLE_H_

// One hole of a template, compiled: an expression, which may hold holes itself
// (docs/spec/variable-substitution.md 13.4). Internal to this folder.
//
// What fills an inner hole never changes what the outer expression does. Inside of quotes it is a
// part of the text that is quoted, whatever characters it has. Elsewhere it is a name, a number or
// a literal. Only text that someone wrote who also writes policies may be more, for that is how
// policies put expressions together.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"
#include "jmespath/jmespath.h"
#include "variables/field.h"
#include "variables/scan.h"
#include "variables/template.h"

namespace portcullis::variables {

inline constexpr std::size_t kMaxTextSize = std::size_t{1} << 20;

class StoredTemplate;

// The scope as expressions in braces see it.
class ScopeView final : public jmespath::Root {
 public:
  // `in_braces`: what a request means that deletes.
  explicit ScopeView(Scope& scope, bool in_braces = true, StoredTemplate* stored = nullptr)
      : scope_(scope), stored_(stored), deletes_(in_braces && scope.deletes()) {}

  jmespath::Answer Find(std::string_view name, base::Arena& arena) override;
  jmespath::Answer Whole(base::Arena& arena) override;

  Scope& scope() { return scope_; }
  // The ConfigMap value in which the expressions stand; null if they stand in the policy.
  StoredTemplate* stored() const { return stored_; }
  bool deletes() const { return deletes_; }
  // Why a member could not be made; empty while all could.
  std::string_view failure() const { return failure_; }

 private:
  jmespath::Answer Note(const jmespath::Answer& answer);

  Scope& scope_;
  StoredTemplate* stored_;
  bool deletes_;
  bool has_request_ = false;
  doc::Value request_;  // of a request that deletes
  std::string_view failure_;
};

// A value, or Kyverno's text behind `failed to resolve EXPRESSION at path PATH: `.
struct Filling {
  doc::Value value;
  std::string_view error;
  std::string_view expression;  // for messages
  bool of_inner = false;        // the error is one of a hole in the expression

  bool ok() const { return error.empty(); }
};

class HoleCode {
 public:
  // `place`: the steps from the object to the text that holds the hole, for `{{@}}`.
  explicit HoleCode(const ScannedHole& hole, const SharedField& place = {});

  // The value of the expression on `document`, or on the scope when that is null.
  Filling Fill(ScopeView& view, base::Arena& arena, const doc::Value* document = nullptr) const;
  // The value for a hole that stands in a longer string. If that value is a stored template, its
  // variables are filled in too.
  Filling FillEmbedded(ScopeView& view, base::Arena& arena) const;
  // Whether only authors of policies can have written what fills it.
  bool IsAuthored(const Scope& scope) const;

  const std::string& source() const { return source_; }
  // Null: does not compile; with an error() if that does not depend on what fills inner holes.
  const jmespath::Expression* expression() const { return compiled_ ? &expression_ : nullptr; }
  const std::string& error() const { return error_; }
  std::span<const HoleCode> inner() const { return inner_; }

 private:
  // Where in the expression an inner hole stands.
  enum class Place : std::uint8_t {
    kBare,
    kWord,      // with letters or digits at its side
    kIndex,     // alone in brackets, or beside a colon in them
    kQuoted,    // in '...' or "..."
    kJson,      // in a literal `...`
    kJsonText,  // in a string of such a literal
  };
  // Text, and the inner hole behind it.
  struct Part {
    std::string text;
    Place place = Place::kBare;
  };

  void CompileExpression(const std::string& text);
  void CompilePlace(const SharedField& place);
  void CompileParts(const std::vector<Piece>& pieces, const SharedField& place);
  void FindPlaces();
  Filling FillInner(ScopeView& view, base::Arena& arena, const doc::Value* document) const;

  std::string source_;
  std::string text_;  // between the braces
  jmespath::Expression expression_;
  bool compiled_ = false;
  std::string error_;
  bool is_place_ = false;  // it is `{{@}}`
  // Whether it has the form that can name a stored template.
  bool may_name_template_ = false;
  SharedField place_;  // for its own `{{@}}`, or for that of the stored template

  std::vector<Part> parts_;  // one more than inner holes; the last has none behind it
  std::vector<HoleCode> inner_;
};

// Joins the pieces of a string. Whoever masks the values of Secrets learns what it was made of.
doc::Value JoinPieces(std::span<const std::string_view> pieces, Scope& scope, base::Arena& arena);

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_HOLE_H_
