// `review`: answers AdmissionReviews as the admission webhook does, without a server. The answer on
// standard output is the body that the API server would get.

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "apiserver/complete.h"
#include "base/progress_counter.h"
#include "cli/commands/commands.h"
#include "doc/edit.h"
#include "go/text.h"
#include "go/time.h"
#include "json/json.h"
#include "lookup/outages.h"
#include "pipeline/session/policy_uses.h"
#include "pipeline/session/session.h"
#include "policy/common/context.h"
#include "report/output.h"
#include "webhooks/denied_fields.h"
#include "webhooks/exchange.h"
#include "webhooks/needs.h"
#include "webhooks/post.h"
#include "webhooks/protected_requests.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

// Keeps a request from the same policies as the webhooks of an installation do.
class ReviewSetup final : public webhooks::RequestSetup {
 public:
  ReviewSetup(const engine::Snapshot& snapshot, const provider::Providers& providers,
              const webhooks::Protections& protections, const input::SecretMask& secrets,
              base::Arena& arena)
      : snapshot_(snapshot),
        providers_(providers),
        protections_(protections),
        secrets_(secrets),
        arena_(arena) {}

  bool WantsAuditAnnotations() const override { return true; }
  bool Prepare(const match::AdmissionRequest& request, engine::Options& options) override {
    options.providers = &providers_;
    options.only = [this, concerns = std::move(options.only),
                    facts = protections_.Classify(request)](const policy::PolicyInfo& policy) {
      if (!concerns(policy)) return false;
      if (!protections_.KeepsFrom(policy, facts)) return true;
      spared_.insert(policy.kind + " " + policy.name);
      return false;
    };
    return true;
  }

  void Comment(const match::AdmissionRequest& request, const engine::Options& options,
               engine::Answer& answer) override {
    if (answer.allowed) return;
    webhooks::AddWarnings(
        webhooks::DeniedFields(snapshot_, request, options, answer, secrets_, arena_), answer,
        arena_);
  }

  // The policies that were not asked.
  const std::set<std::string>& spared() const { return spared_; }

 private:
  const engine::Snapshot& snapshot_;
  const provider::Providers& providers_;
  const webhooks::Protections& protections_;
  const input::SecretMask& secrets_;
  base::Arena& arena_;
  std::set<std::string> spared_;
};

using doc::Value;

class ReviewRun {
 public:
  ReviewRun(const Args& args, const webhooks::Endpoint& endpoint)
      : args_(args),
        endpoint_(endpoint),
        secrets_(!args.show_secrets),
        sink_(nullptr, ConsoleOf(args), &secrets_),
        session_(args, sink_) {}

  int Run() {
    session_.Load();
    if (endpoint_.kyverno() == nullptr) protections_ = webhooks::Protections(Needs());
    for (const std::string& path : args_.requests) AnswerFile(path);
    session_.MakeRequests(
        [this](const input::Document& document, const match::AdmissionRequest& request) {
          AnswerManifest(request, document.Locate({}));
        });
    if (!session_.has_user()) uses_.WarnOfUsers(session_.set(), session_.policies(), sink_);
    RunOutcome outcome;
    outcome.input_errors = sink_.errors();
    outcome.failures = refused_;
    outcome.nothing_evaluated = judged_ == 0;
    if (outcome.nothing_evaluated && outcome.input_errors == 0 && !args_.allow_empty) {
      std::fputs("no policy applies to the request\n", stderr);
    }
    return ExitStatus(outcome, args_);
  }

 private:
  // The request of a review alone, as some logs have it.
  static bool IsBareRequest(const Value& document) {
    const Value* kind = document.Find("kind");
    return kind != nullptr && kind->is_map() && document.Find("operation") != nullptr;
  }
  static std::string Wrapped(std::string_view request) {
    return R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":)" +
           std::string(request) + "}";
  }

