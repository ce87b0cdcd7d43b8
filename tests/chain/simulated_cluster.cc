#include "simulated_cluster.h"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/evaluate.h"
#include "json/json.h"
#include "webhooks/dispatch.h"
#include "webhooks/post.h"

namespace portcullis::chain {
namespace {

std::vector<input::InputFile> FilesOf(const std::vector<doc::Value>& documents,
                                      base::Arena& arena) {
  std::vector<input::InputFile> out;
  for (const doc::Value& document : documents)
    out.push_back(input::TextInput(std::to_string(out.size()) + ".json",
                                   arena.CopyString(json::ToString(document))));
  return out;
}

world::Options WholeCluster(world::Options options) {
  options.whole_cluster = true;
  options.mode = policy::LoadMode::kApiServer;
  return options;
}

// Chooses the policies of a call as server::Attempt does.
class Selection final : public webhooks::RequestSetup {
 public:
  Selection(const server::Routing& routing, const webhooks::Endpoint& endpoint)
      : routing_(routing), endpoint_(endpoint) {}

  bool Prepare(const match::AdmissionRequest& request, engine::Options& options) override {
    routed_.emplace(routing_, endpoint_, request);
    options.only = [this](const policy::PolicyInfo& policy) {
      const bool is_included = routed_->Includes(policy);
      if (is_included && policy.ns.empty()) asked_.insert(policy.name);
      return is_included;
    };
    return true;
  }
  bool needs_conversion() const { return routed_->NeedsConversion(); }
  // The cluster-wide policies that may match the request.
  const std::set<std::string>& asked() const { return asked_; }

 private:
  const server::Routing& routing_;
  const webhooks::Endpoint& endpoint_;
  std::optional<server::RoutedPolicies> routed_;
  std::set<std::string> asked_;
};

}  // namespace

bool IsAnnounced(const Outcome& got, const engine::Answer& wanted) {
  return got.message.find("is forbidden: expression") != std::string::npos &&
         std::ranges::any_of(wanted.rows, [](const policy::ResultRow& row) {
           return row.outcome == policy::Outcome::kWarn &&
                  row.message.starts_with("the API server may deny");
         });
}

World::World(const std::vector<doc::Value>& documents, world::Options options)
    : stream(FilesOf(documents, texts), {input::kKeepAll}),
      builder(WholeCluster(std::move(options))) {
  for (input::Document document; stream.Next(&document);) {
    const bool is_object =
        document.kind == "Namespace" || document.kind == "CustomResourceDefinition";
    builder.Add(document, is_object ? world::Given::kObject : world::Given::kPolicy);
  }
  snapshot = builder.Build();
}

SimulatedCluster::SimulatedCluster(const std::vector<doc::Value>& objects,
                                   const std::vector<doc::Value>& policies,
                                   const webhooks::WebhookTarget& target,
                                   engine::KnownDocuments& known) {
  std::vector<doc::Value> documents = objects;
  documents.insert(documents.end(), policies.begin(), policies.end());
  world::Options options;
  options.known = &known;
  options.exceptions = {.namespaces = {"policy-exceptions"}, .self_service = true};
  served_.emplace(documents, options);
  input::Diagnostics notes;
  current_.emplace(served_->builder, served_->snapshot, target, notes);
  outdated_.emplace(served_->builder, served_->snapshot, std::nullopt, notes);
  documents = objects;
  std::erase_if(documents,
                [](const doc::Value& one) { return one.StringAt("kind") == "PolicyException"; });
  for (const std::string& text : current_->configurations())
    documents.push_back(*json::Parse(text, arena_));
  options.known = nullptr;
  options.more_policies = [this] { return webhooks::NewHookLoader(*this); };
  api_server_.emplace(documents, options);
  for (World* world : {&*served_, &*api_server_}) {
    for (const world::PolicySource& source : world->builder.policies().all()) {
      if (!source.report.errors.empty()) problem_ = source.report.errors.front().message;
    }
  }
}

Outcome SimulatedCluster::Send(const match::AdmissionRequest& request, Server server,
                               base::Arena& arena) {
  server_ = server;
  outcome_ = {};
  elapsed = 0;
  const engine::Answer answer = engine::Evaluate(*api_server_->snapshot, request, {}, arena);
  outcome_.allowed = answer.allowed;
  outcome_.object = answer.object;
  outcome_.message = answer.status.message;
  outcome_.milliseconds = elapsed;
  return outcome_;
}

webhooks::HookReply SimulatedCluster::Post(const webhooks::HookCall& call) {
  ++(call.hook.mutating ? outcome_.mutating_calls : outcome_.validating_calls);
  webhooks::HookReply out;
  if (server_ == Server::kDown) out.failure = "connection refused";
  if (server_ == Server::kSilent) out.milliseconds = kDeadline;
  if (server_ == Server::kDown || server_ == Server::kSilent) return out;
  const auto endpoint = webhooks::Endpoint::Parse(call.url.substr(call.url.find("/admit")));
  Selection selection(server_ == Server::kCurrent ? *current_ : *outdated_, *endpoint);
  webhooks::PostOptions options;
  options.setup = &selection;
  base::Arena arena;
  const std::string body = json::ToString(call.review);
  const webhooks::Reply reply =
      webhooks::AnswerPost(*served_->snapshot, *endpoint, body, options, arena);
  if (!reply.answer.unconverted.empty() && selection.needs_conversion())
    outcome_.is_unconverted = true;
  if (!reply.answer.unconverted.empty() && endpoint->route() &&
      endpoint->route()->call == webhooks::Route::Call::kAgain)
    outcome_.lacks_second_run = true;
  for (const std::string& policy : selection.asked()) {
    int& shortest = outcome_.timeouts.try_emplace(policy, call.hook.timeout_seconds).first->second;
    shortest = std::min(shortest, call.hook.timeout_seconds);
  }
  out.http_status = reply.http_status;
  out.body = reply.body;
  return out;
}

}  // namespace portcullis::chain
