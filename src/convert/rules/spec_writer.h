#ifndef PORTCULLIS_CONVERT_RULES_SPEC_WRITER_H_
#define PORTCULLIS_CONVERT_RULES_SPEC_WRITER_H_

// Assembles the `spec` of one CEL policy: prints its expressions, declares the variables that they
// use, and writes the fields that all kinds share.

#include <map>
#include <string>
#include <vector>

#include "autogen/skips.h"
#include "convert/rules/rule.h"

namespace portcullis::convert {

class SpecWriter {
 public:
  using Members = std::vector<std::pair<std::string_view, doc::Value>>;

  SpecWriter(const Selection& selection, const Source& source, Job& job)
      : selection_(selection), source_(source), job_(job) {}

  // Prints `e` and declares the variables that it uses. `type` is the type that CEL's type checker
  // requires of the field.
  doc::Value Write(const Expr& e, Type type = Type::kAny);
  // Prints `e` with its variables inlined, for fields that cannot use variables.
  doc::Value WriteInline(const Expr& e, Type type = Type::kAny);
  doc::Value Named(std::string_view name, const doc::Value& expression);
  // Declares a variable that comes from the CEL of the classic rule, under its original name.
  void Declare(std::string_view name, const Expr& definition);

  // Adds a match condition and returns the constant true. If an API server could not evaluate the
  // condition, it adds nothing and returns the condition, which the caller must then test in the
  // policy's body.
  Expr Require(std::string_view name, const Expr& condition);
  // Adds a match condition even if only the policy engine can evaluate it, for policies that have
  // no other place for it.
  void RequireOfEngine(std::string_view name, const Expr& condition);
  // Calls Require for `match` and `exclude`, and returns the conditions that the caller must still
  // test.
  Expr RequireSelection(const Applicability& when);
  // Makes the policy skip the requests for Pod controllers that Portcullis' generated rules skip.
  // It uses an annotation if that is enough, and otherwise match conditions. Returns true in the
  // second case.
  bool SkipControllerRequests(const Rule& rule, autogen::GeneratedRule::Effect effect,
                              bool can_block);

  // Makes a native policy skip updates that change a Pod's finalizers or owners and leave its spec
  // alone. Those would fail if a mutation changed the spec. The webhook skips them by itself, but
  // an API server does not. A policy that changes nothing but the spec skips all updates for which
  // autogen::ProtectsPodSpec is true.
  void SkipPodReleases();

  // Returns the finished spec. The fields in `first` come before matchConstraints, and those in
  // `last` after the variables.
  doc::Value Finish(const doc::Value& match, const Members& first, const Members& last);
  // Returns `failurePolicy`, `webhookConfiguration` and `evaluation` for a policy that validates or
  // mutates.
  Members Settings(bool has_background) const;

  // Adds a note for the user, which is printed as a comment above the policy.
  void Note(std::string text);
  // Returns the Draft for `spec`, with the notes that any kind of policy may need, such as one
  // about a missing CRD.
  Draft MakeDraft(std::string kind, std::string suffix, std::vector<Rule> rules,
                  const doc::Value& spec) const;

 private:
  Expr Prepare(const Expr& e);
  Expr DeclareAll(const Expr& e);
  void AddCondition(std::string_view name, const Expr& condition);
  doc::Value Printed(const Expr& e, Type type);

  const Selection& selection_;
  const Source& source_;
  Job& job_;
  bool looks_up_ = false;
  bool reads_version_ = false;
  bool spares_controllers_ = false;
  std::vector<std::string> notes_;
  std::vector<doc::Value> conditions_;
  std::vector<doc::Value> variables_;
  // The declared variables, by the Node::key that each had before it was declared.
  std::map<std::string, Expr> declared_;
};

// One action of a validating rule (Enforce or Audit), and when it applies. A rule has two if its
// action depends on the namespace.
struct ActionChoice {
  Expr when;
  bool enforces = false;
};
std::vector<ActionChoice> ActionsOf(const Rule& rule, const Source& source, const Scope& scope);
// Returns true if the rule or policy declares the action Enforce, ignoring overrides for
// namespaces.
bool DeclaresEnforce(const Rule& rule, const Source& source);
doc::Value ValidationActions(bool enforces, const Source& source, base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_SPEC_WRITER_H_
