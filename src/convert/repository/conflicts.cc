#include "convert/repository/conflicts.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "convert/repository/remaining.h"
#include "doc/accessors.h"

namespace portcullis::convert {
namespace {

// Asks the user to review exceptions that may be matched wrongly. Exceptions are matched with
// policies as they are written, but a kustomization may deploy them separately, or give the policy
// a namespace, a prefix or a suffix.
void NoteUncertainExceptions(const Inputs& inputs, const input::Document& policy, bool is_native,
                             std::vector<std::string>& remaining) {
  for (const input::Document& exception : inputs.exceptions()) {
    const std::string review = "Review the PolicyException " + KeyOfClassic(exception) + " in " +
                               std::string(exception.file) + ". ";
    if (is_native && inputs.WasRead(exception.input) && RefersTo(exception, policy) &&
        inputs.PlaceOf(exception).parent_path() != inputs.PlaceOf(policy).parent_path())
      remaining.push_back(review + "Built into " + KeyOfClassic(policy) +
                          ", it applies wherever that policy is deployed. If it is meant for one "
                          "cluster or a test, convert without it.");
    for (const model::PolicyReference& reference :
         model::DecodeException(exception.root).references) {
      const std::string name(reference.written);
      const auto is_meant = [&](const input::Document& other) { return Names(reference, other); };
      if (name.find(policy.name()) != name.npos &&
          std::ranges::none_of(inputs.policies(), is_meant))
        remaining.push_back(review + "If " + name + " is the deployed name of " +
                            KeyOfClassic(policy) +
                            ", the new policy lacks this exception, so convert the output of "
                            "`kustomize build` instead.");
    }
  }
}

}  // namespace

void DeclineConversion(const input::Document& place, Conversion& result, std::string reason,
                       base::ErrorCode code) {
  result.state = Conversion::State::kDeclined;
  result.problems.emplace_back(code, std::move(reason));
  result.problems.back().span = place.Locate({});
}

void ConversionConflicts::Check(const input::Document& policy, Conversion& result,
                                bool writes_files) {
  if (result.is_converted() && writes_files) CheckPatches(policy, result);
  if (result.is_converted() && writes_files) CheckNamesakes(policy, result);
  if (result.is_converted()) CheckExisting(policy, result);
  if (result.is_converted()) CheckNames(policy, result);
  if (!result.is_converted()) return;
  const bool is_native =
      !result.policies.empty() && result.policies[0].kind.ends_with("AdmissionPolicy");
  NoteUncertainExceptions(inputs_, policy, is_native, remaining_);
  converted_[KeyOfClassic(policy)] = {std::string(policy.file), result.exceptions};
}

// Declines a policy that Kustomize patches, unless that is safe. A patched policy is kept beside
// its new version, which is safe only if both merely validate and the patch misses the new kind.
void ConversionConflicts::CheckPatches(const input::Document& policy, Conversion& result) const {
  const bool validates = std::ranges::all_of(result.policies, &NewPolicy::validates);
  for (const ClassicPatch* patch : inputs_.PatchesOf(policy)) {
    if (validates && !patch->selects_new_kinds) continue;
    return DeclineConversion(
        policy, result,
        patch->field + " of " + patch->file +
            (validates ? " would also patch the new version, which has other fields; add `group: "
                         "kyverno.io` to its target"
                       : " patches it, and the new version would write or delete objects without "
                         "that patch; convert it without -o, and rewrite the patch"));
  }
}

// Declines a policy if another policy of the same name, such as one for another cluster, needs
// different converted exceptions. The two share their exceptions, and Kustomize refuses a file with
// two versions of one.
void ConversionConflicts::CheckNamesakes(const input::Document& policy, Conversion& result) const {
  const auto other = converted_.find(KeyOfClassic(policy));
  if (other == converted_.end() || other->second.exceptions == result.exceptions) return;
  DeclineConversion(policy, result,
                    "its exceptions also name the different policy in " + other->second.file +
                        "; convert each policy with its own exceptions, in a separate run");
}

// Checks for existing policies with the name of a new one. Applying the new policy would replace
// such a policy, and inherit its exceptions.
void ConversionConflicts::CheckExisting(const input::Document& policy, Conversion& result) {
  for (const auto& [other, is_in_use] :
       inputs_.ReplacedBy(result.text + base::Join(result.exceptions, ""))) {
    const std::string subject = std::string(other.kind) + " " + std::string(other.name()) + " in " +
                                std::string(other.file);
    if (!is_in_use) {
      remaining_.push_back("Applying the conversion of " + KeyOfClassic(policy) + " replaces the " +
                           subject + ". Rename one if you need both.");
      continue;
    }
    DeclineConversion(policy, result, "its conversion would replace the " + subject,
                      base::ErrorCode::kDuplicate);
    result.problems.back().hint =
        "convert a file that has only the classic policy and its exceptions. Rename them first, "
        "unless you want to replace an earlier conversion";
    return;
  }
  for (const NewPolicy& made : result.policies) {
    for (const input::Document& exception : inputs_.ExceptionsFor(made.kind, made.name)) {
      remaining_.push_back("Review the PolicyException " + std::string(exception.name()) + " in " +
                           std::string(exception.file) + ". It already names the " + made.kind +
                           " " + made.name + ", and would exempt objects from it.");
    }
  }
}

// Declines a policy whose new name is already taken by another conversion. For example, rule `b` of
// policy `a` would collide with policy `a-b`.
void ConversionConflicts::CheckNames(const input::Document& policy, Conversion& result) {
  for (const NewPolicy& made : result.policies) {
    const std::string_view ns = made.kind.starts_with("Namespaced") ? policy.namespace_name() : "";
    const std::string key = made.kind + " " + std::string(ns) + "/" + made.name;
    const std::string& owner = owners_.try_emplace(key, KeyOfClassic(policy)).first->second;
    if (owner == KeyOfClassic(policy)) continue;
    return DeclineConversion(policy, result,
                             "the conversion of " + owner + " has taken the name " + made.name,
                             base::ErrorCode::kDuplicate);
  }
}

}  // namespace portcullis::convert
