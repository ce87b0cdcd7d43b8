#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_CONFIGURATION_WRITER_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_CONFIGURATION_WRITER_H_

// Keeps one webhook configuration as close to what the policies need as the API server allows.
//
// - The API server's response to a write is accepted as the correct stored form, even if the API
//   server has edited it (webhook_edits.h). A later edit by anyone else is reverted.
// - If the API server refuses a write, dry runs find the parts to omit (refusal_search.h). Omitted
//   parts are retried periodically. If no omission helps, the stored configuration stays as it is.
// - The keys in the paths are replaced in a write of their own. If that write fails, the old keys
//   stay, and no policy is affected.
//
// The writer stores no state outside the process, because a new leader learns the same facts from
// its first write. Use it only on the event loop's thread.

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

// Describes how the stored configuration falls short of what the policies need. Keys are policy
// names.
struct Shortfall {
  // The policies whose status must wait, because the configuration is out of date.
  std::set<std::string> pending;
  std::map<std::string, std::string> unregistered;  // see LoadedState::Policy
  std::map<std::string, std::string> weakened;

  bool operator==(const Shortfall&) const = default;
};

class ConfigurationWriter {
 public:
  // Everything that the context refers to must outlive the writer.
  struct Context {
    Manager& manager;
    telemetry::Log& log;
    telemetry::Complaints& problems;
    telemetry::Complaints& weakened;  // has one entry for each weakened webhook
    OtherWriters* other_writers;      // may be null
    std::string service;              // NAMESPACE/NAME
    bool fails_open;                  // every webhook gets failurePolicy Ignore
  };
  // The desired state of the configuration.
  struct Wish {
    std::shared_ptr<const LoadedState> state;  // Null if no configuration should exist.
    std::string authorities;                   // the CA bundle; see ChangeOf()
    OwnerReferences owners;
    std::string secret;  // for the keys in the paths; see keyed_paths.h

    bool operator==(const Wish&) const = default;
  };
  enum class Progress : std::uint8_t {
    kWriting,
    kSearching,  // dry runs are finding out which parts the API server refuses
    kDelayed,    // waiting after a refusal or an error, or because of another writer
    kForeign,    // a configuration with this name exists, but this server does not manage it
    kDone,
  };

  // `watch` watches the configuration. Both `kind` and `watch` must outlive the writer.
  ConfigurationWriter(Context context, const WebhookKind& kind, kube::ObjectWatch& watch);
  // Clears the problems that this writer has reported, because the next leader reports its own.
  ~ConfigurationWriter();
  ConfigurationWriter(const ConfigurationWriter&) = delete;
  ConfigurationWriter& operator=(const ConfigurationWriter&) = delete;

  // Takes the next step towards the desired configuration. When a write or a search for refused
  // parts ends, the writer starts the next election round early, so that this function is called
  // again soon.
  Progress Keep(const Wish& wish);
  bool is_writing() const { return call_ != 0 && !search_; }
  bool IsWeakened(const std::string& webhook) const { return weakened_.contains(webhook); }
  // Returns how the stored configuration falls short of the one that was last passed to Keep().
  // `progress` is the result of that call.
  Shortfall ShortfallAt(Progress progress) const;

 private:
  struct Weakened {
    std::string edit;  // describes the API server's edit, for messages
    bool is_removed = false;
    std::set<std::string> policies;
  };

  void Adopt(const Wish& wish);
  void SetOmissions(Omissions omissions);
  bool IsBlocked() const;
  // Returns the write that turns the `stored` configuration into `wanted`, which lacks the
  // `omitted` parts.
  WebhookChange ChangeTo(const std::string& wanted, const Omissions& omitted,
                         const std::string& stored) const;
  Progress Reconcile();
  // Gives the paths of a configuration that is otherwise up to date the keys of the current secret.
  Progress RotateKeys(const std::string& stored);
  void OnRotated(const kube::ApiAnswer& answer);
  // Returns true if the write must wait because another writer keeps undoing it.
  bool MustYieldToOtherWriter(const std::string& stored);
  void Send(const WebhookChange& change, std::string_view query, kube::ApiClient::Done done);
  void OnWritten(const WebhookChange& change, const kube::ApiAnswer& answer);
  void FindWeakeningEdits(const std::string& sent, const doc::Value& stored);
  void SetWeakened(std::map<std::string, Weakened> weakened);
  void StartSearch(RefusalSearch::Options options);
  void SendDryRun();
  void OnDryRun(const kube::ApiAnswer& answer);
  void EndSearch();
  void Delay(std::uint64_t retry_after);
  // Reports a problem with one aspect of the configuration. An empty `problem` clears the report.
  void SetProblem(const std::string& aspect, std::string_view problem);
  std::uint64_t Now() const { return uv_now(client_.loop()); }

  const Context context_;
  const WebhookKind& kind_;
  kube::ObjectWatch& watch_;
  kube::ApiClient& client_;
  kube::ApiClient::CallId call_ = 0;  // the write or dry run that is under way
  std::set<std::string> complaints_;

  Wish wish_;
  WantedConfiguration wanted_;
  // `wanted_` without the parts in `omissions_`. It is empty if no webhook would remain.
  std::string to_write_;
  // A hash of a stored configuration that is known to need no write. It is reset when the desired
  // configuration changes.
  std::optional<std::size_t> checked_;
  std::optional<IntendedWrite> intent_;  // describes the write that is under way

  // The ManagedFields() of the response to the last write. It includes any edits by the API server,
  // so that they are not reverted.
  std::optional<std::string> edited_form_;
  // When to write again, to find out whether the API server still weakens webhooks.
  std::uint64_t rewrite_at_ = 0;
  std::map<std::string, Weakened> weakened_;  // by the name of the webhook

  // Until this time, the keys of the same secret are not written again. It is 0 if they may be.
  std::uint64_t rotate_again_at_ = 0;

  std::optional<RefusalSearch> search_;
  // True if a refused write started the search, and false if the search retries the known
  // omissions.
  bool follows_refusal_ = false;
  Omissions omissions_;
  std::string searched_;  // the stored configuration when the last search began
  std::uint64_t search_again_at_ = 0;

  unsigned failures_ = 0;  // the number of consecutive failed writes
  std::uint64_t try_again_at_ = 0;
  // After a failed write, a changed configuration waits only until this time, not for the full
  // backoff.
  std::uint64_t new_wish_at_ = 0;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_CONFIGURATION_WRITER_H_
