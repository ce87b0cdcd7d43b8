#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_H_

// Makes API servers ask this server: the replicas of a Service share a certificate, and one of them
// keeps the webhook configurations as the policies need them.
//
//   Secret SERVICE-certificate       shared_certificates.h; unless the certificate is given
//   Lease SERVICE                    lease.h: who may write the rest, and the switch for all of it;
//                                    authority_claims.h, known_paths.h
//   ...WebhookConfiguration SERVICE  own_webhooks.h, configuration_writer.h, webhook_owners.h
//
// The replica that leads looks at what there is after each beat of the Lease (election.h), and
// makes at most one change: it then has the Lease once more before the next. What the API server
// refuses is told in log and metrics, and tried again now and then; it never ends the server.
//
// Thread of the loop only.

#include <uv.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "controllers/loaded_state.h"
#include "controllers/manager.h"
#include "controllers/other_writers.h"
#include "controllers/registration/authority_claims.h"
#include "controllers/registration/certificate_gate.h"
#include "controllers/registration/configuration_writer.h"
#include "controllers/registration/own_webhooks.h"
#include "controllers/registration/path_keeper.h"
#include "controllers/registration/registration_status.h"
#include "controllers/registration/shared_certificates.h"
#include "controllers/registration/webhook_owners.h"
#include "controllers/registration/webhook_probe.h"
#include "kube/api_client.h"
#include "kube/election.h"
#include "kube/object_watch.h"
#include "telemetry/complaints.h"
#include "transport/identity_holder.h"

namespace portcullis::controllers {

struct RegistrationOptions {
  std::string service_namespace;
  std::string service_name;
  std::chrono::seconds certificate_life{std::chrono::hours(24 * 365)};
  std::optional<std::chrono::seconds> key_rotation;  // see PathKeeper
  // The certificate comes from files, and `authority_file` (PEM) says whom API servers are to
  // trust. Empty or missing: somebody else tells them.
  bool has_certificate = false;
  std::string authority_file;
  // The name of the ClusterRole and the ClusterRoleBinding that own the configurations; empty:
  // none.
  std::string owner;
  bool fails_open = false;                // every webhook gets failurePolicy Ignore
  OtherWriters* other_writers = nullptr;  // borrowed
  // The policies in force; null before the first load.
  std::function<std::shared_ptr<const LoadedState>()> loaded;
  // Called on the leader with the policies whose configurations are in place, and with what the
  // API server has done to their webhooks.
  std::function<void(std::shared_ptr<const LoadedState>)> registered;
};

class Registration {
 public:
  // All references are borrowed.
  Registration(Manager& manager, RegistrationOptions options, telemetry::Log& log,
               telemetry::Complaints& complaints, RegistrationStatus& status,
               transport::IdentityHolder& identity);
  Registration(const Registration&) = delete;
  Registration& operator=(const Registration&) = delete;

  // There is a new generation.
  void Update();
  PathKeeper& paths() { return paths_; }

 private:
  struct Configuration {
    std::unique_ptr<kube::ObjectWatch> watch;
    std::optional<std::set<std::string>> bundles;  // unset after a change
    std::optional<ConfigurationWriter> writer;     // while this replica leads
  };
  using Shortfalls = std::array<Shortfall, std::size(kWebhookKinds)>;

  void OnBeat();
  void OnSecret();
  // Returns whether API servers accept the certificate that this replica shows.
  bool FollowTrust();
  // Whether there is one of each kind that there should be.
  bool HasWebhooks() const;
  // Each gives true when there is nothing to do, or nothing that would help.
  bool KeepCertificates();
  bool KeepWebhooks();
  void WriteSecret(std::string_view method, const std::string& body);
  void OnSecretWritten(std::string_view method, const kube::ApiAnswer& answer);
  void TellRegistered(const std::shared_ptr<const LoadedState>& state, Shortfalls shortfalls);
  // Whether there is the Service that API servers would ask. Webhooks without one would refuse
  // everything.
  bool HasService();
  // Those that came with the certificate of this replica.
  std::string Authorities();
  // Whether API servers with these authorities take the given certificate for that of the Service.
  // Webhooks that they cannot reach would refuse everything.
  bool IsTrusted(const std::string& authorities);
  void Report();
  WebhookProbe::Options ProbeOptions();

  const RegistrationOptions options_;
  const std::string service_;  // NAMESPACE/NAME
  const std::string host_;     // as API servers name the Service
  Manager& manager_;
  telemetry::Log& log_;
  RegistrationStatus& status_;
  transport::IdentityHolder& identity_;
  telemetry::Complaints& complaints_;
  kube::ApiClient& client_;
  kube::Election& election_;
  CertificateGate gate_;
  AuthorityClaims claims_;
  PathKeeper paths_;
  const std::uint64_t started_;
  telemetry::Complaints weakened_;
  std::unique_ptr<kube::ObjectWatch> secret_;  // null when the certificate is given
  std::uint64_t write_secret_at_ = 0;          // after a refusal: not before
  std::array<Configuration, std::size(kWebhookKinds)> webhooks_;
  std::optional<WebhookOwners> owners_;
  WebhookProbe probe_;
  std::string not_called_;  // the problem that the probe has found

  std::shared_ptr<const LoadedState> seen_;
  // Kept until both configurations are written, so that constant changes to one cannot starve the
  // other.
  std::shared_ptr<const LoadedState> target_;
  // What `registered` was last called with, and what that was made of.
  std::shared_ptr<const LoadedState> registered_;
  std::weak_ptr<const LoadedState> registered_from_;
  Shortfalls shortfalls_;

  SharedCertificates certificates_;  // of the Secret, as it was last of use
  bool has_identity_ = false;        // that API servers can trust
  bool is_lost_ = false;             // somebody has emptied or broken the Secret
  bool is_foreign_ = false;          // the Secret is kept by somebody else
  std::uint64_t check_again_ = 0;    // the unchanged certificates: not before
  bool has_service_ = false;
  std::uint64_t look_again_ = 0;  // for the Service: not before
  bool writes_secret_ = false;
  bool led_ = false;

  // Whom all configurations trust, and since when.
  std::string trusted_;
  std::uint64_t trusted_since_ = 0;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_H_
