#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_H_

// Makes API servers ask this server: the replicas of a Service share a certificate, and one of them
// keeps the webhook configurations as the policies need them.
//
//   Secret SERVICE-certificate       shared_certificates.h; unless the certificate is given
//   Lease SERVICE                    lease.h: who may write the rest, and the switch for all of it;
//                                    authority_claims.h
//   ...WebhookConfiguration SERVICE  own_webhooks.h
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
#include "controllers/registration/own_webhooks.h"
#include "controllers/registration/registration_status.h"
#include "controllers/registration/rejected_conditions.h"
#include "controllers/registration/shared_certificates.h"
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
  // The certificate comes from files, and `authority_file` (PEM) says whom API servers are to
  // trust. Empty or missing: somebody else tells them.
  bool has_certificate = false;
  std::string authority_file;
  bool fails_open = false;                // every webhook gets failurePolicy Ignore
  OtherWriters* other_writers = nullptr;  // borrowed
  // The policies in force; null before the first load.
  std::function<std::shared_ptr<const LoadedState>()> loaded;
  // Called on the leader when the configurations for this state are in place.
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

 private:
  // An object that the replica writes which leads.
  struct Written {
    std::unique_ptr<kube::ObjectWatch> watch;
    std::uint64_t try_again = 0;  // after a refusal: not before
    RejectedConditions rejected;
    std::optional<std::set<std::string>> bundles;  // of a configuration; unset after a change
    bool is_foreign = false;
    bool is_contested = false;            // its repair waits because of another writer
    std::optional<IntendedWrite> intent;  // of the write under way
  };

  void OnBeat();
  void OnSecret();
  // Returns whether API servers accept the certificate that this replica shows.
  bool FollowTrust();
  // The configuration of kWebhookKinds[number] that there should be; empty: none.
  std::string Wanted(const LoadedState& state, std::size_t number) const;
  // Whether there is one of each kind that there should be.
  bool HasWebhooks() const;
  // Each gives true when there is nothing to do, or nothing that would help.
  bool KeepCertificates();
  bool KeepWebhooks();
  bool KeepWebhook(std::size_t number, const std::string& wanted, const std::string& authorities);
  // Whether the repair of a configuration must wait because another writer keeps undoing it.
  bool BacksOff(Written& object, const std::string& content);
  void Write(Written& to, std::string_view method, const std::string& body);
  void OnWritten(Written& to, const std::string& path, std::string_view method,
                 const std::string& body, const kube::ApiAnswer& answer);
  bool Waits(const Written& object) const { return uv_now(client_.loop()) < object.try_again; }
  // Whether there is the Service that API servers would ask. Webhooks without one would refuse
  // everything.
  bool HasService();
  // Those that came with the certificate of this replica.
  std::string Authorities();
  // Whether API servers with these authorities take the given certificate for that of the Service.
  // Webhooks that they cannot reach would refuse everything.
  bool IsTrusted(const std::string& authorities);
  void Report();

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
  const std::uint64_t started_;
  Written secret_;  // without a watch when the certificate is given
  std::array<Written, std::size(kWebhookKinds)> webhooks_;

  std::shared_ptr<const LoadedState> seen_;
  // Kept until both configurations are written, so that constant changes to one cannot starve the
  // other.
  std::shared_ptr<const LoadedState> target_;
  SharedCertificates certificates_;  // of the Secret, as it was last of use
  bool has_identity_ = false;        // that API servers can trust
  bool is_lost_ = false;             // somebody has emptied or broken the Secret
  bool is_foreign_ = false;          // the Secret is kept by somebody else
  std::uint64_t check_again_ = 0;    // the unchanged certificates: not before
  bool has_service_ = false;
  std::uint64_t look_again_ = 0;  // for the Service: not before
  bool writing_ = false;
  bool led_ = false;

  // Whom all configurations trust, and since when.
  std::string trusted_;
  std::uint64_t trusted_since_ = 0;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_REGISTRATION_H_
