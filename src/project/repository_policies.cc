// The part of RepositoryReader that takes the policies as their releases deploy them.

#include <algorithm>
#include <utility>

#include "project/repository_reader.h"

namespace portcullis::project {

PolicyChoice& RepositoryReader::ChoosePolicies(std::span<const std::string> paths,
                                               std::vector<input::Document> documents) {
  std::set<std::string_view> dropped;
  for (const input::Document& document : documents) {
    dropped.insert(document.input);
    if (options_.render) built_policies_.AddPlain(document);
  }
  PolicyChoice& choice =
      policy_choices_.emplace_back(paths, std::move(documents), options_, graph_, found_.origins(),
                                   options_.render ? &policy_releases_.back() : nullptr);
  for (const ChosenDocument& one : choice.chosen()) {
    dropped.erase(one.document.input);
    built_policies_.Add(one.document);
  }
  for (const std::string_view input : dropped) {
    found_.record().Add(InputUse::kPolicies, input, InputState::kSkipped,
                        "not deployed in this form, or only in another environment");
  }
  return choice;
}

std::vector<std::vector<std::string>> RepositoryReader::PolicyVersions() const {
  return policy_choices_.empty() ? std::vector<std::vector<std::string>>(1)
                                 : policy_choices_.back().versions();
}

std::set<std::string> RepositoryReader::PolicyDependencies() const {
  std::set<std::string> paths;
  for (const PolicyReleases& releases : policy_releases_)
    paths.insert_range(releases.dependencies());
  return paths;
}

void RepositoryReader::RecordUncheckedPolicyReleases() {
  if (std::exchange(has_recorded_policy_releases_, true)) return;
  for (const PolicyChoice& choice : policy_choices_) {
    std::vector<ReleaseRenderer::Unchecked> all = choice.Unchecked();
    std::erase_if(all, [this](const ReleaseRenderer::Unchecked& one) {
      return !one.release.kind.empty() && found_.IsUnchecked(one.release);
    });
    // A release with several sources has its reasons in each of them.
    std::set<std::string> recorded;
    for (const auto& [source, reason, release] : all) {
      if (release.kind.empty()) {
        found_.AddUncheckedRelease(source, InputUse::kPolicies, reason);
      } else if (recorded.insert(ReleaseId(release) + "\n" + reason.code).second) {
        found_.AddUncheckedRelease(release, InputUse::kPolicies, {reason});
      }
    }
  }
}

}  // namespace portcullis::project
