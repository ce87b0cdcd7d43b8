#ifndef PORTCULLIS_TESTS_SIMULATION_MODEL_H_
#define PORTCULLIS_TESTS_SIMULATION_MODEL_H_

// The judge's own model of the cluster: the objects after the writes so far, and what the policies
// of history.cc ask for. Values belong to the API server.

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "doc/accessors.h"
#include "history.h"
#include "kube/reflector.h"

namespace portcullis::simulation {

using background::BacklogState;
using doc::FieldAt;
using doc::MapAt;
using doc::Value;
using kube::LabelsOf;
using kube::MetadataField;
using Listing = std::vector<background::Backlog::Item>;

inline std::string UidOf(const Value& object) { return std::string(MetadataField(object, "uid")); }
inline std::string TriggerUidOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/trigger-uid"));
}
inline std::string SourceUidOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/source-uid"));
}
inline std::string PolicyOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/policy-name"));
}
inline bool IsReleased(const Value& object) {
  return !FieldAt(object, {"metadata", "annotations", "portcullis/overwrite"}).is_null();
}
inline bool ChangesData(const Write& write) {
  return !doc::DataEqual(MapAt(write.before, "data"), MapAt(write.after, "data"));
}
inline bool IsByControllers(const Write& write) { return write.request.replica >= 0; }
inline bool IsInternal(const Write& write) {
  return MetadataField(write.object(), "namespace") == "portcullis";
}
// Returns whether the controllers may take the object for a user's copy: it is no RoleBinding, and
// their last write in its managedFields is more than a second older than its creationTimestamp.
inline bool MayPassForCopy(const Value& object) {
  const std::int64_t created = background::SecondsOf(MetadataField(object, "creationTimestamp"));
  const auto is_early_write = [created](const Value& entry) {
    const std::string_view manager = entry.StringAt("manager");
    return (manager == "portcullis" || manager == "background-controller") &&
           background::SecondsOf(entry.StringAt("time")) + 1 < created;
  };
  return object.StringAt("kind") != "RoleBinding" &&
         std::ranges::any_of(doc::Items(MapAt(object, "metadata"), "managedFields"),
                             is_early_write);
}

// Of a generated object: its name up to the first dash.
inline std::string RuleOf(const Value& object) {
  const std::string_view name = MetadataField(object, "name");
  return std::string(name.substr(0, name.find('-')));
}
// "ConfigMap shop/web", as the backlog has it.
inline std::string Described(const Value& object) {
  return Fill("%1 %2/%3", {object.StringAt("kind"), MetadataField(object, "namespace"),
                           MetadataField(object, "name")});
}

inline std::set<std::string> ListedAs(BacklogState state, const Listing& listing) {
  std::set<std::string> out;
  for (const background::Backlog::Item& item : listing) {
    if (item.state == state) out.insert(item.object);
  }
  return out;
}

inline bool IsListed(const Listing& listing, BacklogState state, std::string_view rule,
                     const Value& object) {
  return std::ranges::any_of(listing, [&](const background::Backlog::Item& item) {
    return item.state == state && item.object == Described(object) &&
           item.rule.find("//" + std::string(rule)) != std::string::npos;
  });
}

// What the log shows about one generated object, or one that has taken its name.
struct Life {
  bool is_ours = false;
  bool is_edited = false;          // by a user, at some time
  bool has_edit = false;           // of its data, which still stands
  std::uint64_t edited = 0;        // when it got that edit
  std::uint64_t began = 0;         // when it was created
  std::uint64_t claimed = 0;       // when it got the labels of its rule and trigger
  bool is_adopted_unseen = false;  // by another trigger or rule, after an edit
  std::string predecessor = {};    // the UID of ours, which a user has replaced with this one
  std::uint64_t replaced = 0;      // when the user deleted that one
  bool is_restored = false;        // from a backup
  Value saved = {};                // its data there
  Value adopted = {};              // and when its restored trigger took it over
  bool is_taken_over = false;      // from another trigger, policy or user
  bool is_applied = false;         // by a team, while its rule did not generate it
  bool is_users = false;           // because of that, so that no rule may take it back
  bool may_keep_metadata = false;  // it was edited before the prediction was turned off
  bool has_dormant_hold = false;   // it was then unclaimed too, so its next trigger finds the edit

  bool AwaitsTakeover() const { return is_restored && !is_taken_over; }
};

class Model {
 public:
  // `setup` is borrowed.
  explicit Model(const Setup& setup) : setup_(setup) {}

  void Store(const Write& write) {
    objects_.erase(write.Key());
    if (!write.after.is_null()) objects_[write.Key()] = write.after;
  }

  const Settings& settings() const { return setup_.settings; }
  Value Find(const std::string& key) const {
    const auto found = objects_.find(key);
    return found == objects_.end() ? Value() : found->second;
  }
  bool HasPolicy(const std::string& name) const {
    return !Find("clusterpolicies//" + name).is_null() || !Find("policies/" + name).is_null() ||
           !Find("generatingpolicies//" + name).is_null();
  }
  Form FormOf(std::string_view rule) const {
    if (rule == "data") return setup_.data;
    if (rule == "password") return setup_.password;
    if (rule == "clone") return setup_.clone;
    if (rule == "owner") return setup_.owner ? Form::kOperations : Form::kAbsent;
    return Find("clusterpolicies//" + std::string(rule)).is_null() ? Form::kAbsent : Form::kClassic;
  }
  static bool Matches(std::string_view rule, const Value& trigger) {
    if (trigger.is_null()) return false;
    if (rule == "budget") return doc::IntegerAt(trigger, {"spec", "replicas"}) > 1;
    return (rule != "data" && rule != "shared") || LabelsOf(trigger).StringAt("selected") == "yes";
  }
  bool IsWanted(std::string_view rule, const Value& trigger) const {
    return FormOf(rule) != Form::kAbsent && Matches(rule, trigger) &&
           (rule != "budget" || HasBudgetFor(MetadataField(trigger, "name"))) &&
           (rule != "clone" || !Find(kSourceKey).is_null());
  }
  Value TriggerWithUid(const std::string& uid) const {
    for (int trigger = 0; trigger < kTriggers; ++trigger) {
      if (const Value object = Find(TriggerKey(trigger)); UidOf(object) == uid) return object;
    }
    return {};
  }

  bool IsWantedByAny(std::string_view rule) const {
    for (int trigger = 0; trigger < kTriggers; ++trigger) {
      if (IsWanted(rule, Find(TriggerKey(trigger)))) return true;
    }
    return false;
  }
  // Whether the policy `budget` exists, and does not exclude the trigger with this name.
  bool HasBudgetFor(std::string_view name) const {
    const auto rules = doc::Items(MapAt(Find(kBudgetKey), "spec"), "rules");
    if (rules.empty()) return false;
    const Value filter = doc::Items(MapAt(rules.front(), "exclude"), "any").front();
    return doc::Items(MapAt(filter, "resources"), "names").front().as_string() != name;
  }

 protected:
  const Setup& setup_;
  std::map<std::string, Value> objects_;  // by key
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_MODEL_H_
