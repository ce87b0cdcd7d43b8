// `webhooks check`: what is risky about webhook configurations (webhooks/risks.h), beside what an
// API server would refuse.

#include <unistd.h>
#include <cstdio>
#include <string>
#include <vector>

#include "cli/commands/check_report.h"
#include "cli/commands/commands.h"
#include "cli/commands/repeat_check.h"
#include "cli/commands/webhook_inputs.h"
#include "doc/accessors.h"
#include "pipeline/inputs/inputs.h"
#include "webhooks/hook.h"
#include "webhooks/risks.h"
#include "world/hints/policy_notes.h"

namespace portcullis::cli {
namespace {

class WebhooksCheckRun {
 public:
  explicit WebhooksCheckRun(const Args& args)
      : args_(args), report_(args), inputs_({}, report_.sink()) {}

  int Run() {
    inputs_.reader().found().AdvisePipeInto("portcullis webhooks check -");
    inputs_.AddCrds(args_.crds);
    const std::vector<input::Document> documents = inputs_.Read(args_.webhooks.configurations);
    snapshot_ = inputs_.Build();
    inputs_.ReportFound(args_.verbose);
    for (const input::Document& document : documents) Load(document);
    CheckResources();
    constexpr std::int64_t kSecond = 1'000'000'000;
    for (const webhooks::Risk& risk :
         webhooks::FindRisks(hooks_, *snapshot_->types, RunTime(args_) / kSecond, daemon_sets_)) {
      AddRisk(risk);
    }
    if (!args_.policies.empty()) CheckRepeats(args_, report_.sink());
    report_.Print(
        {{"configuration", "configurations", count_}, {"webhook", "webhooks", hooks_.size()}});
    RunOutcome outcome;
    outcome.input_errors = report_.sink().errors() - risks_;
    outcome.failures = risks_ + (args_.strict ? report_.sink().warnings() : 0);
    outcome.nothing_evaluated = count_ == 0;
    return ExitStatus(outcome, args_);
  }

 private:
  void Load(const input::Document& document) {
    if (document.api_version == "apps/v1" && document.kind == "DaemonSet") {
      daemon_sets_.push_back(document.root);
      return;
    }
    if (!webhooks::IsConfiguration(document.api_version, document.kind)) {
      if (const auto mistake = MistypedConfiguration(document, *snapshot_->types))
        report_.sink().Warning(*mistake);
      return;
    }
    policy::SourceDocument source;
    source.value = document.root;
    source.span = document.Locate({});
    policy::LoadReport loaded;
    std::vector<webhooks::Hook> hooks =
        webhooks::LoadConfiguration(source, policy::LoadMode::kStrict, arena_, loaded);
    for (base::Error error : loaded.errors) {
      error.span = document.LocateField(error.path);
      report_.sink().Error(error);
    }
    if (!loaded.errors.empty()) return;
    ++count_;
    for (webhooks::Hook& hook : hooks) {
      hooks_.push_back(std::move(hook));
      documents_.push_back(document);
    }
  }

  // Many charts write their CA after the installation, so only a stored configuration must have it.
  void AddRisk(const webhooks::Risk& risk) {
    using Bundle = webhooks::Risk::Bundle;
    const input::Document& document = documents_[risk.hook];
    const bool is_stored = !doc::MapAt(document.root, "metadata").StringAt("uid").empty();
    const webhooks::Hook& hook = hooks_[risk.hook];
    // Some controllers write the rules along with the CA.
    const bool is_skeleton = !hook.has_rules() && hook.ca_bundle.empty() &&
                             !hook.service_name.empty() && !IsInjected(document);
    const bool may_follow = !is_stored && (risk.bundle == Bundle::kWrite || is_skeleton);
    if ((may_follow || risk.bundle == Bundle::kRenew) && IsInjected(document)) return;
    if (!may_follow) return Add(document, risk.is_error, risk.path, risk.text, risk.fix);
    base::Error note(base::ErrorCode::kInvalid,
                     hook.name() + (is_skeleton ? " has no rules and no CA certificate yet"
                                                : " has no CA certificate yet"),
                     risk.path);
    note.span = document.LocateField(risk.path);
    note.hint =
        "the webhook works only after something, such as a Job or a controller, completes it";
    report_.Note(std::move(note));
  }

  static bool IsInjected(const input::Document& document) {
    const doc::Value* annotations = doc::LookupKeys(document.root, {"metadata", "annotations"});
    if (annotations == nullptr || !annotations->is_map()) return false;
    for (const doc::MapEntry& entry : annotations->as_map()) {
      if (entry.key.as_string().find("inject-ca") != std::string_view::npos) return true;
    }
    return false;
  }

  // Rules about what does not exist.
  void CheckResources() {
    world::RuleChecker checker(*snapshot_->types);
    for (std::size_t i = 0; i < hooks_.size(); ++i) {
      const auto& rules = hooks_[i].core.constraints.rules;
      for (std::size_t k = 0; k < rules.size(); ++k) {
        for (const auto& finding : checker.Check({{rules[k]}, false, {}})) {
          Add(documents_[i], finding.is_sure,
              hooks_[i].path() + ".rules[" + std::to_string(k) + "]",
              hooks_[i].name() + " has a rule that matches nothing: " + finding.text, finding.hint);
        }
      }
    }
  }

  void Add(const input::Document& document, bool is_error, const std::string& path,
           const std::string& text, const std::string& fix) {
    base::Error error(base::ErrorCode::kInvalid, text, path);
    error.span = document.LocateField(path);
    error.hint = fix;
    if (!is_error) {
      report_.sink().Warning(error);
      return;
    }
    const std::size_t before = report_.sink().errors();
    report_.sink().Error(error);
    risks_ += report_.sink().errors() - before;
  }

  const Args& args_;
  CheckReport report_;
  base::Arena arena_;
  Inputs inputs_;
  std::shared_ptr<const engine::Snapshot> snapshot_;
  std::vector<webhooks::Hook> hooks_;
  std::vector<doc::Value> daemon_sets_;
  std::vector<input::Document> documents_;  // of each hook
  std::size_t count_ = 0;                   // configurations
  std::size_t risks_ = 0;                   // that are errors
};

}  // namespace

int RunWebhooksCheck(const Args& args) { return WebhooksCheckRun(args).Run(); }

}  // namespace portcullis::cli
