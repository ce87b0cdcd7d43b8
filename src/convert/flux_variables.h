#ifndef PORTCULLIS_CONVERT_FLUX_VARIABLES_H_
#define PORTCULLIS_CONVERT_FLUX_VARIABLES_H_

// Follows each `${NAME}` of a policy through its translation (docs/convert.md, "Flux variables").
// Flux replaces the variable afterwards, so it must reach the new policy unchanged. This code is
// single-threaded.

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "input/document.h"

namespace portcullis::convert {

// Returns true unless a label or annotation of the object turns off Flux's variable substitution.
bool IsSubstitutedByFlux(const doc::Value& object);

class VariableUses {
 public:
  struct Use {
    const input::Document* document = nullptr;
    std::string path;
    std::string name;    // the variable, such as `${MAX}`
    std::string marked;  // the renamed variable in the result of Mark()
  };

  // `ns` is the namespace of the policy, which a namespaced CEL policy need not repeat.
  VariableUses(std::string_view ns, base::Arena& arena) : ns_(ns), arena_(arena) {}

  // Returns a copy of `document` in which each use of a Flux variable has a unique name. A use in a
  // message then cannot hide the loss of a use in a condition. `document` must outlive this object.
  input::Document Mark(const input::Document& document);
  // Returns the first use of a Flux variable that is dropped or changed in `translation`, which was
  // made from the results of Mark(). Returns null if all are kept.
  const Use* FindLost(std::span<const doc::Value> translation) const;
  std::set<std::string> names() const;

 private:
  doc::Value MarkValue(const doc::Value& value, const input::Document& document, doc::Path& path);
  doc::Value MarkText(std::string_view text, const input::Document& document, doc::PathView path);

  std::string_view ns_;
  base::Arena& arena_;
  std::vector<Use> uses_;
};

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_FLUX_VARIABLES_H_
