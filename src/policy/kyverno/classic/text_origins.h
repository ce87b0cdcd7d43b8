#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_TEXT_ORIGINS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_TEXT_ORIGINS_H_

// Decides for a condition of `deny` whether a `*` or `?` is the request's own text, which must not
// put the request on a list of allowed values (docs/classic-policies.md, the operators). It
// follows values through context variables and loops. The engine and `convert` both ask it.
//
//   const TextOrigins origins = TextOrigins().WithContext(rule).WithElement(loop);
//   pattern::Compare(op, key, value, arena, origins.PlainSidesOf(condition));
//
// All functions are pure.

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "doc/value.h"
#include "jmespath/syntax.h"
#include "pattern/operators.h"
#include "variables/scan.h"

namespace portcullis::policy::kyverno::classic {

class TextOrigins {
 public:
  // Adds the `context` of a rule or loop.
  TextOrigins WithContext(const doc::Value& owner) const;
  // Adds the variable `element` of a `foreach` entry.
  TextOrigins WithElement(const doc::Value& loop) const;

  // Under AnyNotIn and AllNotIn, a key that reads the request is plain. So is a value that reads
  // only the request, unless the key reads it too, as when a wildcard certificate covers a host. A
  // side into which its author has written a wildcard is never plain.
  pattern::PlainSides PlainSidesOf(const doc::Value& condition) const;

 private:
  // Says where the text of a value may come from.
  struct Origin {
    bool request = false;
    bool lookup = false;
    bool written_wildcard = false;
    Origin& operator|=(const Origin& other);
  };

  Origin OfVariable(std::string_view name) const;
  Origin OfEntry(const doc::Value& entry) const;
  Origin OfValue(const doc::Value& written) const;
  Origin OfExpression(std::span<const variables::Piece> pieces, bool at_root) const;
  Origin OfNode(const jmespath::syntax::Node& node, bool at_root, const Origin& of_holes) const;

  std::map<std::string, Origin, std::less<>> variables_;
  int loops_ = 0;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_TEXT_ORIGINS_H_
