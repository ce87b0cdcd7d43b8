#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_

// Requests that trigger rules in a way that no watch shows. A webhook records one before it
// answers, and so before anybody knows whether the API server will store it.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include "background/evaluator.h"
#include "background/triggers/model/timed_decisions.h"

namespace portcullis::background {

struct JournalEntry {
  std::size_t shard = 0;
  std::string key;  // OBJECT.TIME.REQUEST: those of one object sort by time
  std::string packed;
  std::string description;  // "DELETE pods shop/web"; empty if it triggers nothing
};

// A dry run, an update that changes nothing, or the deletion of what is being deleted.
bool HasNoEffect(const match::AdmissionRequest& request);
// The entry for a request that matches `rules`, which are not empty. That of an excluded user
// triggers nothing, but keeps a rejected request from being credited with its change. If an update
// is too large for the journal, the old content is left out unless a rule reads it.
JournalEntry EntryFor(const match::AdmissionRequest& request,
                      std::span<const TriggerRule* const> rules, bool is_excluded);
// Reads an entry of any format version, with its `request` complete.
base::Result<doc::Value> ParseEntry(const std::string& text, base::Arena& arena);
// What a synchronized rule needs of a request to generate the same again; empty if it is not
// repeatable.
std::string OriginOf(const std::string& request, const TriggerRule& rule);

// Whether `after` has every change that leads from `from` to `to`.
bool HasChanges(const doc::Value& after, const doc::Value& from, const doc::Value& to);

// Whether `request` is an update, and the old object of `other` is a version between the one that
// the update replaces and `later`. That is null if the object is gone.
bool StartsBetween(const match::AdmissionRequest& other, const match::AdmissionRequest& request,
                   const doc::Value& later);
// Whether both update the same version, and `other` makes the changes of `request` and more.
bool ChangesMore(const match::AdmissionRequest& other, const match::AdmissionRequest& request);

// What has become of an admitted request. `stored` is the object that it is about, as it was seen
// afterwards; null if there is none. Blocks.
base::Result<Fate> FateOf(ClusterClient& client, const PolicyView& view,
                          const match::AdmissionRequest& request, std::int64_t admitted,
                          const ObjectRef& ref, const doc::Value& stored);
// For a request whose fate the object does not show: rejected if the current policies deny it, and
// otherwise stored. Blocks.
base::Result<Fate> FateByOwnPolicies(ClusterClient& client, const PolicyView& view,
                                     const match::AdmissionRequest& request);

// A request that was stored, as JSON. Like Kyverno, a classic generate rule sees the object with
// the resourceVersion that storing gave it. `stored` is as for FateOf. Blocks.
base::Result<std::string> RequestAsSeenBy(const TriggerRule& rule, ClusterClient& client,
                                          const doc::Value& recorded, const ObjectRef& ref,
                                          const doc::Value& stored);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_