  // JSON is posted as it is, so that nothing about it is mended. People also write YAML.
  void AnswerFile(const std::string& path) {
    const auto text = pipeline::ReadText(path);
    if (!text.ok()) {
      sink_.Error(text.error());
      return;
    }
    base::SourceSpan place;
    place.file = path;
    if (go::TrimSpace(*text).starts_with('{')) {
      base::Arena arena;
      const auto document = json::Parse(*text, arena);
      Answer(document.ok() && IsBareRequest(*document) ? Wrapped(*text) : *text, place);
      return;
    }
    input::DocumentStream stream({input::TextInput(path, *text)},
                                 {input::kKeepAll, input::Shape::kMaps});
    std::size_t count = 0;
    for (input::Document document; stream.Next(&document); ++count) {
      const std::string body = json::ToString(document.root);
      Answer(IsBareRequest(document.root) ? Wrapped(body) : body, document.Locate({}));
    }
    std::size_t seen = 0;
    sink_.Take(stream.diagnostics(), &seen);
    if (count != 0 || !stream.diagnostics().empty()) return;
    base::Error error(base::ErrorCode::kRequired, "there is no AdmissionReview in the file");
    error.span = place;
    sink_.Error(error);
  }

  // Posts the review that an API server would post about a manifest.
  void AnswerManifest(match::AdmissionRequest request, const base::SourceSpan& place) {
    base::Arena arena;
    const engine::Snapshot& snapshot = session_.snapshot();
    const provider::Clock* clock = snapshot.providers.clock;
    const std::string now = go::FormatRfc3339({clock->NowNanoseconds() / 1'000'000'000, 0});
    const apiserver::ServerFacts facts = apiserver::OfflineFacts(request, now, arena);
    policy::RequestContext context(request, session_.providers(), snapshot.types.get(), arena);
    Value members = webhooks::RequestMembers({true, request.resource, request.kind, {}},
                                             request.object, request.old_object, context);
    // Nobody is not a user without groups: policies about users say the same as in `apply`.
    if (request.user_info.size() == 0) {
      members = doc::WithEntry(arena, members, "userInfo", Value::EmptyMap());
    }
    webhooks::PostOptions options;
    options.object_is_input = true;
    options.defaulting = args_.defaulting;
    options.server = args_.defaulting ? &facts : nullptr;
    options.roles = request.roles;
    options.cluster_roles = request.cluster_roles;
    Answer(json::ToString(webhooks::MakeReview(members, facts.uid, "v1", arena)), place, options);
  }

  void Answer(std::string_view body, const base::SourceSpan& place,
              webhooks::PostOptions options = {}) {
    ReviewSetup setup(session_.snapshot(), session_.providers(), protections_, secrets_, arena_);
    options.setup = &setup;
    lookup::OutageWatch outages(session_.runner());
    options.limits.timer = outages.timer();
    webhooks::Reply reply;
    do {
      arena_.Reset();
      reply = webhooks::AnswerPost(session_.snapshot(), endpoint_, body, options, arena_);
    } while (outages.LeaveOut(reply.answer));
    for (const lookup::Unanswered& item : outages.left_out()) {
      base::Error warning(base::ErrorCode::kIo, NotEvaluated(item));
      warning.span = place;
      warning.hint = "its failurePolicy is Ignore, so it does not keep the request out";
      sink_.Warning(warning);
    }
    const lookup::Unanswered* cause = ReasonForHttpError(outages, reply.answer);
    Print(cause != nullptr ? secrets_.Masked(NotEvaluated(*cause)) : std::string(reply.body));
    if (!reply.problem.empty()) {
      base::Error error(base::ErrorCode::kInvalid, std::string(reply.problem));
      error.span = place;
      if (reply.is_other_kind) error.hint = "pass manifests with -r";
      sink_.Error(error);
    }
    for (const policy::ResultRow& row : reply.answer.rows) {
      if (options.object_is_input) uses_.Note(row, secrets_);
    }
    if (const webhooks::HousekeepingEntry* entry = reply.housekeeping) {
      const std::string text = "no policy is asked, because Kubernetes is tidying up. " +
                               std::string(entry->sender) + ": " + std::string(entry->change);
      report::PrintLine(text, stderr);
      ++judged_;
    }
    for (const std::string& policy : setup.spared()) {
      report::PrintLine(policy + " is not asked about this request, so that it cannot lock you out",
                        stderr);
      ++judged_;
    }
    if (!reply.answer.allowed) ++refused_;
    const webhooks::KyvernoEndpoint* kyverno = endpoint_.kyverno();
    const bool by_policies = kyverno == nullptr || kyverno->asks_policies();
    if (!reply.answer.rows.empty() || !reply.answer.allowed || !by_policies ||
        !outages.left_out().empty())
      ++judged_;
  }

  static std::string NotEvaluated(const lookup::Unanswered& item) {
    return item.policy->kind + " " + item.policy->name + " could not be evaluated: " + item.why;
  }

  std::vector<webhooks::PolicyNeed> Needs() {
    const auto document_of = [this](const policy::PolicyInfo& policy) -> const Value* {
      const world::PolicySource* source = session_.policies().Find(policy.span);
      return source == nullptr ? nullptr : &source->document.root;
    };
    input::Diagnostics unused;
    return webhooks::NeedsOf(session_.snapshot(), document_of, session_.policies().Attached(),
                             unused);
  }

  // The outage for which the server would send an HTTP error in place of `answer`, or null.
  const lookup::Unanswered* ReasonForHttpError(const lookup::OutageWatch& outages,
                                               const engine::Answer& answer) {
    if (outages.left_out().empty() && outages.unanswered().empty()) return nullptr;
    const std::vector<webhooks::PolicyNeed> needs = Needs();
    const auto enforces = [&](const policy::PolicyInfo& policy) {
      const auto need = std::ranges::find(needs, &policy, &webhooks::PolicyNeed::policy);
      return need != needs.end() && (need->can_deny || need->changes);
    };
    const bool fails_closed = endpoint_.fails_open() == false;
    for (const lookup::Unanswered& item : outages.left_out()) {
      if (enforces(*item.policy) && lookup::WithholdsVerdict(*item.policy, answer, fails_closed))
        return &item;
    }
    return fails_closed ? lookup::OnlyReason(outages.unanswered(), answer, enforces) : nullptr;
  }

  void Print(std::string_view body) {
    const auto document = json::Parse(body, arena_);
    std::string text;
    if (args_.format == "yaml" && document.ok()) {
      if (printed_) text = "---\n";
      text += yaml::ToString(*document);
    } else {
      // The same bytes, but for characters that would act on a terminal.
      text = document.ok() && isatty(STDOUT_FILENO) == 1 ? report::JsonText(*document)
                                                         : std::string(body);
      text += '\n';
    }
    printed_ = true;
    base::WriteBesideCounter(text, stdout);
  }

  const Args& args_;
  const webhooks::Endpoint& endpoint_;
  input::SecretMask secrets_;
  DiagnosticSink sink_;
  Session session_;
  webhooks::Protections protections_;  // none for Kyverno's paths
  base::Arena arena_;
  pipeline::PolicyUses uses_;  // for requests about manifests
  std::size_t refused_ = 0;
  std::size_t judged_ = 0;  // answers in which policies had a say
  bool printed_ = false;
};

}  // namespace

int RunReview(const Args& args) {
  const auto endpoint = webhooks::Endpoint::Parse(args.endpoint);
  if (!endpoint) {
    report::PrintLine("error: --endpoint: unknown path \"" + args.endpoint +
                          "\": use /admit/validate, /admit/mutate or a "
                          "Kyverno path",
                      stderr);
    return kExitInput;
  }
  if (args.requests.empty() && args.resources.empty() && args.operation != "DELETE") {
    std::fputs("error: no request given: pass --request FILE or -r RESOURCE\n", stderr);
    return kExitInput;
  }
  return ReviewRun(args, *endpoint).Run();
}

}  // namespace portcullis::cli
