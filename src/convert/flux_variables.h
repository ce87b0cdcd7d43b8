#ifndef PORTCULLIS_CONVERT_FLUX_VARIABLES_H_
#define PORTCULLIS_CONVERT_FLUX_VARIABLES_H_

// Follows each `${NAME}` of a policy through its translation (docs/convert.md, "Flux variables").
// Flux replaces it afterwards, so it must reach the new policy as it is written. One thread.

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "input/document.h"

namespace portcullis::convert {

// False if a label or annotation turns the substitution off.
bool IsSubstitutedByFlux(const doc::Value& object);

class VariableUses {
 public:
  struct Use {
    const input::Document* document = nullptr;
    std::string path;
    std::string name;    // `${MAX}`
    std::string marked;  // as it stands in the result of Mark
  };

  // `ns` is the namespace of the policy, which a namespaced CEL policy need not repeat.
  VariableUses(std::string_view ns, base::Arena& arena) : ns_(ns), arena_(arena) {}

  // A copy in which each use has a name of its own, so that one in a message cannot stand in for
  // one in a condition. `document` must outlive this object.
  input::Document Mark(const input::Document& document);
  // The first use that the translation of those copies has dropped or changed, or null.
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
