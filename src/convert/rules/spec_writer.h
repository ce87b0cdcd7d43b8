#ifndef PORTCULLIS_CONVERT_RULES_SPEC_WRITER_H_
#define PORTCULLIS_CONVERT_RULES_SPEC_WRITER_H_

// Puts the `spec` of one CEL policy together: prints its expressions, declares the variables that
// they use, and writes the fields that all kinds share.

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

  // `type` is what the field must have for the type checker.
  doc::Value Write(const Expr& e, Type type = Type::kAny);
  // Without variables, for fields that cannot use them.
  doc::Value WriteInline(const Expr& e, Type type = Type::kAny);
  doc::Value Named(std::string_view name, const doc::Value& expression);
  // A variable that somebody else wrote.
  void Declare(std::string_view name, const Expr& definition);

  // Adds a match condition, and gives true. If an API server could not evaluate it there, it adds
  // none and gives the condition, which must then guard the policy's work.
  Expr Require(std::string_view name, const Expr& condition);
  // Adds it all the same, for a policy that has no other place for it.
  void RequireOfEngine(std::string_view name, const Expr& condition);
  // Requires `match` and `exclude`, and gives what is left as a guard.
  Expr RequireSelection(const Applicability& when);
  // Leaves alone the requests for controllers that Portcullis spares from generated rules: by an
  // annotation if that can say it, and else by match conditions. True in the second case.
  bool SkipControllerRequests(const Rule& rule, autogen::GeneratedRule::Effect effect,
                              bool can_block);

  // An update that only releases a Pod would fail if a mutation changed its spec. The webhook sees
  // to that itself, but an API server does not.
  void SkipPodReleases();

  // `first` and `last` stand before the match constraints and behind the variables.
  doc::Value Finish(const doc::Value& match, const Members& first, const Members& last);
  // `failurePolicy`, `webhookConfiguration` and `evaluation` of a policy that validates or mutates.
  Members Settings(bool has_background) const;

  // Something that the reader of the policy must know.
  void Note(std::string text);
  // With the notes that every policy may need.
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
  std::map<std::string, Expr> declared_;  // by the key of the variable as it was translated
};

// The actions of a rule that validates: one entry, or two if they depend on the namespace.
struct ActionChoice {
  Expr when;
  bool enforces = false;
};
std::vector<ActionChoice> ActionsOf(const Rule& rule, const Source& source, const Scope& scope);
// The action that the rule or policy declares, whatever the overrides say.
bool DeclaresEnforce(const Rule& rule, const Source& source);
doc::Value ValidationActions(bool enforces, const Source& source, base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_SPEC_WRITER_H_
