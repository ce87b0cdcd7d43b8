#include "controllers/registration/registration.h"

#include <algorithm>
#include <ctime>
#include <utility>

#include "base/small_file.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"
#include "webhooks/probe.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

constexpr std::uint64_t kAfterRefusal = 1'500;

// How many milliseconds API servers may take to learn of a change of their configurations.
std::uint64_t Propagation(std::chrono::milliseconds life) {
  constexpr std::chrono::milliseconds kLongest = std::chrono::minutes(1);
  constexpr int kShare = 30;
  return static_cast<std::uint64_t>(std::min(life / kShare, kLongest).count());
}

}  // namespace

Registration::Registration(Manager& manager, RegistrationOptions options, telemetry::Log& log,
                           telemetry::Complaints& complaints, RegistrationStatus& status,
                           transport::IdentityHolder& identity)
    : options_(std::move(options)),
      service_(options_.service_namespace + "/" + options_.service_name),
      host_(options_.service_name + "." + options_.service_namespace + ".svc"),
      manager_(manager),
      log_(log),
      status_(status),
      identity_(identity),
      complaints_(complaints),
      client_(manager.client()),
      election_(manager.election()),
      gate_(identity, host_),
      paths_(manager, options_.service_namespace, options_.service_name, options_.key_rotation),
      started_(uv_now(client_.loop())),
      weakened_(log, status.weakened, "the API server weakens a webhook",
                "a webhook is no longer weakened"),
      probe_(manager, log, status.not_called, ProbeOptions()),
      has_identity_(options_.has_certificate) {
  status_.wanted = true;
  manager.OnBeat([this] { OnBeat(); });
  election_.Share(AuthorityClaims::kAnnotation, [this](std::string_view claims) {
    FollowTrust();
    return claims_.Update(claims, gate_.Needed(), client_.clock().NowSeconds());
  });
  for (std::size_t i = 0; i < webhooks_.size(); ++i) {
    webhooks_[i].watch = std::make_unique<kube::ObjectWatch>(
        client_, complaints_, std::string(kWebhookKinds[i].folder), options_.service_name,
        [this, i] {
          webhooks_[i].bundles.reset();
          paths_.OnStored(i, webhooks_[i].watch->text());
          election_.Hurry();
        });
  }
  if (!options_.owner.empty())
    owners_.emplace(client_, log_, options_.owner, [this] { election_.Hurry(); });
  if (options_.has_certificate) return;
  secret_ = std::make_unique<kube::ObjectWatch>(
      client_, complaints_, "/api/v1/namespaces/" + options_.service_namespace + "/secrets",
      options_.service_name + "-certificate", [this] { OnSecret(); });
}

WebhookProbe::Options Registration::ProbeOptions() {
  const Configuration* validating = &webhooks_.back();
  const std::string name = webhooks::ProbeWebhookName(options_.service_name);
  const auto is_registered = [this, validating, name] {
    // A replica can lead before it has read the configuration, and must keep a known failure.
    if (!validating->watch->is_known()) return !not_called_.empty();
    base::Arena arena;
    const Value stored = json::Parse(validating->watch->text(), arena).value_or(Value::EmptyMap());
    return IsOurs(stored, service_) &&
           std::ranges::any_of(doc::Items(stored, "webhooks"),
                               [&](const Value& hook) { return hook.StringAt("name") == name; });
  };
  const auto is_weakened = [validating, name] {
    return validating->writer && validating->writer->IsWeakened(name);
  };
  const auto changed = [this](const std::string& problem) {
    if (std::exchange(not_called_, problem) == problem) return;
    // The status must not wait for KeepWebhooks, which stops at an expired certificate.
    const auto state = std::exchange(registered_from_, {}).lock();
    if (state != nullptr && manager_.may_write() && !election_.is_off())
      TellRegistered(state, shortfalls_);
  };
  return {options_.service_namespace,
          options_.service_name,
          status_.port,
          is_registered,
          is_weakened,
          changed};
}

// Generations come with each change of an object that policies read; few need other webhooks.
void Registration::Update() {
  const std::shared_ptr<const LoadedState> state = options_.loaded();
  if (state != std::exchange(seen_, state) && (led_ || !status_.done)) election_.Hurry();
}

// ---- all replicas -------------------------------------------------------------------------------

