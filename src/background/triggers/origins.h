#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_ORIGINS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_ORIGINS_H_

// What a synchronized rule must remember of a trigger to generate the same again, kept in
// kOriginShards. Thread of the loop only.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "background/triggers/downstream.h"
#include "background/triggers/journal.h"

namespace portcullis::background {

class Origins {
 public:
  // `stored` has the entries of kOriginShards.
  Origins(Environment& env, std::map<std::string, std::string> stored);

  // The request that triggered the rule last; null: none is known.
  const std::string* RequestOf(const Owner& owner) const;
  // `done` runs once it is stored, or its Secret is full: to wait for room would fill the Secrets
  // of new requests too.
  void SetRequest(const Owner& owner, const std::string& request, std::function<void()> done);

  // Stores the request of a removed rule, whose downstreams the owner may take over. False: the
  // takeover must wait, because afterwards nothing shows whose they were.
  bool Offer(const Owner& owner, const std::string& request);
  // The owner has downstreams, so an offered request is its own now.
  void AcceptOffer(const Owner& owner);
  void WithdrawOffer(const Owner& owner);

  // Whether the trigger has had a clone whose source went missing. The clone returns with the
  // source, even if the trigger is older than the rule.
  bool IsOwed(const Owner& owner) const;
  void SetOwed(const Owner& owner);

  // Whether --kyverno-compat has left the trigger's downstreams out of date. The next leader must
  // not take the difference for an edit that it has missed.
  bool IsBehind(const Owner& owner) const;
  void SetBehind(const Owner& owner, bool is_behind);

  // The UIDs of the trigger's downstreams for which Situation::is_detached holds.
  std::set<std::string> DetachedOf(const Owner& owner) const;
  void SetDetached(const Owner& owner, const std::string& uid, bool is_detached);

  // Owed, behind and detached are the marks. These tell whether the journal still lacks one.
  bool HasUnstoredMarks(const Owner& owner) const { return unstored_marks_.contains(owner); }
  bool RuleHasUnstoredMarks(const std::string& rule) const;
  // Whether a write is under way: of one of the owner's marks, or of anything.
  bool IsWritingMarks(const Owner& owner) const;
  bool IsWriting() const;

  // Called about once a minute. Forgets the entries of other rules, and of triggers for which
  // `exists` is false.
  void Tidy(const std::vector<std::string>& rules, const std::function<bool(const Owner&)>& exists);

 private:
  void Save(const std::string& key);
  void SaveMark(const Owner& owner, const std::string& key);
  void OnSaved(const std::string& key, bool is_stored);

  // An entry on its way to the journal.
  struct Pending {
    unsigned writes = 0;  // under way; the last has the current value
    std::vector<std::function<void()>> waiting;
  };

  JournalWriter journal_;
  std::map<std::string, std::string> entries_;
  std::map<std::string, Pending> pending_;
  std::map<Owner, std::set<std::string>> unstored_marks_;  // their keys
  std::map<std::string, Owner> mark_owners_;               // the reverse
  std::set<std::string> unused_;
  std::set<std::string> unsaved_;
  net::Timer resave_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_ORIGINS_H_
