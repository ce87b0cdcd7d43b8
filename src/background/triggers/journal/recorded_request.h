#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_

// Some rules need facts that no watch shows. For example, a rule may generate a RoleBinding for the
// user who creates a Namespace. The webhook therefore *records* the admission request in the
// journal (the Secrets in which the controllers store their state), and the leader runs the rule
// later.
//
// This file encodes and decodes such records. It also finds out a request's *fate*, which is
// whether the API server has carried the request out: another webhook may have rejected it after it
// was recorded, and then no rule may run.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "background/evaluator.h"
#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

// What the log says about a request that is lost.
struct RequestSummary {
  // The result of DescriptionOf.
  std::string description = {};
  std::string user = {};

  static RequestSummary Of(const match::AdmissionRequest& request);
};

// A recorded request that is ready to be written to the journal.
struct JournalEntry {
  // The number of the Secret that gets the entry.
  std::size_t shard = 0;
  // The key has the form OBJECT_DIGEST.TIME.REQUEST_DIGEST, with the API server's time in
  // microseconds. One replica's entries about an object sort in the order of their recording.
  std::string key;
  // The request and the IDs of its rules, as gzipped JSON in base64.
  std::string packed;
  // The summary is empty for an excluded user, whose request starts no rule in any case.
  RequestSummary summary;
  // These digests identify who fills the journal (recent_senders.h), and are not stored. The first
  // is empty for a cluster-scoped object, such as a Namespace.
  std::string namespace_digest;
  std::string user_digest;
  // True if the entry's namespace or user has so much in the journal that it counts as large.
  bool is_of_busy_sender = false;

  // Returns the OBJECT_DIGEST of the key.
  std::string_view object() const { return std::string_view(key).substr(0, key.find('.')); }
};

// Returns a copy of the request in `arena`, as the leader will read it from the journal. It always
// has the name of its object, and its objects have no managedFields.
match::AdmissionRequest AsRecorded(const match::AdmissionRequest& request, base::Arena& arena);
// Returns the object that the request names. `resource` is one of the versions of its resource.
ObjectRef ObjectOfRequest(const ResourcePtr& resource, const match::AdmissionRequest& request);
// Returns the OBJECT_DIGEST with which the keys of all entries about one object begin.
std::string DigestOfObject(std::string_view group, std::string_view resource, std::string_view ns,
                           std::string_view name);
// Returns a text such as "DELETE pods shop/web".
std::string DescriptionOf(const match::AdmissionRequest& request);
// Returns whether the request names the object itself, so that a read can confirm it. That includes
// the subresource `ephemeralcontainers`, which every classic rule for Pods matches.
bool IsAboutWholeObject(const match::AdmissionRequest& request);
bool IsAboutNamespace(const match::AdmissionRequest& request);
// Returns true for a dry run, an update that changes nothing, and a repeated deletion.
bool HasNoEffect(const match::AdmissionRequest& request);
// Returns the entry for a result of AsRecorded that matches `rules`, which must not be empty. If an
// update is too large, only the metadata of its old object is kept, unless a rule reads more.
//
// `is_excluded` says that the rules exclude the requesting user, so the entry runs no rule. It only
// shows who made the change: if Ann's deletion is rejected and the excluded Bob then deletes the
// object, Ann's request must not look successful. `now` is the API server's time.
JournalEntry EntryFor(const match::AdmissionRequest& request,
                      std::span<const TriggerRule* const> rules, bool is_excluded,
                      kube::ServerClock::Time now);
// Parses the JSON of an entry. The member `request` of the result is the AdmissionRequest. If its
// `oldObject` was stored as a patch to save room, the function rebuilds it.
base::Result<doc::Value> ParseEntry(const std::string& text, base::Arena& arena);

// Returns whether `after` contains the update from `from` to `to`: each field that the update
// changes has its new value in `after`. Other fields do not matter.
bool HasChanges(const doc::Value& after, const doc::Value& from, const doc::Value& to);

// The `oldObject` of another request is a snapshot that can show whether the update `request` has
// succeeded. Returns whether the snapshot in `other` is newer than that in `request`, but older
// than the object `later`, which makes it better evidence than `later`. A null `later` sets no
// limit.
bool StartsBetween(const match::AdmissionRequest& other, const match::AdmissionRequest& request,
                   const doc::Value& later);
// Returns whether both requests update the same resourceVersion, and `other` makes all changes of
// `request` and more. If `other` has succeeded, `request` then wrongly looks successful too.
bool ChangesMore(const match::AdmissionRequest& other, const match::AdmissionRequest& request);

// Returns whether the API server has carried out the request, has rejected it, or shows no result
// yet. `admitted` is the API server's time at admission, in Unix seconds. `stored` is the object
// `ref` as it was seen after that, or null if it did not exist. It blocks on the API server, so
// call it from a job.
base::Result<Fate> FateOf(ClusterClient& client, const PolicyView& view,
                          const match::AdmissionRequest& request, std::int64_t admitted,
                          const ObjectRef& ref, const doc::Value& stored);
// Guesses the fate of a request when no object shows it. Returns kRejected if the current policies
// deny the request, and otherwise kStored. It blocks on the API server, so call it from a job.
base::Result<Fate> FateByOwnPolicies(ClusterClient& client, const PolicyView& view,
                                     const match::AdmissionRequest& request);

// As in Kyverno, a generate rule of a ClusterPolicy or Policy sees `object` with the
// resourceVersion that the write gave it. Other rules see the request as it was recorded.
inline bool SeesStoredVersion(const TriggerRule& rule) { return rule.generates && !rule.is_cel(); }
// Returns the JSON of a successful request with that resourceVersion. `stored` is the object `ref`
// as it was seen after the request, or null. It can wait a second for the API server, so call it
// from a job.
base::Result<std::string> WithStoredVersion(ClusterClient& client, const doc::Value& recorded,
                                            const ObjectRef& ref, const doc::Value& stored);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_
