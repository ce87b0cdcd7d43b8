#ifndef PORTCULLIS_PIPELINE_SESSION_POLICY_USES_H_
#define PORTCULLIS_PIPELINE_SESSION_POLICY_USES_H_

// Which policies and exceptions a run had a use for, and warnings about the others: nothing that a
// user wrote comes to nothing in silence. One thread.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "engine/policy_set.h"
#include "input/secrets.h"
#include "pipeline/inputs/diagnostics.h"
#include "policy/common/context.h"
#include "policy/common/verdict.h"
#include "world/policy_sources.h"

namespace portcullis::pipeline {

class PolicyUses final : public policy::SilenceObserver {
 public:
  // Clean-up policies have a row for every object, also for those that they are not about. Such a
  // row is no use, and is not noted.
  static bool IsAboutOthers(const policy::ResultRow& row);
  // A row, or an object that a policy made, is a sign that the policy met something.
  // Reasons are told at the end of the run, when `secrets` has forgotten what they may quote:
  // they are masked here.
  void Note(const policy::ResultRow& row, const input::SecretMask& secrets);
  void Note(const policy::ProducedObject& produced) { policies_.insert(produced.policy); }
  // Some result is about the policy.
  void NoteResult(const policy::PolicyInfo& policy) { policies_.insert(&policy); }
  // The policy took no part in the run, so it is not reported as unused.
  void Exclude(const policy::PolicyInfo& policy) { excluded_.insert(&policy); }
  // The objects were those of a cluster. `is_complete` is false if some could not be evaluated.
  void NoteScan(bool is_complete) { scan_ = is_complete ? Scan::kComplete : Scan::kIncomplete; }
  bool empty() const { return policies_.empty(); }
  // Whether Meet was told of the part.
  bool HasMet(const policy::PolicyInfo& policy, const policy::PolicyPart& part);

  // Why policies that no row is about say nothing: the reason that came closest to a result. Those
  // that cannot match are asked once for each kind of request, which tells enough.
  bool AsksAll(const match::AdmissionRequest& request) override;
  bool IsWanted(const policy::PolicyInfo& policy) override;
  void Note(const policy::PolicyInfo& policy, policy::Silence silence,
            std::string_view why) override;
  void NoteDefault(const policy::PolicyInfo& policy, std::string_view what,
                   std::string_view why) override;
  // An object of this kind was evaluated.
  void NoteKind(std::string_view kind) { kinds_.emplace(kind); }
  void Meet(const policy::PolicyInfo& policy, const policy::PolicyPart& part) override;
  bool IsWanted(const policy::PolicyInfo& policy, const policy::PolicyPart& part) override;
  void Note(const policy::PolicyInfo& policy, const policy::PolicyPart& part,
            policy::Silence silence, std::string_view why) override;

  // Warns about policies that matched nothing, that could not be evaluated and let objects pass,
  // about exceptions that granted nothing, with the likely reason, and about what looks checked and
  // is not. `has_manifests`: there were objects and not only payloads. Gives the reason that most
  // of the policies which matched nothing have, with their number; empty for less than two.
  std::string WarnUnused(const engine::PolicySet& set, world::PolicySources& sources,
                         bool has_manifests, DiagnosticSink& sink) const;

  // Warns about policies that ask who sends a request, in a run in which nobody was named.
  void WarnOfUsers(const engine::PolicySet& set, world::PolicySources& sources,
                   DiagnosticSink& sink) const;

 private:
  enum class Scan : std::uint8_t { kNone, kComplete, kIncomplete };

  // Each policy is given by its set and its number there.
  using PolicyPlaces = std::vector<std::pair<const policy::FamilySet*, std::size_t>>;

  // `policies` are the policies that the exception names.
  bool ShowsNeedOf(const doc::Value& exception, const PolicyPlaces& policies,
                   world::PolicySources& sources) const;
  std::string WhyUnneeded(const std::string& key, const doc::Value& exception) const;
  void WarnOfUnusedExceptions(const engine::PolicySet& set, world::PolicySources& sources,
                              DiagnosticSink& sink) const;
  void WarnOfControllers(world::PolicySources& sources, DiagnosticSink& sink) const;
  // A rule or a binding, by where it is written: rules of a policy, and bindings, have names that
  // may be those of others.
  struct Part {
    bool met = false;
    std::string title;      // "rule has-a-team"
    base::SourceSpan span;  // of a binding
    std::string why;        // it did not match an object that it might have been about
  };
  Part& PartOf(const policy::PolicyInfo& policy, const policy::PolicyPart& part);
  void WarnOfParts(const policy::PolicyInfo& policy, world::PolicySources& sources,
                   DiagnosticSink& sink) const;

  struct Ignored {
    std::size_t times = 0;
    std::string message;  // the first one
    std::string path;     // in the policy
  };

  std::unordered_set<const policy::PolicyInfo*> policies_;
  // Those of them that have seen only the requests of controllers, whose user is known.
  std::unordered_set<const policy::PolicyInfo*> only_of_controllers_;
  std::unordered_set<const policy::PolicyInfo*> excluded_;
  std::set<std::string, std::less<>> exceptions_;  // "namespace/name"
  std::set<std::string, std::less<>> granted_;  // the same, also if the object passes without them
  std::map<std::string, std::string, std::less<>> withheld_;  // the same -> why, the first time
  std::set<std::string, std::less<>>
      faulty_;  // exceptions that were withheld for more than a mismatch
  std::unordered_map<const policy::PolicyInfo*, std::pair<policy::Silence, std::string>> silences_;
  std::unordered_map<const policy::PolicyInfo*, std::map<std::string, Part, std::less<>>> parts_;
  std::unordered_map<const policy::PolicyInfo*, Ignored> ignored_;  // errors under Ignore
  std::map<std::string, base::Error> defaults_;  // by text, each with the first error behind it
  Scan scan_ = Scan::kNone;
  bool has_unlisted_exceptions_ = false;  // true once a result has only counted some exceptions
  // Whether a scan sees all that a policy judges. ShowsNeedOf analyses each policy once.
  mutable std::unordered_map<const policy::PolicyInfo*, bool> shows_needs_;
  std::set<std::string, std::less<>> kinds_;
  std::set<std::string, std::less<>> requests_;  // resource and operation
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_POLICY_USES_H_
