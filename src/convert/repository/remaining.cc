#include "convert/repository/remaining.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <map>

#include "base/join.h"
#include "doc/accessors.h"

namespace portcullis::convert {
namespace {

// Says what the user must do about a Kustomize patch after the conversion.
enum class PatchWork : std::uint8_t { kRewrite, kRewriteLabels, kRewriteLater, kNone };

PatchWork WorkFor(const ClassicPatch& patch, const Inputs& inputs,
                  std::span<const Conversion> conversions) {
  if (patch.targets.empty()) return PatchWork::kRewriteLater;
  for (std::size_t i = 0; i < conversions.size(); ++i) {
    if (conversions[i].is_converted() && patch.Changes(inputs.policies()[i]))
      return patch.needs_targets ? PatchWork::kRewrite : PatchWork::kRewriteLabels;
  }
  return PatchWork::kNone;
}

}  // namespace

std::string KeyOfClassic(const input::Document& document) {
  const std::string_view ns = document.kind.starts_with("Cluster") ? "" : document.namespace_name();
  return std::string(ns) + (ns.empty() ? "" : "/") + std::string(document.name());
}

std::vector<std::string> RemainingInFiles(const Inputs& inputs,
                                          std::span<const Conversion> conversions) {
  std::vector<std::string> out;
  for (const std::filesystem::path& chart : inputs.charts())
    out.push_back(
        chart.string() +
        " is a Helm chart, whose templates are not converted. Convert the output of `helm "
        "template` with every policy switched on, and write the templating again.");
  std::map<std::pair<PatchWork, std::string>, std::vector<std::string>> groups;
  for (const ClassicPatch& patch : inputs.patches()) {
    std::vector<std::string>& fields = groups[{WorkFor(patch, inputs, conversions), patch.file}];
    if (std::ranges::count(fields, patch.field) == 0) fields.push_back(patch.field);
  }
  for (const auto& [key, fields] : groups) {
    const std::string subject = base::Join(fields) + " of " + key.second;
    if (key.first == PatchWork::kRewrite) {
      out.push_back("Rewrite " + subject + " for the new kinds and names.");
    } else if (key.first == PatchWork::kRewriteLabels) {
      out.push_back("Point " + subject +
                    " at the new kinds, so that they get the same labels and annotations.");
    } else if (key.first == PatchWork::kRewriteLater) {
      out.push_back("Check " + subject +
                    ", whose classic target was not found among the inputs. "
                    "If it is a converted policy after all, rewrite the patch.");
    }
  }
  return out;
}

std::string HowToCopyOutput(const Inputs& inputs, const std::string& directory) {
  const std::string root = inputs.root().string();
  const std::string repository = project::RepositoryOf(root);
  std::string out = "To replace your files, copy the contents of " + directory + " into " +
                    project::ShownPath(root) + "/.";
  if (!repository.empty() && repository != root)
    out +=
        " The rest of the repository was not read, so if it has exceptions, patches or Flux "
        "variables for these policies, convert the whole repository instead.";
  return out;
}

std::vector<doc::Value> NeededEntries(const input::Document& exception, const Inputs& inputs,
                                      std::span<const Conversion> conversions) {
  // Several files may have a policy of the same name, such as one for each cluster. An entry stays
  // if any of them needs it.
  std::vector<doc::Value> out;
  for (const model::PolicyReference& reference :
       model::DecodeException(exception.root).references) {
    bool is_named = false;
    bool stays = false;
    for (std::size_t i = 0; i < conversions.size(); ++i) {
      const input::Document& policy = inputs.policies()[i];
      if (!Names(reference, policy)) continue;
      is_named = true;
      stays |= !conversions[i].is_converted() || !inputs.PatchesOf(policy).empty();
    }
    if (!is_named || stays) out.push_back(reference.item);
  }
  return out;
}

std::vector<std::string> RemainingInCluster(const Inputs& inputs,
                                            std::span<const Conversion> conversions) {
  std::vector<std::string> replaced, handed_over, patched, kept, unsafe;
  for (std::size_t i = 0; i < conversions.size(); ++i) {
    const input::Document& policy = inputs.policies()[i];
    if (!conversions[i].is_converted()) {
      kept.push_back(KeyOfClassic(policy));
    } else if (!conversions[i].hand_over.empty()) {
      handed_over.push_back(KeyOfClassic(policy));
    } else if (inputs.PatchesOf(policy).empty()) {
      replaced.push_back(KeyOfClassic(policy));
    } else {
      patched.push_back(KeyOfClassic(policy));
    }
    for (const std::string& rule : conversions[i].unsafe_in_kyverno)
      unsafe.push_back(KeyOfClassic(policy) + " (rule " + rule + ")");
  }
  std::vector<std::string> unneeded, needed;
  for (const input::Document& exception : inputs.exceptions()) {
    (NeededEntries(exception, inputs, conversions).empty() ? unneeded : needed)
        .push_back(KeyOfClassic(exception));
  }
  std::vector<std::string> out;
  const auto add = [&](const char* text, const std::vector<std::string>& names) {
    if (!names.empty()) out.push_back(text + base::Join(names) + ".");
  };
  add("Those patches do not reach the new policies: one that a patch sets to Enforce would only "
      "audit, and one that a patch relaxes or removes would apply in full. So rewrite them before "
      "you deploy. Then remove the classic version of these policies, which -o keeps beside the "
      "new one: ",
      patched);
  add("Follow the numbered steps below before you replace these policies, because simply deleting "
      "them deletes what they have generated: ",
      handed_over);
  add("Kyverno 1.19 deletes and recreates the objects of a synchronized GeneratingPolicy every "
      "hour. If Kyverno is to run the new policies, check that you can accept that for: ",
      handed_over);
  add("Under Kyverno, keep the classic version of these rules. Their new version is unsafe there, "
      "because it would lose claims, volumes, Namespaces or passwords: ",
      unsafe);
  add("Apply the new exceptions and policies, and then delete these classic policies: ", replaced);
  add("Once their classic policies are gone, delete these kyverno.io exceptions: ", unneeded);
  add("Keep these classic policies and their tests, or rewrite them: ", kept);
  add("Keep these kyverno.io exceptions, which name a policy that stays classic: ", needed);
  return out;
}

}  // namespace portcullis::convert
