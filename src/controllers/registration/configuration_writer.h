#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_CONFIGURATION_WRITER_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_CONFIGURATION_WRITER_H_

// Keeps one webhook configuration as close to what the policies need as the API server allows.
//
// - The response to a write counts as the stored form of what was written, even if the API server
//   has edited it (webhook_edits.h). A later edit by anybody else is repaired.
// - After a refusal, dry runs find the parts to omit (refusal_search.h). They are tried again from
//   time to time. If no omission helps, the stored configuration stays as it is.
//
// It keeps nothing outside the process: a new leader learns the same from its first write. Thread
// of the loop only.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "controllers/manager.h"
#include "controllers/other_writers.h"
#include "controllers/registration/own_webhooks.h"
#include "controllers/registration/refusal_search.h"
#include "controllers/registration/wanted_configuration.h"
#include "kube/object_watch.h"
#include "telemetry/complaints.h"

namespace portcullis::controllers {

// How the stored configuration falls short of what policies need. Keys are names of policies.
struct Shortfall {
  std::set<std::string> pending;  // the configuration is out of date, so their status must wait
  std::map<std::string, std::string> unregistered;  // see LoadedState::Policy
  std::map<std::string, std::string> weakened;

  bool operator==(const Shortfall&) const = default;
};

class ConfigurationWriter {
 public:
  // All that it refers to is borrowed.
  struct Context {
    Manager& manager;
    telemetry::Log& log;
    telemetry::Complaints& problems;
    telemetry::Complaints& weakened;  // one for each webhook
    OtherWriters* other_writers;      // may be null
    std::string service;              // NAMESPACE/NAME
    bool fails_open;                  // every webhook gets failurePolicy Ignore
  };
  struct Wish {
    std::shared_ptr<const LoadedState> state;  // null: there shall be no configuration
    std::string authorities;                   // see ChangeOf
    OwnerReferences owners;

    bool operator==(const Wish&) const = default;
  };
  enum class Progress : std::uint8_t {
    kWriting,
    kSearching,  // for what the API server refuses
    kDelayed,    // by a refusal, an error or another writer
    kForeign,    // an object of somebody else is in the way
    kDone,
  };

  // `kind` and `watch`, which is that of the configuration, are borrowed.
  ConfigurationWriter(Context context, const WebhookKind& kind, kube::ObjectWatch& watch);
  // Withdraws its complaints, because the next leader reports what is wrong.
  ~ConfigurationWriter();
  ConfigurationWriter(const ConfigurationWriter&) = delete;
  ConfigurationWriter& operator=(const ConfigurationWriter&) = delete;

  // Takes the next step. The end of a write or of a search hurries the election.
  Progress Keep(const Wish& wish);
  bool is_writing() const { return call_ != 0 && !search_; }
  bool IsWeakened(const std::string& webhook) const { return weakened_.contains(webhook); }
  // For the last wish, after Keep has returned `progress`.
  Shortfall ShortfallAt(Progress progress) const;

 private:
  struct Weakened {
    std::string edit;  // for messages
    bool is_removed = false;
    std::set<std::string> policies;
  };

  void Adopt(const Wish& wish);
  void SetOmissions(Omissions omissions);
  bool IsBlocked() const;
  // What turns the `stored` configuration into `wanted`, which lacks the `omitted` parts.
  WebhookChange ChangeTo(const std::string& wanted, const Omissions& omitted,
                         const std::string& stored) const;
  Progress Reconcile();
  // Whether the repair must wait because another writer keeps undoing it.
  bool BacksOff(const std::string& stored);
  void Send(const WebhookChange& change, std::string_view query, kube::ApiClient::Done done);
  void OnWritten(const WebhookChange& change, const kube::ApiAnswer& answer);
  void JudgeEdits(const std::string& sent, const doc::Value& stored);
  void SetWeakened(std::map<std::string, Weakened> weakened);
  void StartSearch(RefusalSearch::Options options);
  void SendDryRun();
  void OnDryRun(const kube::ApiAnswer& answer);
  void EndSearch();
  void Delay(std::uint64_t retry_after);
  // Reports a problem with one aspect of the configuration; an empty text withdraws it.
  void Complain(const std::string& aspect, std::string_view problem);
  std::uint64_t Now() const { return uv_now(client_.loop()); }

  const Context context_;
  const WebhookKind& kind_;
  kube::ObjectWatch& watch_;
  kube::ApiClient& client_;
  kube::ApiClient::CallId call_ = 0;  // the write or dry run that is under way
  std::set<std::string> complaints_;

  Wish wish_;
  WantedConfiguration wanted_;
  std::string to_write_;  // `wanted_` without `omissions_`; empty if that has no webhook
  // A hash of the stored configuration that needs no write, while the wish stays the same.
  std::optional<std::size_t> checked_;
  std::optional<IntendedWrite> intent_;  // of the write under way

  // After a write that the API server has edited: ManagedFields of the response.
  std::optional<std::string> edited_form_;
  std::uint64_t rewrite_at_ = 0;              // when to find out whether it still weakens webhooks
  std::map<std::string, Weakened> weakened_;  // by the name of the webhook

  std::optional<RefusalSearch> search_;
  bool follows_refusal_ = false;  // otherwise the search tries the known omissions again
  Omissions omissions_;
  std::string searched_;  // the stored configuration when the last search began
  std::uint64_t search_again_at_ = 0;

  unsigned failures_ = 0;  // of writes, in a row
  std::uint64_t try_again_at_ = 0;
  std::uint64_t new_wish_at_ = 0;  // a changed wish does not wait beyond this
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_CONFIGURATION_WRITER_H_
