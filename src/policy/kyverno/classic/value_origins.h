#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALUE_ORIGINS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALUE_ORIGINS_H_

// Works out where a value of a classic rule comes from, without evaluating it. It follows values
// through context variables and loops.
//
//   const ValueOrigins origins = ValueOrigins().WithContext(rule).InLoop(loop);
//   if (origins.Of(doc::FieldAt(condition, "key")).request) ...
//
// All functions are pure.

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "doc/value.h"
#include "jmespath/syntax.h"
#include "variables/scan.h"

namespace portcullis::policy::kyverno::classic {

struct Origin {
  bool request = false;           // The value may have text from the request.
  bool new_object = false;        // The value may have text from `request.object`.
  bool lookup = false;            // The value may have text from a lookup.
  bool config_map = false;        // That lookup may be of a ConfigMap.
  bool written_wildcard = false;  // The policy itself puts a `*` or `?` into the value.
  bool has_default = false;       // The value has a default, from `||` or a variable's `default`.
  std::string default_text = {};  // This is that default, if it is a constant string.

  // These members say what the value depends on, also through a filter, a comparison or a lookup.
  bool depends_on_requester = false;
  bool depends_on_content = false;  // The kind, name and namespace do not count as content.

  Origin& operator|=(const Origin& other);
  // Returns the origin of a value that depends on this one, but contains none of its text.
  Origin Dependencies() const;
};

class ValueOrigins {
 public:
  // Returns the origins for an exception. It sees the variables of any rule that it names, so an
  // unknown variable may come from the request or from a lookup.
  static ValueOrigins OfUnknownRule();

  // Adds the `context` of a rule.
  ValueOrigins WithContext(const doc::Value& owner) const;
  // Adds the variable `element` and the `context` of a `foreach` entry.
  ValueOrigins InLoop(const doc::Value& loop) const;

  // Returns the origin of a part of the rule that may contain `{{ }}`.
  Origin Of(const doc::Value& written) const;
  // Returns the origin of the list of a `foreach` entry.
  Origin OfList(const doc::Value& loop) const;

 private:
  Origin OfPath(std::span<const std::string_view> path) const;
  Origin OfEntry(const doc::Value& entry) const;
  Origin OfExpression(std::span<const variables::Piece> pieces, bool at_root) const;
  Origin OfNode(const jmespath::syntax::Node& node, bool at_root, const Origin& of_holes) const;

  std::map<std::string, Origin, std::less<>> variables_;
  int loops_ = 0;
  bool has_unknown_variables_ = false;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_VALUE_ORIGINS_H_
