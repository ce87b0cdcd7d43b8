#include "controllers/registration/registration.h"

#include <algorithm>
#include <ctime>
#include <utility>

#include "base/small_file.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"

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

Value FailingOpen(const Value& configuration, base::Arena& arena) {
  std::vector<Value> hooks;
  for (const Value& hook : doc::Items(configuration, "webhooks"))
    hooks.push_back(doc::WithEntry(arena, hook, "failurePolicy", Value::String("Ignore")));
  return doc::WithEntry(arena, configuration, "webhooks", doc::MakeList(arena, hooks));
}

// `migrate status` reads it. The failure policies do not tell, because policies may choose Ignore.
Value WithMode(const Value& configuration, std::string_view mode, base::Arena& arena) {
  return kube::WithAnnotation(configuration, "portcullis/mode", mode, arena);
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
      started_(uv_now(client_.loop())),
      has_identity_(options_.has_certificate) {
  status_.wanted = true;
  manager.OnBeat([this] { OnBeat(); });
  election_.Share(AuthorityClaims::kAnnotation, [this](std::string_view claims) {
    FollowTrust();
    return claims_.Update(claims, gate_.Needed(), std::time(nullptr));
  });
  for (std::size_t i = 0; i < webhooks_.size(); ++i) {
    webhooks_[i].watch = std::make_unique<kube::ObjectWatch>(client_, complaints_,
                                                             std::string(kWebhookKinds[i].folder),
                                                             options_.service_name, [this, i] {
                                                               webhooks_[i].bundles.reset();
                                                               election_.Hurry();
                                                             });
  }
  if (options_.has_certificate) return;
  secret_.watch = std::make_unique<kube::ObjectWatch>(
      client_, complaints_, "/api/v1/namespaces/" + options_.service_namespace + "/secrets",
      options_.service_name + "-certificate", [this] { OnSecret(); });
}

// Generations come with each change of an object that policies read; few need other webhooks.
void Registration::Update() {
  const std::shared_ptr<const LoadedState> state = options_.loaded();
  if (state != std::exchange(seen_, state) && (led_ || !status_.done)) election_.Hurry();
}

// ---- all replicas -------------------------------------------------------------------------------

void Registration::OnSecret() {
  base::Arena arena;
  const std::string& text = secret_.watch->text();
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
  complaints_.Tell("certificate in " + secret_.watch->path(), problem);
  election_.Hurry();
}

bool Registration::FollowTrust() {
  if (!has_identity_) return false;
  std::set<std::string> bundles;
  for (Written& one : webhooks_) {
    if (!one.watch->is_known() && !one.watch->has_failed()) return false;
    if (!one.bundles) one.bundles = BundlesIn(one.watch->text(), service_);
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
  }
  const bool is_done = leads ? !writing_ && KeepCertificates() && KeepWebhooks()
                             : election_.is_decided() || HasWebhooks();
  // A leader whose certificate is given issues none, and this replica is to replace it.
  constexpr std::uint64_t kLeaderIssuesWithin = 5'000;
  if (!leads && !status_.done && !writing_ && election_.is_decided() &&
      uv_now(client_.loop()) - started_ >= kLeaderIssuesWithin)
    KeepCertificates();
  // Once ready, always ready: what happens later does not make the answers worse.
  if (FollowTrust() && is_done) status_.done = true;
  Report();
}

std::string Registration::Wanted(const LoadedState& state, std::size_t number) const {
  if (election_.is_off()) return {};
  for (const std::string& configuration : state.webhooks) {
    base::Arena arena;
    const Value read = *json::Parse(configuration, arena);
    if (read.StringAt("kind") == kWebhookKinds[number].kind)
      return json::ToString(options_.fails_open
                                ? WithMode(FailingOpen(read, arena), "observe", arena)
                                : WithMode(read, "enforce", arena));
  }
  return {};
}

bool Registration::HasWebhooks() const {
  const std::shared_ptr<const LoadedState> state = options_.loaded();
  if (state == nullptr) return false;
  for (std::size_t i = 0; i < webhooks_.size(); ++i) {
    if (!Wanted(*state, i).empty() && webhooks_[i].watch->text().empty()) return false;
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
  if (!secret_.watch->is_known()) return false;
  const std::uint64_t now = uv_now(client_.loop());
  if (is_foreign_ || Waits(secret_) || now < check_again_) return has_identity_;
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
  const std::string& text = secret_.watch->text();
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
  Write(secret_, text.empty() ? "POST" : "PUT", json::ToString(secret.Build(arena)));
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
  if (!manager_.may_write() && !election_.is_off()) return false;
  const bool is_known = std::all_of(webhooks_.begin(), webhooks_.end(),
                                    [](const Written& one) { return one.watch->is_known(); });
  if (target_ == nullptr) target_ = options_.loaded();
  if (target_ == nullptr || !is_known) return false;
  const std::string authorities = Authorities();
  const std::string bundle = authorities.empty() ? authorities : claims_.Bundle(authorities);
  if (!election_.is_off() && (!IsTrusted(bundle) || !HasService())) return false;
  for (std::size_t i = 0; i < webhooks_.size(); ++i) {
    if (!KeepWebhook(i, Wanted(*target_, i), bundle)) return false;
  }
  const bool is_refused =
      std::any_of(webhooks_.begin(), webhooks_.end(),
                  [this](const Written& one) { return Waits(one) || one.is_contested; });
  const std::shared_ptr<const LoadedState> written = std::exchange(target_, nullptr);
  if (!is_refused && !election_.is_off() && std::ranges::none_of(webhooks_, &Written::is_foreign))
    options_.registered(written);
  if (written != options_.loaded()) election_.Hurry();
  if (is_refused) {
    trusted_since_ = 0;
  } else if (trusted_since_ == 0 || trusted_ != authorities) {
    trusted_ = authorities;
    trusted_since_ = uv_now(client_.loop());
  }
  return true;
}

bool Registration::KeepWebhook(std::size_t number, const std::string& wanted,
                               const std::string& authorities) {
  using Deed = WebhookChange::Deed;
  Written& object = webhooks_[number];
  if (Waits(object)) return true;
  const WebhookChange change =
      ChangeOf(object.rejected.Without(wanted), object.watch->text(), service_, authorities);
  complaints_.Tell("match conditions in " + object.watch->path(), object.rejected.Describe());
  const std::string what = "owner of " + object.watch->path();
  complaints_.Tell(what, change.deed == Deed::kForeign ? "it is not managed by this server" : "");
  object.is_foreign = change.deed == Deed::kForeign;
  if (change.deed == Deed::kNone) complaints_.Tell("write " + object.watch->path(), "");
  object.intent.reset();
  object.is_contested = change.deed == Deed::kReplace && BacksOff(object, wanted + authorities);
  if (object.is_contested) return true;
  switch (change.deed) {
    case Deed::kNone:
    case Deed::kForeign:
      return true;
    case Deed::kCreate:
      Write(object, "POST", change.body);
      return false;
    case Deed::kReplace:
      Write(object, "PUT", change.body);
      return false;
    case Deed::kDelete:
      Write(object, "DELETE", {});
      return false;
  }
  return true;
}

bool Registration::BacksOff(Written& object, const std::string& content) {
  if (options_.other_writers == nullptr) return false;
  base::Arena arena;
  const Value stored = *json::Parse(object.watch->text(), arena);
  const IntendedWrite& write = object.intent.emplace(
      IntendedWrite{WriteType::kWebhooks, object.watch->path(), std::hash<std::string>()(content),
                    std::string(stored.Find("metadata")->StringAt("resourceVersion"))});
  const OtherWriters::Pause pause = options_.other_writers->Ask(write);
  if (pause.is_first) {
    client_.Send({.target = write.object, .accept = kube::kMetadataOnly},
                 [this, write](const kube::ApiAnswer& answer) {
                   options_.other_writers->Blame(write, answer.object);
                 });
  }
  return pause.milliseconds != 0;
}

void Registration::Write(Written& to, std::string_view method, const std::string& body) {
  writing_ = true;
  const bool is_new = method == "POST";
  const std::string path = to.watch->path();
  client_.Send({.target = is_new ? to.watch->folder() : path, .method = method, .body = body},
               [this, &to, path, method, body](const kube::ApiAnswer& answer) {
                 OnWritten(to, path, method, body, answer);
               });
}

void Registration::OnWritten(Written& to, const std::string& path, std::string_view method,
                             const std::string& body, const kube::ApiAnswer& answer) {
  writing_ = false;
  // Somebody else was faster: what there is now decides what is to be done.
  const bool is_late = answer.is_conflict() || (answer.is_absent() && method != "POST");
  complaints_.Tell("write " + path, is_late ? std::string() : answer.problem);
  if (answer.status == 422 && to.rejected.Learn(body, answer.object)) return election_.Hurry();
  if (!answer.ok() && !is_late) {
    to.try_again = uv_now(client_.loop()) + std::max(kAfterRefusal, answer.retry_after);
  }
  if (!answer.ok()) {
    to.watch->Refresh();
    return;
  }
  log_.Write(telemetry::Level::kInfo, "wrote a managed object",
             {{"method", method}, {"path", path}});
  if (to.intent) {
    options_.other_writers->Wrote(*to.intent);
  } else if (options_.other_writers != nullptr) {
    options_.other_writers->Forget({WriteType::kWebhooks, path, 0, {}});
  }
  to.watch->Put(method == "DELETE" ? Value() : answer.object);
  to.bundles.reset();
  if (&to == &secret_) {
    OnSecret();
  } else {
    election_.Hurry();
  }
}

}  // namespace portcullis::controllers
