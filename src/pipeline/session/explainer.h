#ifndef PORTCULLIS_PIPELINE_SESSION_EXPLAINER_H_
#define PORTCULLIS_PIPELINE_SESSION_EXPLAINER_H_

// What decided about a resource: of policies that are about it each expression with the value of
// every part, of the others the constraint that it does not meet.
//
//   Explainer explainer(session, secrets, style);
//   session.EvaluateAll([&](const auto& document, const auto& result) {
//     explainer.Take(document, result);
//     for (const policy::PolicyInfo* info : explainer.policies()) text += explainer.Text(*info);
//     explainer.Clear();
//   }, &explainer, &explainer);
//
// One thread. What is borrowed outlives the explainer.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/manifest.h"
#include "input/secrets.h"
#include "pipeline/session/explain_tree.h"
#include "pipeline/session/session.h"
#include "policy/common/context.h"
#include "report/output.h"

namespace portcullis::pipeline {

class Explainer final : public policy::ExpressionObserver, public policy::SilenceObserver {
 public:
  Explainer(Session& session, input::SecretMask& secrets, report::Style style)
      : session_(session), secrets_(secrets), style_(style) {}

  // Only these policies are explained. Without a call all are.
  void Choose(std::vector<std::string> names) { names_ = std::move(names); }
  bool is_choosy() const { return !names_.empty(); }
  // Learns of silences, too.
  void Forward(policy::SilenceObserver* next) { next_ = next; }

  // Takes what was decided about a resource, whose expressions and silences were observed.
  void Take(const input::Document& document, const engine::ManifestResult& result);
  // The chosen policies of the session, in the order of their evaluation.
  std::vector<const policy::PolicyInfo*> policies() const;
  // Whether the policy has a result for the resource.
  bool HasRows(const policy::PolicyInfo& policy) const { return !RowsOf(policy).empty(); }
  bool Fails(const policy::PolicyInfo& policy) const;
  // Why it has none. Several texts when its rules have reasons of their own.
  std::vector<std::string> ReasonsOf(const policy::PolicyInfo& policy) const;
  // The decision with its expressions, or the reasons why there is none.
  std::string Text(const policy::PolicyInfo& policy) const;
  // The same as data: a member of `decisions`, or of `unmatched`.
  doc::Value Data(const policy::PolicyInfo& policy, base::Arena& arena) const;
  void Clear();
  // After Clear: Session::FollowWorkload, during whose `show` this explains the Job or the Pod.
  void FollowWorkload(const engine::ManifestResult& result, const Session::TakeCreation& show);

  void Observe(const policy::ObservedExpression& expression, cel::Activation& activation,
               policy::RequestContext& context) override;
  void ObserveVariable(const policy::PolicyInfo& policy, const std::string& path,
                       std::string_view text, const doc::Value& value,
                       std::string_view error) override;
  void ObserveComparison(const policy::ObservedComparison& comparison) override;

  bool AsksAll(const match::AdmissionRequest& request) override;
  bool IsWanted(const policy::PolicyInfo& policy) override;
  void Note(const policy::PolicyInfo& policy, policy::Silence silence,
            std::string_view why) override;
  void NoteDefault(const policy::PolicyInfo& policy, std::string_view what,
                   std::string_view why) override;
  void Meet(const policy::PolicyInfo& policy, const policy::PolicyPart& part) override;
  bool IsWanted(const policy::PolicyInfo& policy, const policy::PolicyPart& part) override;
  void Note(const policy::PolicyInfo& policy, const policy::PolicyPart& part,
            policy::Silence silence, std::string_view why) override;

 private:
  struct Explained {
    std::string policy;  // see KeyOf
    std::string binding, path, name;
    bool is_variant = false;  // of a rule that was made for Pod controllers
    ExplainNode tree;
  };
  using Reason = std::pair<policy::Silence, std::string>;

  // Rules that were made for Pod controllers have information of their own about their policy.
  static std::string KeyOf(const policy::PolicyInfo& policy) {
    return policy.kind + '\n' + policy.ns + '\n' + policy.name;
  }
  bool IsChosen(const policy::PolicyInfo& policy) const;
  std::vector<const policy::ResultRow*> RowsOf(const policy::PolicyInfo& policy) const;
  std::string RowText(const policy::ResultRow& row) const;
  void MaskTree(std::string_view kind, ExplainNode& node) const;

  Session& session_;
  input::SecretMask& secrets_;
  report::Style style_;
  std::vector<std::string> names_;
  policy::SilenceObserver* next_ = nullptr;
  const input::Document* document_ = nullptr;
  const engine::ManifestResult* result_ = nullptr;
  std::vector<Explained> items_;
  std::set<std::string> seen_;
  // By policy, and then by the place of the rule or binding; "" is the policy as a whole.
  std::map<std::string, std::map<std::string, Reason>> silences_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_EXPLAINER_H_
