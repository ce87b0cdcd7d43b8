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
  // `done` runs after the first attempt to store it.
  void SetRequest(const Owner& owner, const std::string& request, std::function<void()> done);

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

  // Called about once a minute. Forgets the entries of other rules, and of triggers for which
  // `exists` is false.
  void Tidy(const std::vector<std::string>& rules, const std::function<bool(const Owner&)>& exists);

 private:
  void Save(const std::string& key, std::function<void()> done);

  JournalWriter journal_;
  std::map<std::string, std::string> entries_;
  std::set<std::string> unused_;
  std::set<std::string> unsaved_;
  net::Timer resave_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_ORIGINS_H_