void Registration::OnSecret() {
  base::Arena arena;
  const std::string& text = secret_->text();
  const Value secret = text.empty() ? Value::EmptyMap() : *json::Parse(text, arena);
  const SharedCertificates found = CertificatesIn(secret);
  is_foreign_ = !text.empty() && !IsOurs(secret, service_);
  is_lost_ = false;
  check_again_ = 0;
  std::string problem;
  if (has_identity_ && found.shown == certificates_.shown) {
    certificates_ = found;
  } else if (auto made = transport::TlsIdentity::FromPem(found.shown.certificate, found.shown.key);
             made.ok()) {
    log_.Write(telemetry::Level::kInfo, "loaded the certificate from the Secret",
               {{"expires", (*made)->expires()}});
    if (std::exchange(has_identity_, true)) {
      identity_.Offer(std::move(made).value());
    } else {
      identity_.Set(std::move(made).value());
    }
    certificates_ = found;
  } else if (has_identity_) {
    // Replicas go on with what they have, for API servers trust that.
    is_lost_ = true;
    problem = found.shown.certificate.empty()
                  ? "the Secret has no certificate: the old one is served until a new one is issued"
                  : made.error().message;
  } else {
    certificates_ = {found.authorities, {}, found.next};
    if (is_foreign_ || !found.shown.certificate.empty()) problem = made.error().message;
  }
  complaints_.Tell("certificate in " + secret_->path(), problem);
  election_.Hurry();
}

bool Registration::FollowTrust() {
  if (!has_identity_) return false;
  std::set<std::string> bundles;
  for (Configuration& one : webhooks_) {
    if (!one.watch->is_known() && !one.watch->has_failed()) return false;
    // A writer puts its responses into the watch, which reports no change for them.
    if (!one.bundles || one.writer) one.bundles = BundlesIn(one.watch->text(), service_);
    bundles.insert(one.bundles->begin(), one.bundles->end());
  }
  gate_.Update(Authorities(), std::move(bundles), uv_now(client_.loop()));
  complaints_.Tell("newest certificate", gate_.problem());
  return gate_.is_open();
}

void Registration::OnBeat() {
  const bool leads = election_.leads();
  if (leads != std::exchange(led_, leads)) {
    log_.Write(telemetry::Level::kInfo, leads ? "this replica registers the webhooks"
                                              : "this replica no longer registers the webhooks");
    trusted_since_ = 0;
    target_ = nullptr;
    for (Configuration& one : webhooks_) {
      one.writer.reset();
      one.bundles.reset();
    }
  }
  const bool is_writing =
      writes_secret_ || std::ranges::any_of(webhooks_, [](const Configuration& one) {
        return one.writer && one.writer->is_writing();
      });
  const bool is_done = leads ? !is_writing && KeepCertificates() && KeepWebhooks()
                             : election_.is_decided() || HasWebhooks();
  // A leader whose certificate is given issues none, and this replica is to replace it.
  constexpr std::uint64_t kLeaderIssuesWithin = 5'000;
  if (!leads && !status_.done && !is_writing && election_.is_decided() &&
      uv_now(client_.loop()) - started_ >= kLeaderIssuesWithin)
    KeepCertificates();
  // Once ready, always ready: what happens later does not make the answers worse.
  if (FollowTrust() && is_done) status_.done = true;
  Report();
}

bool Registration::HasWebhooks() const {
  const std::shared_ptr<const LoadedState> state = options_.loaded();
  if (state == nullptr) return false;
  if (election_.is_off()) return true;
  for (std::size_t i = 0; i < webhooks_.size(); ++i) {
    if (webhooks_[i].watch->text().empty() &&
        !WantedConfiguration(state, kWebhookKinds[i], options_.fails_open).whole().empty())
      return false;
  }
  return true;
}

void Registration::Report() {
  status_.leads = led_;
  if (election_.is_off() == status_.is_off.exchange(election_.is_off())) return;
  log_.Write(telemetry::Level::kWarning,
             election_.is_off() ? "the webhooks are switched off: the emergency stop is on"
                                : "the webhooks are switched on again",
             {{"annotation", kube::kSwitch}});
}

// ---- the one that leads -------------------------------------------------------------------------

