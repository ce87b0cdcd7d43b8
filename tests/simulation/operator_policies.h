#ifndef PORTCULLIS_TESTS_SIMULATION_OPERATOR_POLICIES_H_
#define PORTCULLIS_TESTS_SIMULATION_OPERATOR_POLICIES_H_

// The policies and exceptions of operator_history.h, as JSON. The functions are pure. Each generate
// rule synchronizes, and matches the triggers of one kind that have the label plan=yes:
//
//   space     for a Project: the Namespace of its name, with the Secret `password` and the
//             ConfigMap `quota` in it; and the Database store/db-NAME
//   members   for a Project: the RoleBinding member-USER in that Namespace, for each user in
//             spec.members. It fails if that field is absent
//   tenant    for a Namespace: the Secret `password` and the claim `files` in it; the password
//             store/key-NAME; and the RoleBinding store/reader-NAME
//   login     for a Namespace: a clone of the Secret store/login in it
//   limits    for a Namespace: the ConfigMap `premium` if it has the label premium=yes instead of
//             the plan, and the ConfigMap `basic`. This policy is always classic
//   workload  for a Deployment: the claim `volume` and the password `token` beside it; and the
//             Database and the RoleBinding store/app-NAMESPACE
//   creator   for a Project: the RoleBinding store/creator-NAME for the requester
//   founder   for a Namespace: the RoleBinding `founder` in it, for the requester

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace portcullis::simulation {

// Users edit these policies, and write exceptions for them.
inline constexpr std::array<std::string_view, 6> kOperatorPolicies = {
    "space", "members", "tenant", "login", "limits", "workload"};
inline constexpr std::array<std::string_view, 2> kRequesterPolicies = {"creator", "founder"};

struct PolicyStyle {
  bool is_cel = false;
  bool generates_existing = false;
  bool uses_server_side_apply = false;
  // The claim `volume` has an owner reference to its Deployment.
  bool sets_owner = false;

  bool IsCel(std::string_view policy) const { return is_cel && policy != "limits"; }
};

// An edit that makes a CEL policy match nothing. With either one, a classic policy gets
// `applyRules: One` instead, because its `match` cannot be edited.
enum class Mistake : std::uint8_t { kNone, kInSelector, kInMatchConditions };

// Returns the kind of the policy's triggers.
std::string_view TriggerKindOf(std::string_view policy);
// The result can create the policy, and can be merged over any other version of it.
std::string OperatorPolicy(const PolicyStyle& style, std::string_view policy,
                           Mistake mistake = Mistake::kNone);
// Returns a mutate-existing policy. For each request about a Namespace with a plan, it copies that
// Namespace's label `size` to the label kMarkLabel of each Secret in it.
std::string MarkingPolicy();
// Returns the exception store/POLICY-HOME. It covers the Project or Namespace `home`, or the
// Deployments in that Namespace.
std::string OperatorException(const PolicyStyle& style, std::string_view policy,
                              std::string_view home);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_OPERATOR_POLICIES_H_
