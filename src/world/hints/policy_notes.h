#ifndef PORTCULLIS_WORLD_HINTS_POLICY_NOTES_H_
#define PORTCULLIS_WORLD_HINTS_POLICY_NOTES_H_

// What the author of a policy should know before any request is evaluated: members that are
// missing, policies that decide nothing, rules about resources that do not exist, documents that
// look like policies and are none. Pure functions.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"
#include "policy/common/family.h"
#include "schema/schema.h"

namespace portcullis::world {

struct FilledMember {
  std::string path;   // "spec.validationActions"
  std::string value;  // what is there now, as JSON
};

// Native policies and bindings as people write them for Kyverno's command line lack some members
// that the API server requires (docs/spec/cli-and-server.md 2.16). Sets missing `operations` (all),
// `validationActions` ([Deny]), `parameterNotFoundAction` (Deny) and `reinvocationPolicy` (Never).
// Other kinds are left alone.
std::vector<FilledMember> FillMissing(doc::Value& root, base::Arena& arena);

// Why a policy that loads does nothing: it has no validations, or no cluster would evaluate it.
// Of an exception: the lists that are empty, and so do not narrow it. Warnings with paths, without
// places.
std::vector<base::Error> PolicyNotes(const input::Document& policy);

// What to give so that a policy which met no input has something to evaluate; empty when its
// evaluation mode is not the reason. `has_manifests`: manifests were among the inputs.
std::string UnmatchedHint(const input::Document& policy, bool has_manifests);

// Whether a document is meant as a policy, although no policy family reads it: a kind of Kyverno or
// of another policy engine, or the kind of a policy in a group that does not exist.
bool IsMeantAsPolicy(const input::Document& document);

// Why such a document is not evaluated, with a hint. The path is that of its kind.
base::Error NotEvaluated(const input::Document& document);

// Finds what match rules name that does not exist: `no resource "pod" in the API group ""`.
class RuleChecker {
 public:
  // `types` is borrowed and must be complete.
  explicit RuleChecker(const schema::TypeTable& types) : types_(types) {}

  struct Finding {
    std::string text;
    std::string hint;      // what was meant; may be empty
    bool is_sure = false;  // the group is one of Kubernetes' own, and it is plain what was meant
  };
  // Empty when everything exists or cannot be judged.
  std::vector<Finding> Check(const policy::IndexEntry& entry);

 private:
  const std::set<std::string_view>& ResourcesOf(const std::string& group);

  const schema::TypeTable& types_;
  std::map<std::string, std::set<std::string_view>, std::less<>> by_group_;
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_HINTS_POLICY_NOTES_H_