bool Registration::KeepCertificates() {
  if (options_.has_certificate) return true;
  if (!secret_->is_known()) return false;
  const std::uint64_t now = uv_now(client_.loop());
  if (is_foreign_ || now < write_secret_at_ || now < check_again_) return has_identity_;
  const std::string& service = options_.service_name;
  const std::string in_namespace = service + "." + options_.service_namespace;
  const std::string names[] = {in_namespace + ".svc", in_namespace, service};
  CertificateNeed need{names, options_.certificate_life, std::time(nullptr)};
  need.early = is_lost_;
  need.trusted = trusted_since_ != 0 && trusted_ == certificates_.authorities &&
                 now - trusted_since_ >= Propagation(options_.certificate_life);
  const base::Result<SharedCertificates> next = NextCertificates(certificates_, need);
  complaints_.Tell("issuing a certificate", next.ok() ? std::string() : next.error().message);
  base::Arena arena;
  const std::string& text = secret_->text();
  const Value found = text.empty() ? Value::EmptyMap() : *json::Parse(text, arena);
  if (!next.ok()) return has_identity_;
  if (*next == CertificatesIn(found)) {
    // Parsing them at every beat would be a quarter of an idle leader's CPU time.
    const std::chrono::milliseconds life = options_.certificate_life;
    if (certificates_.next.certificate.empty())
      check_again_ =
          now + std::min<std::uint64_t>(static_cast<std::uint64_t>(life.count()) / 1000, 60'000);
    return has_identity_;
  }
  doc::MapBuilder secret(found);
  if (text.empty()) {
    const std::string name = service + "-certificate";
    const doc::MapEntry labels[] = {
        {Value::String("app.kubernetes.io/part-of"), Value::String("portcullis")}};
    const doc::MapEntry metadata[] = {{Value::String("name"), doc::MakeString(arena, name)},
                                      {Value::String("labels"), doc::MakeMap(arena, labels)}};
    secret.Set("metadata", doc::MakeMap(arena, metadata));
  }
  secret.Set("apiVersion", Value::String("v1"));
  secret.Set("kind", Value::String("Secret"));
  secret.Set("data", SecretData(*next, arena));
  WriteSecret(text.empty() ? "POST" : "PUT", json::ToString(secret.Build(arena)));
  return false;
}

std::string Registration::Authorities() {
  if (!options_.has_certificate) return certificates_.authorities;
  if (options_.authority_file.empty()) return {};
  base::Result<std::string> text = base::ReadSmallFile(options_.authority_file);
  complaints_.Tell(options_.authority_file,
                   text.ok() || !led_
                       ? std::string()
                       : "cannot set the webhook's caBundle: " + text.error().message);
  return text.ok() ? std::move(text).value() : std::string();
}

bool Registration::IsTrusted(const std::string& authorities) {
  if (!options_.has_certificate || authorities.empty()) return true;
  std::string problem = RefusalBy(authorities, *identity_.Get(), host_);
  // The one that is shown may have expired, or the files may have changed in two steps.
  if (const auto offered = identity_.offered(); offered != nullptr && !problem.empty())
    problem = RefusalBy(authorities, *offered, host_);
  complaints_.Tell("certificate", problem.empty() ? std::string()
                                                  : "no webhook is registered or changed: the API "
                                                    "server would reject the certificate for " +
                                                        host_ + ": " + problem);
  return problem.empty();
}

// Asked once: who removes the Service later knows what was behind it.
bool Registration::HasService() {
  if (has_service_) return true;
  const std::uint64_t now = uv_now(client_.loop());
  if (now < look_again_) return false;
  look_again_ = now + kAfterRefusal;
  client_.Send({.target = "/api/v1/namespaces/" + options_.service_namespace + "/services/" +
                          options_.service_name},
               [this](const kube::ApiAnswer& answer) {
                 // Without the right to look nobody knows, and the name is taken as it is.
                 has_service_ = answer.ok() || (answer.is_refused() && !answer.is_absent());
                 complaints_.Tell("service " + service_,
                                  answer.is_absent()
                                      ? "no webhook is registered: there is no such Service"
                                  : has_service_ ? std::string()
                                                 : answer.problem);
                 if (has_service_) election_.Hurry();
               });
  return false;
}

bool Registration::KeepWebhooks() {
  using Progress = ConfigurationWriter::Progress;
  const bool is_off = election_.is_off();
  if (!is_off && (!manager_.may_write() || (owners_ && owners_->AreBeingRemoved()))) return false;
  const bool is_known = std::ranges::all_of(
      webhooks_, [](const Configuration& one) { return one.watch->is_known(); });
  if (target_ == nullptr) target_ = options_.loaded();
  if (target_ == nullptr || !is_known) return false;
  const std::string authorities = Authorities();
  const std::string bundle = authorities.empty() ? authorities : claims_.Bundle(authorities);
  if (!is_off && (!IsTrusted(bundle) || !HasService())) return false;
  const ConfigurationWriter::Wish wish{is_off ? nullptr : target_, bundle,
                                       owners_ ? owners_->References() : OwnerReferences(),
                                       is_off ? std::string() : paths_.Secret()};
  if (!is_off && wish.secret.empty()) return false;
  Shortfalls shortfalls;
  bool is_searching = false;
  bool is_delayed = false;
  for (std::size_t i = 0; i < webhooks_.size(); ++i) {
    std::optional<ConfigurationWriter>& writer = webhooks_[i].writer;
    if (!writer) {
      writer.emplace(
          ConfigurationWriter::Context{manager_, log_, complaints_, weakened_,
                                       options_.other_writers, service_, options_.fails_open},
          kWebhookKinds[i], *webhooks_[i].watch);
    }
    const Progress progress = writer->Keep(wish);
    if (progress == Progress::kWriting) return false;
    is_searching = is_searching || progress == Progress::kSearching;
    is_delayed = is_delayed || progress == Progress::kDelayed;
    shortfalls[i] = writer->ShortfallAt(progress);
  }
  if (is_searching) return false;
  const std::shared_ptr<const LoadedState> written = std::exchange(target_, nullptr);
  if (!is_off) TellRegistered(written, std::move(shortfalls));
  if (written != options_.loaded()) election_.Hurry();
  if (is_delayed) {
    trusted_since_ = 0;
  } else if (trusted_since_ == 0 || trusted_ != authorities) {
    trusted_ = authorities;
    trusted_since_ = uv_now(client_.loop());
  }
  return true;
}

void Registration::TellRegistered(const std::shared_ptr<const LoadedState>& state,
                                  Shortfalls shortfalls) {
  if (state != registered_from_.lock() || shortfalls != shortfalls_) {
    registered_from_ = state;
    shortfalls_ = std::move(shortfalls);
    auto out = std::make_shared<LoadedState>();
    for (const auto& [path, policy] : state->policies) {
      const std::string& name = policy.object->place;
      const auto waits = [&](const Shortfall& one) { return one.pending.contains(name); };
      if (std::ranges::any_of(shortfalls_, waits)) continue;
      LoadedState::Policy& copy = out->policies[path] = policy;
      if (!policy.native.is_enforced || policy.native.is_partial) copy.not_called = not_called_;
      for (const Shortfall& one : shortfalls_) {
        if (one.unregistered.contains(name)) copy.unregistered = one.unregistered.at(name);
        if (one.weakened.contains(name)) copy.weakened = one.weakened.at(name);
      }
    }
    registered_ = std::move(out);
  }
  options_.registered(registered_);
}

void Registration::WriteSecret(std::string_view method, const std::string& body) {
  writes_secret_ = true;
  client_.Send({.target = method == "POST" ? secret_->folder() : secret_->path(),
                .method = method,
                .body = body},
               [this, method](const kube::ApiAnswer& answer) { OnSecretWritten(method, answer); });
}

void Registration::OnSecretWritten(std::string_view method, const kube::ApiAnswer& answer) {
  writes_secret_ = false;
  // Somebody else was faster: what there is now decides what is to be done.
  const bool is_late = answer.is_conflict() || (answer.is_absent() && method != "POST");
  complaints_.Tell("write " + secret_->path(), is_late ? std::string() : answer.problem);
  if (!answer.ok()) {
    if (!is_late)
      write_secret_at_ = uv_now(client_.loop()) + std::max(kAfterRefusal, answer.retry_after);
    return secret_->Refresh();
  }
  log_.Write(telemetry::Level::kInfo, "wrote a managed object",
             {{"method", method}, {"path", secret_->path()}});
  secret_->Put(answer.object);
  OnSecret();
}

}  // namespace portcullis::controllers
