#include "cli/commands/repeat_check.h"

#include <set>
#include <string>

#include "analysis/effects.h"
#include "engine/evaluate.h"
#include "patch/json_patch.h"
#include "pipeline/session/session.h"
#include "policy/common/family.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

class RepeatCheck {
 public:
  RepeatCheck(const Args& args, DiagnosticSink& sink) : sink_(sink), session_(args, sink) {}

  void Run() {
    session_.Load();
    session_.MakeRequests(
        [this](const input::Document& document, const match::AdmissionRequest& request) {
          Check(document, request);
        });
  }

 private:
  // Each policy alone, so that the refusal of one hides nothing about others.
  void Check(const input::Document& document, const match::AdmissionRequest& request) {
    for (const engine::PolicySet::Member& member : session_.set().families()) {
      if (!member.set->mutates()) continue;
      for (std::size_t i = 0; i < member.set->size(); ++i) {
        const policy::PolicyInfo& policy = member.set->info(i);
        if (told_.contains(&policy)) continue;
        arena_.Reset();
        const analysis::Settled settled = analysis::Settle(
            request.object, 2,
            [&](const doc::Value& object, int) { return Mutate(policy, request, object); });
        if (!settled.is_at_rest) Tell(policy, document, settled.before, settled.object);
      }
    }
  }

  doc::Value Mutate(const policy::PolicyInfo& only, match::AdmissionRequest request,
                    const doc::Value& object) {
    request.object = object;
    engine::Options options;
    options.providers = &session_.providers();
    options.part = engine::Part::kMutation;
    options.only = [&only](const policy::PolicyInfo& policy) { return &policy == &only; };
    const engine::Answer answer = engine::Evaluate(session_.snapshot(), request, options, arena_);
    return answer.allowed && answer.mutated ? answer.object : object;
  }

  void Tell(const policy::PolicyInfo& policy, const input::Document& document,
            const doc::Value& before, const doc::Value& after) {
    told_.insert(&policy);
    std::string text = policy.kind + " " + policy.name + " changes " + std::string(document.kind) +
                       " " + std::string(document.name()) + " every time it runs";
    const auto operations = patch::Diff(arena_, before, after);
    if (!operations.empty()) {
      text += ": the second time it would " + std::string(*operations[0].op) + " " +
              report::PrintableLine(*operations[0].path);
    }
    base::Error warning(base::ErrorCode::kInvalid, text);
    warning.hint =
        "make the policy check whether its change is already present: webhooks run again on "
        "reinvocation and on every update";
    warning.span = policy.span;
    sink_.Warning(warning);
  }

  DiagnosticSink& sink_;
  Session session_;
  base::Arena arena_;
  std::set<const policy::PolicyInfo*> told_;
};

}  // namespace

void CheckRepeats(const Args& args, DiagnosticSink& sink) { RepeatCheck(args, sink).Run(); }

}  // namespace portcullis::cli
