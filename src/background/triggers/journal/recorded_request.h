#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_RECORDED_REQUEST_H_

// Encodes admission requests for the journal, and later finds out whether the API server has stored
// them. A webhook records a request if a rule needs what no watch shows, such as the user. Another
// webhook may still reject it.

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

// True for a dry run, an update that changes nothing, and a repeated deletion.
bool HasNoEffect(const match::AdmissionRequest& request);
// The entry for a request that matches `rules`, which are not empty. The request of an excluded
// user triggers nothing. It is recorded so that its change is not credited to another user's
// rejected request. If an update is too large, its old object is left out unless a rule reads it.
JournalEntry EntryFor(const match::AdmissionRequest& request,
                      std::span<const TriggerRule* const> rules, bool is_excluded);
// Reads an entry of any format version, with its `request` complete.
base::Result<doc::Value> ParseEntry(const std::string& text, base::Arena& arena);
// The part of a request that a synchronized rule stores in order to generate the same again, as
// JSON. Empty for a deletion or a request to a subresource, which are never repeated.
std::string OriginOf(const std::string& request, const TriggerRule& rule);

// Whether `after` has every change that leads from `from` to `to`.
bool HasChanges(const doc::Value& after, const doc::Value& from, const doc::Value& to);

// Whether `other` shows the object sooner after the update `request` than `later` does: its old
// object is a version between the two. `later` is null if the object is gone.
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
