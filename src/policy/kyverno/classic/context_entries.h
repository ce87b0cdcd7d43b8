#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONTEXT_ENTRIES_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONTEXT_ENTRIES_H_

// `context` of a rule, a loop or a target: names for values that come from expressions, ConfigMaps,
// calls of an API, registries and global entries (docs/spec/variable-substitution.md 10).
//
//   context:
//   - name: teams
//     configMap: {name: teams, namespace: default}
//   - name: team
//     variable: {jmesPath: "teams.data.{{ request.namespace }}", default: none}
//
// Compiled when its policy is loaded, never changes and is shared by threads. A Context evaluates
// them, each when it is first asked for.

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "jmespath/jmespath.h"
#include "policy/common/field_errors.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {

class Context;

// The rule that an entry belongs to. The texts live as long as the policy.
struct RuleName {
  std::string_view policy;
  std::string_view policy_namespace;  // of a Policy; empty for a ClusterPolicy
  std::string_view rule;
  const PolicyInfo* info = nullptr;
};

// One entry: a way to get a value.
class ContextEntry {
 public:
  virtual ~ContextEntry() = default;
  // The value, or why there is none. Never null.
  virtual jmespath::Answer Load(Context& context, const RuleName& rule) const = 0;
  // Whether objects of a cluster are asked for.
  virtual bool looks_up_objects() const { return false; }
  // Whether what an API answers is the value.
  virtual bool calls_api() const { return false; }
  // Whether the policy computes the value itself, so that no Values file needs to give it.
  virtual bool is_computed() const { return false; }
  // Whether whoever can write policies or configuration wrote the value, and not whoever sends
  // requests. `scope` says it of other variables.
  virtual bool IsAuthored(const variables::Scope& scope) const = 0;

  const std::string& name() const { return name_; }

 protected:
  explicit ContextEntry(std::string name) : name_(std::move(name)) {}

 private:
  std::string name_;
};

class ContextEntries {
 public:
  ContextEntries() = default;
  // `path` is where the list stands, for errors: "spec.rules[0].context". `arena` and the documents
  // must outlive the entries.
  static ContextEntries Compile(std::span<const doc::Value> entries, const std::string& path,
                                base::Arena& arena, FieldErrors& errors);

  // Why Kyverno refuses an entry, in its words: `a name is required for context entries`. Empty if
  // it does not.
  static std::string ProblemOf(const doc::Value& entry);

  // Whether some entry asks for objects of a cluster.
  bool looks_up_objects() const;
  std::span<const std::shared_ptr<const ContextEntry>> entries() const { return entries_; }

  // The names of the entries that hold templates (model/template_entries.h). They are borrowed.
  std::span<const std::string_view> template_names() const { return template_names_; }
  void set_template_names(std::span<const std::string_view> names) { template_names_ = names; }

 private:
  std::span<const std::string_view> template_names_;
  std::vector<std::shared_ptr<const ContextEntry>> entries_;
};

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_CONTEXT_ENTRIES_H_
