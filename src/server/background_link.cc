#include "server/background_link.h"

#include <memory>
#include <set>
#include <string>
#include <utility>

namespace portcullis::server {
namespace {

// Returns the policies in force and their settings, in the form that the controllers use. Returns
// null before the first load.
background::ViewPtr ViewOf(const ServerOptions& options, const ServerState& state) {
  const std::shared_ptr<const Generation> generation = state.publisher.current();
  if (generation == nullptr) return nullptr;
  const Settings& settings = *generation->settings;
  const webhooks::WebhookTarget target = settings.Completed(*options.service);
  auto view = std::make_shared<background::PolicyView>();
  view->catalog = generation->catalog;
  view->cache = generation->cache;
  view->owner = generation->settings;
  view->settings = &settings.kyverno();
  view->filter = &settings.filter();
  view->excluded_namespaces = webhooks::ExcludedNamespaces(target);
  view->own_namespace = target.service_namespace;
  view->selectors = target.filter;
  view->types_for = std::bind_front(&CrdSchemas::TypesFor, generation->schemas);
  view->memory = state.budgets.policy_memory / 2;
  view->kyverno_compat = options.kyverno_compat;
  view->stops_predicting = options.stops_predicting;
  view->success_events = options.tuning.success_events || settings.success_events();
  view->success_actions = settings.success_actions();
  return view;
}

std::unique_ptr<background::ClusterClient> NewBackgroundClient(kube::ApiServer server,
                                                               const ServerState& state) {
  auto client = std::make_unique<background::ClusterClient>(
      std::move(server), state.log, state.budgets.look_ups, state.budgets.lists);
  lookup::ClusterAccess& access = client->access();
  access.allowed = state.cluster->allowed;
  access.cached = state.cluster->cached;
  access.secret_parameters = true;  // No client of the webhook sees what the controllers read.
  access.polled = state.cluster->polled;
  access.remote = state.cluster->remote;
  return client;
}

}  // namespace

BackgroundLink::BackgroundLink(uv_loop_t* loop, kube::ApiServer server,
                               const ServerOptions& options, ServerState& state,
                               std::function<void()> recorded)
    : recorded_(loop, std::move(recorded)),
      runtime_(
          {options.controllers, options.tuning, options.service->service_namespace,
           options.service->service_name, options.native, &state.other_writers,
           state.kyverno_metrics.get(), options.kyverno_compat ? &state.waits_for_kyverno : nullptr,
           state.budgets.watches, state.budgets.look_ups},
          NewBackgroundClient(std::move(server), state), state.log,
          [&state] { return state.StartCatchUp(); },
          [&options, &state] { return ViewOf(options, state); }, [this] { recorded_.Send(); }) {
  state.background = &runtime_;
}

}  // namespace portcullis::server
