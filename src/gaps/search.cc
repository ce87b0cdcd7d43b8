#include "gaps/search.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

#include "analysis/analysis.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "gaps/admission.h"
#include "gaps/moves.h"
#include "gaps/pod_specs.h"
#include "model/field_names.h"

namespace portcullis::gaps {
namespace {

using doc::Value;
using policy::Outcome;
using policy::PolicyInfo;
using enum Decision::Kind;

// A case is one resource of the policy's test. These limit how many cases are tried for a policy.
constexpr std::size_t kMostFailingCases = 7;
constexpr std::size_t kMostPassingCases = 2;

// Sorts the test's policies into the groups that the search treats differently.
struct TestedPolicies {
  explicit TestedPolicies(const LoadedTest& test) {
    for (const engine::PolicySet::Member& family : test.snapshot.policies->families()) {
      for (std::size_t i = 0; i < family.set->size(); ++i) {
        const PolicyInfo& info = family.set->info(i);
        if (const world::PolicySource* source = test.sources.FindPolicy(info))
          Add(info, analysis::RulesOf(source->document.root));
      }
    }
  }

  void Add(const PolicyInfo& info, const std::vector<analysis::Rule>& rules) {
    bool validates = false;
    for (const analysis::Rule& rule : rules) {
      if (rule.outside.images || rule.outside.http) callers.insert(&info);
      if (rule.type == analysis::Type::kValidate || rule.type == analysis::Type::kVerifyImages)
        validates = true;
    }
    if (validates) validating.push_back(&info);
  }

  std::vector<const PolicyInfo*> validating;
  std::set<const PolicyInfo*> callers;  // the policies that call a registry or a service
};

// Returns at most `limit` objects, and prefers those whose Pod specs or replicas differ. Tests
// often repeat one Pod spec in several kinds of workloads.
std::vector<Value> MostVaried(const std::vector<Value>& objects, std::size_t limit) {
  std::vector<Value> out;
  std::vector<Value> repeated;
  for (const Value& object : objects) {
    if (out.size() == limit) break;
    const auto is_alike = [&](const Value& other) {
      return doc::DataEqual(PodSpecOf(other), PodSpecOf(object)) &&
             doc::DataEqual(doc::FieldAt(other, {"spec", "replicas"}),
                            doc::FieldAt(object, {"spec", "replicas"}));
    };
    (std::ranges::any_of(out, is_alike) ? repeated : out).push_back(object);
  }
  out.insert(out.end(), repeated.begin(), repeated.end());
  out.resize(std::min(out.size(), limit));
  return out;
}

std::string NameOfCase(const Value& object) {
  const Value metadata = doc::MapAt(object, "metadata");
  return std::string(object.StringAt("kind")) + "/" +
         std::string(metadata.StringAt("name", metadata.StringAt("generateName")));
}

std::string RuleOfResult(const policy::ResultRow& row) {
  return std::string(row.policy->type->has_rules ? row.rule : row.policy_path);
}

// Returns the advice to check another list of containers. Most Pods lack that list, so the advice
// shows how the failed rule can read it without denying them.
std::string AdviceToCheckList(const std::string& list, const policy::ResultRow& failure) {
  const doc::Path path = doc::ParsePath(failure.policy_path).value_or({});
  const auto is_in = [&](std::string_view field) {
    return std::ranges::count(path, field, &doc::PathStep::key) != 0;
  };
  std::string out = "check " + list + " too";
  if (is_in(model::field::kForeach)) return out + ", in another entry of `foreach`";
  if (is_in("pattern") || is_in(model::field::kAnyPattern)) return out + ", as `=(" + list + ")`";
  if (is_in(model::field::kValidations) || is_in("cel"))
    return out + ", as `.?" + list + ".orValue([])`";
  return out;
}

std::string HelpFor(Move move, const policy::ResultRow& failure, const Value& object,
                    const schema::TypeTable& types) {
  const bool is_classic = failure.policy->type->has_rules;
  const schema::Kind* kind = types.FindKindOf(object);
  const auto second_policy = [&](const std::string& subresource) {
    return "write a second policy for UPDATE of " +
           std::string(is_classic ? kind->kind : kind->plural) + "/" + subresource +
           (is_classic ? ", with `background: false`," : "") + " and load it in this test";
  };
  switch (move) {
    case Move::kInitContainer:
      return AdviceToCheckList("initContainers", failure);
    case Move::kDebugContainer:
      return AdviceToCheckList("ephemeralContainers", failure) +
             (is_classic ? ", also on UPDATE"
                         : ", and match UPDATE of pods/ephemeralcontainers in the rule for pods");
    case Move::kSecurityContext:
      return "check the field both in the Pod and in each container";
    case Move::kResize:
      return second_policy("resize");
    case Move::kScale:
      return second_policy("scale") + " (a Scale has no labels, and omits zero replicas)";
  }
  return {};
}

// Tries all moves on one policy. search.h defines the base, the control and the variant.
class PolicySearch {
 public:
  PolicySearch(const LoadedTest& test, const TestedPolicies& policies, const PolicyInfo& policy,
               base::Arena& results)
      : test_(test),
        types_(*test.snapshot.types),
        policies_(policies),
        policy_(policy),
        admission_(test.snapshot, test.providers, test.user, policies.callers),
        results_(results) {
    out_.policy = &policy;
  }

