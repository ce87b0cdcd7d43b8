#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_MUTATE_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_MUTATE_H_

// `mutate` rules (docs/spec/kyverno-classic.md 8): patches of the object of a request, and of
// objects that exist already (`targets`).

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "patch/json_patch.h"
#include "policy/kyverno/classic/policy.h"
#include "policy/kyverno/classic/validate.h"

namespace portcullis::policy::kyverno::classic {

// An object after a change, or why it cannot be changed.
struct Changed {
  doc::Value object;
  std::string_view error;
  bool applied = true;  // false: no element of any loop was about it
};

class PatchText;

// One way to change an object. Compiled when its policy is loaded, never changes, shared by
// threads.
class Change {
 public:
  virtual ~Change() = default;
  virtual Changed Apply(RuleRun& run, const doc::Value& object) const = 0;
  // Changes that are lists of operations: a loop collects those of all elements and applies them
  // together, so that a thousand elements do not copy the object a thousand times. Else null.
  virtual const PatchText* operations() const { return nullptr; }
  // The patch of a merge, for the same reason. Else null.
  virtual const variables::Template* merge() const { return nullptr; }
};

// `patchesJson6902`: text in YAML or JSON, with holes. The text of the policy alone says which
// operations there are; what fills a hole is one value, whatever it looks like.
class PatchText {
 public:
  static PatchText Compile(std::string_view text, const std::string& path, base::Arena& arena);

  struct Rendered {
    std::span<const patch::Operation> operations;
    std::string_view error;
  };
  Rendered Render(RuleRun& run) const;
  // The operations with their variables; no list if the text is none.
  const doc::Value& written() const { return written_; }

 private:
  static std::span<const patch::Operation> Keep(const std::vector<patch::Operation>& operations,
                                                base::Arena& arena);

  doc::Value written_;            // the list of operations, with holes in its texts
  variables::Template document_;  // the same
  // The whole text is one variable, whose value is the text of a patch.
  bool is_variable_ = false;
  std::string error_;  // the text is no patch
};

// The change of `mutate`, or of a loop inside of it. Null if it has none.
std::unique_ptr<const Change> CompileChange(const model::Change& change, CompileContext& compile);

// The body of a rule with `mutate`.
std::unique_ptr<const RuleBody> CompileMutate(const model::Rule& rule, CompileContext& compile);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_MUTATE_H_
