#include "server/cluster_link.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "background/switches.h"

namespace portcullis::server {

ClusterLink::ClusterLink(uv_loop_t* loop, kube::ApiServer server, const ServerOptions& options,
                         ServerState& state, std::function<void()> changed,
                         std::function<void()> fetched)
    : client_(loop, std::move(server), state.budgets.lists),
      fetcher_(client_, std::move(fetched)),
      watch_(client_, state.log, state.sources,
             {options.native, options.kyverno_compat, std::move(changed),
              [this](const std::string& path) {
                if (status_) status_->OnPolicyChanged(path);
              },
              state.budgets.cache, options.kyverno_config_namespace, options.kyverno_config_name,
              [&state](bool is_missing) { state.lacks_kyverno_config = is_missing; },
              options.service ? background::SwitchesPath(options.service->service_namespace,
                                                         options.service->service_name)
                              : std::string()}),
      complaints_(state.log, state.registration.troubles, "the webhooks cannot be registered",
                  "a problem with registering the webhooks is resolved"),
      publisher_(state.publisher),
      entries_(loop, state, std::bind_front(&ClusterLink::OnEntryRefreshed, this)),
      grants_(options.service ? options.service->service_namespace : std::string()) {
  state.cluster->submit = std::bind_front(&lookup::Fetcher::Submit, &fetcher_);
  state.catch_up = [this] { return watch_.CatchUp(); };
  if (options.service && options.controllers.role != controllers::Role::kWorker)
    StartControllers(options, state);
  if (options.service && options.kyverno_compat && !options.observe) WatchKyverno(options, state);
}

void ClusterLink::WatchKyverno(const ServerOptions& options, ServerState& state) {
  if (manager_) manager_->WaitForKyverno(true);
  kyverno_.emplace(client_, state.log, [this, &options, &state] {
    // A tenant could create a Lease with the same name, so only Leases in Kyverno's namespace pause
    // the controllers.
    const auto is_held = [&](std::string_view lease) {
      return kyverno_->Holds(options.kyverno_namespace, lease);
    };
    state.is_kyverno_running = kyverno_->is_running();
    state.waits_for_kyverno =
        std::ranges::any_of(controllers::KyvernoLeasesFor(options.controllers), is_held);
    if (manager_) manager_->WaitForKyverno(is_held(controllers::kKyvernoAdmissionLease));
  });
}

void ClusterLink::StartControllers(const ServerOptions& options, ServerState& state) {
  const webhooks::WebhookTarget& service = *options.service;
  manager_.emplace(client_, complaints_, service.service_namespace, service.service_name,
                   [&state] { return state.StartCatchUp(); });
  if (options.tuning.paused) manager_->StayPaused();
  if (!options.observe) {
    status_.emplace(
        *manager_, state.log, std::bind_front(&ClusterWatch::Find, &watch_),
        options.controllers.reports, options.tuning.controllers_account,
        [this, &state] { return InstalledOf(*state.permissions, *UpdateGeneration()); },
        &state.other_writers);
  }
  state.own_accounts = "system:serviceaccount:" + service.service_namespace + ":";
  state.permissions = {options.controllers,
                       options.tuning,
                       options.kyverno_compat,
                       world::ExceptionSettings::OfServer(options.exception_namespaces,
                                                          options.self_service_exceptions),
                       options.registry,
                       options.ignore_failures,
                       options.secret_parameters};
  manager_->election().Share(kConfigCopyAnnotation, [this](std::string_view copy) {
    const std::string& own = watch_.config_copy();
    return own.empty() || !manager_->election().leads() ? std::string(copy) : own;
  });
  if (options.controllers.native_policies)
    native_.emplace(*manager_, state.log, [this] { registration_->Update(); });

  controllers::RegistrationOptions registration;
  registration.service_namespace = service.service_namespace;
  registration.service_name = service.service_name;
  registration.owner = options.webhook_owner;
  registration.fails_open = options.observe;
  registration.other_writers = &state.other_writers;
  registration.certificate_life = options.certificate_life;
  registration.key_rotation = options.key_rotation;
  registration.has_certificate = !options.certificate_file.empty();
  registration.authority_file = options.authority_file;
  if (registration.has_certificate && registration.authority_file.empty()) {
    registration.authority_file =
        (std::filesystem::path(options.certificate_file).parent_path() / "ca.crt").string();
  }
  registration.loaded = [this] {
    if (!native_) return Loaded();
    // A new leader may have caught up before OnLoaded() is called, so the latest state is passed on
    // here too.
    native_->OnLoaded(Loaded());
    return native_->state();
  };
  registration.registered = [this](std::shared_ptr<const controllers::LoadedState> registered) {
    if (native_) native_->OnRegistered(*registered);
    if (status_) status_->OnRegistered(std::move(registered));
  };
  registration_.emplace(*manager_, std::move(registration), state.log, complaints_,
                        state.registration, state.identity);
  if (options.client_authority_file.empty()) state.paths = &registration_->paths();
}

std::shared_ptr<const controllers::LoadedState> ClusterLink::Loaded() const {
  const std::shared_ptr<const Generation> generation = publisher_.current();
  return generation == nullptr ? nullptr : generation->for_controllers;
}

const Generation* ClusterLink::UpdateGeneration() {
  const auto before = std::exchange(generation_, publisher_.current());
  if (before == generation_) return generation_.get();
  const bool has_new_grants = grants_.HaveChanged(*generation_->cache);
  if (before != nullptr &&
      (has_new_grants || before->cache->allowed != generation_->cache->allowed ||
       before->unreadable != generation_->unreadable))
    status_->OnInstallationChanged();
  return generation_.get();
}

void ClusterLink::OnEntryRefreshed(const std::string& name) {
  if (!status_) return;
  const auto loaded = Loaded();
  const std::string place = "GlobalContextEntry " + name;
  for (const auto& [path, entry] : loaded->policies) {
    if (entry.object->place == place) status_->OnEntryRefreshed(path);
  }
}

void ClusterLink::OnLoaded() {
  entries_.OnLoaded();
  if (!manager_) return;
  if (status_) UpdateGeneration();
  manager_->OnProgress();
  registration_->Update();
}

}  // namespace portcullis::server