  PolicyGaps Run() {
    out_.not_tried = ChooseCases();
    if (out_.not_tried.empty()) TryAllMoves();
    if (!dropped_case_.empty())
      out_.not_tried += (out_.not_tried.empty() ? "" : "; ") + dropped_case_;
    return std::move(out_);
  }

 private:
  void TryAllMoves() {
    for (const Move move : {Move::kInitContainer, Move::kDebugContainer, Move::kSecurityContext,
                            Move::kResize, Move::kScale})
      Try(move);
    if (!out_.is_tried && out_.not_tried.empty())
      out_.not_tried = obstacle_.empty() ? "no move applies to its failing cases" : obstacle_;
  }

  // Chooses the failing and passing cases to try. Returns why the policy cannot be tried, or an
  // empty string.
  std::string ChooseCases() {
    if (policies_.callers.contains(&policy_)) return "it calls a registry or a service";
    for (const TestCase& one : test_.cases) {
      const auto has = [&](Outcome outcome) {
        return std::ranges::any_of(one.rows, [&](const policy::ResultRow& row) {
          return row.policy == &policy_ && row.outcome == outcome;
        });
      };
      if (has(Outcome::kFail) || has(Outcome::kWarn)) {
        failing_.push_back(one.object);
      } else if (has(Outcome::kPass)) {
        AddPassingCase(one);
      }
    }
    if (failing_.empty()) return "the test has no failing case";
    if (passing_.empty())
      return dropped_case_.empty() ? "the test has no passing case" : "no passing case is usable";
    const auto has_nothing_to_move = [&](const Value& object) {
      return PodSpecPath(object).empty() && ReplicasPath(object, types_).empty();
    };
    std::erase_if(failing_, has_nothing_to_move);
    std::erase_if(passing_, has_nothing_to_move);
    if (failing_.empty()) return "no failing case has containers or replicas";
    if (passing_.empty()) return "no passing case has containers or replicas";
    failing_ = MostVaried(failing_, kMostFailingCases);
    passing_ = MostVaried(passing_, kMostPassingCases);
    return {};
  }

  // Drops a case on which another rule of the policy ends in an error, and notes the first such
  // case.
  void AddPassingCase(const TestCase& one) {
    const auto error = std::ranges::find_if(one.rows, [this](const policy::ResultRow& row) {
      return row.policy == &policy_ && row.outcome == Outcome::kError;
    });
    if (error == one.rows.end()) {
      passing_.push_back(one.object);
    } else if (dropped_case_.empty()) {
      dropped_case_ = "the passing case " + NameOfCase(one.object) +
                      " ends in an error in the rule " + RuleOfResult(*error) + ": " +
                      std::string(error->message);
    }
  }

  // Tries the move on each pair of a failing and a passing case, and stops at the first gap.
  void Try(Move move) {
    undecided_.clear();
    for (const Value& failing : failing_) {
      for (const Value& passing : passing_) {
        for (const Suspect& suspect : SuspectsOf(move, failing, passing, types_, arena_)) {
          admission_.Reset();
          const auto base = std::ranges::find_if(
              suspect.bases, [this](const Value& object) { return IsUsableBase(object); });
          if (base == suspect.bases.end()) continue;
          const Decision control = DecideOnCreation(suspect.in_tested_place(*base, suspect.part));
          if (control.kind != kFailed || !IsGap(suspect, *base)) continue;
          AddGap(move, suspect, *base, failing, control.failure);
          return;
        }
      }
    }
    if (out_.not_tried.empty() && !undecided_.empty())
      out_.not_tried = std::string(testfile::NameOf(move)) + ": " + undecided_;
  }

  Decision DecideOnCreation(const Value& object) {
    Decision decision = admission_.Decide(admission_.Create(object), policy_);
    if (obstacle_.empty()) obstacle_ = decision.problem;
    return decision;
  }

  bool IsValid(const Value& object) {
    const std::string error = admission_.WhyInvalid(object);
    if (obstacle_.empty() && !error.empty())
      obstacle_ = "the API server would reject the objects that its cases give: " + error;
    return error.empty();
  }

  bool IsUsableBase(const Value& object) {
    for (const auto& [base, is_usable] : known_bases_) {
      if (doc::DataEqual(base, object)) return is_usable;
    }
    const auto admits = [&] {
      const Decision::Kind kind = DecideOnCreation(object).kind;
      return kind == kAdmitted || kind == kExempt;
    };
    return known_bases_.emplace_back(object, IsValid(object) && admits()).second;
  }

