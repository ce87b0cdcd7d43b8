#include "migrate/sleeping_policies.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <set>
#include <system_error>

#include "base/join.h"
#include "base/small_file.h"
#include "go/text.h"

namespace portcullis::migrate {
namespace {

base::Result<std::set<std::string>> ReadAcceptedPolicies(const std::string& directory) {
  std::set<std::string> out;
  const std::filesystem::path path = std::filesystem::path(directory) / kAcceptedFile;
  if (std::error_code error; directory.empty() || !std::filesystem::exists(path, error)) return out;
  PC_ASSIGN(const std::string text, base::ReadSmallFile(path.string()));
  for (std::size_t at = 0, end = 0; at < text.size(); at = end + 1) {
    end = std::min(text.find('\n', at), text.size());
    out.emplace(go::TrimSpace(std::string_view(text).substr(at, end - at)));
  }
  return out;
}

// Kyverno writes this condition also if namespaced policies are off by default, without a flag.
bool IsMarkedAsSwitchedOff(const Value& policy) {
  return std::ranges::any_of(doc::Items(MapAt(policy, {"status", "conditionStatus"}), "conditions"),
                             [](const Value& condition) {
                               return condition.StringAt("type") == "NamespacedPoliciesEnabled" &&
                                      condition.StringAt("status") == "False";
                             });
}

}  // namespace

base::Result<SleepingPolicies> SleepingPolicies::Read(background::ClusterClient& client,
                                                      const Kyverno& kyverno,
                                                      const std::string& directory,
                                                      base::Arena& arena) {
  SleepingPolicies out;
  PC_ASSIGN(const std::set<std::string> accepted, ReadAcceptedPolicies(directory));
  const auto add = [&](const Value& object, std::string_view who) {
    const std::string description = Describe(object);
    out.all_[description] = {doc::DeepCopy(arena, object), accepted.contains(description), who};
  };
  bool are_asleep = !kyverno.IsOlderThan({20, 0});
  for (const std::string_view plural : {"clusterpolicies", "policies", "clustercleanuppolicies",
                                        "cleanuppolicies", "policyexceptions"}) {
    PC_TRY(ListAll(client, "kyverno.io", plural, {}, [&](const Value& object) {
      // An image may have any tag, and only Kyverno 1.20 writes this status.
      const Value ready = ReadyConditionOf(object);
      if (ready.StringAt("status") == "False" && ready.StringAt("reason") == "Unsupported")
        are_asleep = true;
      add(object, "Kyverno 1.20 and later");
    }));
  }
  if (!are_asleep) out.all_.clear();
  // If only one controller has the flag, the policies run in part, which also needs a decision.
  const bool has_flag = std::ranges::any_of(kComponents, [&](Component component) {
    return !kyverno.ProgramOf(component).Switch("enableNamespacedPolicies", true,
                                                "FLAG_ENABLE_NAMESPACED_POLICIES");
  });
  for (const std::string verb :
       {"validating", "mutating", "generating", "deleting", "imagevalidating"}) {
    PC_TRY(ListAll(client, "policies.kyverno.io", "namespaced" + verb + "policies", {},
                   [&](const Value& object) {
                     if (has_flag || IsMarkedAsSwitchedOff(object))
                       add(object, "Kyverno's controllers, with namespaced policies switched off,");
                   }));
  }
  return out;
}

std::vector<std::string> SleepingPolicies::Unaccepted() const {
  std::vector<std::string> out;
  for (const auto& [description, entry] : all_) {
    if (!entry.is_accepted) out.push_back(description);
  }
  return out;
}

bool HasCutOver(const Installation& found) {
  return found.kyverno.admission().replicas() == 0 && found.portcullis.webhook &&
         !found.portcullis.webhook->program().Switch("observe", false);
}

base::Result<std::vector<std::string>> SleepingObstacles(background::ClusterClient& client,
                                                         const Installation& found, Step step,
                                                         const std::string& directory) {
  std::vector<std::string> out;
  if (!found.kyverno[Component::kAdmission]) return out;
  const bool starts = (step == Step::kEnforce || step == Step::kStopKyverno) && !HasCutOver(found);
  const bool stops = step == Step::kRollBack && HasCutOver(found);
  if (!starts && !stops) return out;
  base::Arena arena;
  PC_ASSIGN(const SleepingPolicies sleeping,
            SleepingPolicies::Read(client, found.kyverno, directory, arena));
  std::map<std::string_view, std::vector<std::string>> unaccepted;
  for (const auto& [description, entry] : sleeping.all()) {
    if (!entry.is_accepted) unaccepted[entry.who].push_back(description);
  }
  constexpr std::size_t kNamed = 20;
  for (const auto& [who, descriptions] : unaccepted)
    out.push_back(std::string(who) + " do not run " + base::JoinSome(descriptions, kNamed) +
                  (starts
                       ? ", but Portcullis does; migrate plan shows what each would do. Delete "
                         "each one, or accept it with a line in "
                       : ", so a rollback stops them. To accept that, give each one a line in ") +
                  (std::filesystem::path(directory) / kAcceptedFile).string() +
                  (directory.empty() ? " of the plan, and pass --plan" : ""));
  return out;
}

}  // namespace portcullis::migrate
