#ifndef PORTCULLIS_GUIDE_MEMBERS_H_
#define PORTCULLIS_GUIDE_MEMBERS_H_

// Members that no object of a kind can have, because their names are misspelt. The schemas of the
// kinds say which there are; expressions are followed from the variables that hold objects:
//
//   object.spec.containers.all(c, c.imge != '')     a Pod has no `spec.containers[].imge`: did you
//                                                   mean `image`?
//
// Whatever is not known for sure may have any member: silence is no proof, and what is said is
// true. Schemas and kinds must outlive what is made of them. Pure functions, thread-safe.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cel/syntax/ast.h"
#include "doc/path.h"
#include "schema/schema.h"

namespace portcullis::guide {

// The members of an admission request.
inline constexpr std::string_view kRequestMembers[] = {"uid",
                                                       "kind",
                                                       "resource",
                                                       "subResource",
                                                       "requestKind",
                                                       "requestResource",
                                                       "requestSubResource",
                                                       "name",
                                                       "namespace",
                                                       "operation",
                                                       "userInfo",
                                                       "dryRun",
                                                       "options",
                                                       "object",
                                                       "oldObject"};

struct UnknownMember {
  std::string name;            // "imge"
  std::string text;            // "a Pod has no `spec.containers[].imge`"
  std::string hint;            // "did you mean `image`?"; may be empty
  std::uint32_t position = 0;  // in an expression of CEL: of the dot, in code points

  // Both in one line.
  std::string Sentence() const;
};

// What is known of one value: the places of schemas at which it may stand.
class Members {
 public:
  // Anything may be there.
  Members() = default;
  // `[]`, `null` or a constant: it has no members, and as one of two values it adds none.
  static Members Nothing();
  // An object of one of these kinds. When there are none, or one is null or has no schema, anything
  // may be there.
  static Members OfObject(std::span<const schema::Kind* const> kinds);
  // A value that is one of the two.
  static Members Either(const Members& a, const Members& b);

  // The member of this name. When no such value can have it, adds to `unknown`, without a position.
  Members Member(std::string_view name, std::vector<UnknownMember>& unknown) const;
  bool is_list() const { return lists_ > 0; }
  // Whether the value is of this kind at every place where it may stand.
  bool Is(schema::NodeKind kind) const;
  // Returns false if the schemas show that the value is never a boolean.
  bool MayBeBoolean() const;
  // True for a field that the API server omits if it is `false` or zero, such as `hostNetwork`.
  bool omits_zero() const { return omits_zero_; }
  // Whether it is a map of strings or quantities, such as labels.
  bool is_flat_map() const;
  // Of a member: an apply configuration cannot merge it.
  bool is_atomic() const { return is_atomic_; }
  Members Item() const;  // one element of a list; of other values nothing is known
  Members List() const;  // a list of such values
  Members Flat() const;  // a list of lists as one list; a list of other values stays

 private:
  struct Place {
    const schema::Schema* schema = nullptr;
    const schema::Kind* kind = nullptr;
    std::string path;  // in objects of the kind
  };

  // Lists are counted in `lists_`, and the place is that of their items.
  void Add(Place place);
  void Tell(std::string_view name, std::vector<UnknownMember>& unknown) const;

  std::vector<Place> places_;  // none: anything, or nothing
  std::size_t lists_ = 0;
  bool is_nothing_ = false;
  bool is_atomic_ = false;
  bool omits_zero_ = false;
};

// Variables by their names. Those that are members of others have dots: "request.object",
// "variables.pods".
using KnownVariables = std::map<std::string, Members, std::less<>>;

// The members in an expression that no value can have, in its order. `result`, which may be null,
// learns what the expression yields. An expression that does not parse has none.
std::vector<UnknownMember> UnknownMembersOfCel(std::string_view source,
                                               const KnownVariables& variables, Members* result);
// What each node of a tree yields, by its number. A message such as `Object.spec{}` has what its
// name stands for.
std::vector<Members> MembersOfNodes(const cel::Ast& ast, const KnownVariables& variables);
// The members that no value can have in an expression of JMESPath.
std::vector<UnknownMember> UnknownMembersOfJmespath(std::string_view source,
                                                    const KnownVariables& variables,
                                                    Members* result);

// Returns what an object of the kind may have at the path. A step that it cannot have is added to
// `unknown`.
Members MemberAt(const schema::Kind& kind, doc::PathView path, std::vector<UnknownMember>& unknown);

// What is wrong with the path of a member that an object of the kind lacks. Empty when the kind has
// such a member.
std::string HelpForPath(const schema::Kind& kind, doc::PathView path);

}  // namespace portcullis::guide

#endif  // PORTCULLIS_GUIDE_MEMBERS_H_