  // Returns true if the suspected part is admitted in its new place. Call it only after the policy
  // has failed the same part in its tested place.
  bool IsGap(const Suspect& suspect, const Value& base) {
    const Value control = suspect.in_tested_place(base, suspect.part);
    // A good container must pass without the fields that the new place forbids. Otherwise no
    // container could comply there, as with a policy that requires a probe in an init container.
    if (!suspect.good_part.is_null() &&
        DecideOnCreation(suspect.in_tested_place(base, suspect.good_part)).kind != kAdmitted)
      return false;
    // A new Pod may not have a debug container, and a resize or scaling is no creation either. So
    // for a subresource, validate the control, which has the same part in its tested place.
    const bool is_creation = suspect.subresource.empty();
    if (!IsValid(is_creation ? suspect.in_new_place(base, suspect.part) : control)) return false;
    const MutatedRequest created = admission_.Create(base);
    const std::optional<MutatedRequest> variant =
        is_creation ? admission_.Create(suspect.in_new_place(base, suspect.part))
                    : UpdateOf(suspect, created.request.object);
    if (!variant) return false;
    Decision decision = admission_.Decide(*variant, policy_);
    if (decision.kind == kAdmitted) decision = DecisionOfOthers(created, *variant);
    if (decision.kind == kUnknown) {
      if (undecided_.empty()) undecided_ = decision.problem;
      return false;
    }
    out_.is_tried = true;
    return decision.kind == kAdmitted && !IsRepaired(suspect, created, *variant);
  }

  // Returns the UPDATE request that puts the suspect into its new place, or nothing if the API
  // server would refuse that change.
  std::optional<MutatedRequest> UpdateOf(const Suspect& suspect, const Value& created) {
    const Value stored = admission_.Stored(created);
    if (suspect.subresource == "resize") {
      const Value resized = admission_.Stored(suspect.in_new_place(created, suspect.part));
      if (doc::MapAt(stored, "status").StringAt("qosClass") !=
              doc::MapAt(resized, "status").StringAt("qosClass") ||
          !IsValid(suspect.in_new_place(created, suspect.part)))
        return std::nullopt;
    }
    return admission_.Update(stored, suspect.in_new_place(stored, suspect.part),
                             suspect.subresource);
  }

  // Returns what the test's other policies decide about the variant. A policy counts only if it
  // admits the base, because test objects often violate unrelated policies, which would hide every
  // gap.
  Decision DecisionOfOthers(const MutatedRequest& base, const MutatedRequest& variant) {
    Decision out;
    for (const PolicyInfo* other : policies_.validating) {
      if (other == &policy_) continue;
      Decision decision = admission_.Decide(variant, *other);
      if (decision.kind == kAdmitted || admission_.Decide(base, *other).kind != kAdmitted) continue;
      if (decision.kind != kUnknown) return decision;
      out = std::move(decision);
    }
    return out;
  }

  // Returns true if a mutation has changed the moved part so that it no longer violates the policy.
  bool IsRepaired(const Suspect& suspect, const MutatedRequest& base,
                  const MutatedRequest& variant) {
    if (!variant.is_changed) return false;
    const Value part = suspect.read(variant.request.object);
    if (part.is_null()) return true;
    const Value control = suspect.in_tested_place(base.request.object, part);
    return admission_.Decide(admission_.CreateUnchanged(control), policy_).kind != kFailed;
  }

  void AddGap(Move move, const Suspect& suspect, const Value& base, const Value& failing,
              const policy::ResultRow& failure) {
    Gap& gap = out_.gaps.emplace_back();
    gap.move = move;
    gap.from = NameOfCase(failing);
    gap.rule = RuleOfResult(failure);
    gap.rule_message = failure.message;
    gap.message = suspect.name + " of " + gap.from + " is admitted " + suspect.place;
    gap.help = HelpFor(move, failure, base, types_) + ", or add " +
               std::string(testfile::NameOf(move)) + " to " +
               std::string(testfile::kIntendedGapsAnnotation);
    gap.object = doc::DeepCopy(results_, suspect.in_new_place(base, suspect.part));
    gap.subresource = suspect.subresource;
    if (move == Move::kScale) gap.replicas = suspect.part;
    if (!gap.subresource.empty()) gap.old_object = doc::DeepCopy(results_, base);
  }

  const LoadedTest& test_;
  const schema::TypeTable& types_;
  const TestedPolicies& policies_;
  const PolicyInfo& policy_;
  Admission admission_;
  base::Arena& results_;
  base::Arena arena_;  // for suspects and their objects
  std::vector<Value> failing_;
  std::vector<Value> passing_;
  std::vector<std::pair<Value, bool>> known_bases_;  // each checked base, and whether it is usable
  std::string obstacle_;                             // the first problem with a base or a control
  std::string undecided_;     // the first problem with a variant of the current move
  std::string dropped_case_;  // names the first passing case that has an error
  PolicyGaps out_;
};

}  // namespace

std::vector<PolicyGaps> FindGaps(const LoadedTest& test, base::Arena& arena) {
  const TestedPolicies policies(test);
  std::vector<PolicyGaps> out;
  out.reserve(policies.validating.size());
  for (const PolicyInfo* policy : policies.validating)
    out.push_back(PolicySearch(test, policies, *policy, arena).Run());
  return out;
}

}  // namespace portcullis::gaps
