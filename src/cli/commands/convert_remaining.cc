#include "cli/commands/convert_remaining.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "base/join.h"
#include "doc/path.h"
#include "policy/common/kinds.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

// Whether a document or the selector of a patch names a kind that `convert` replaces.
bool NamesClassicKind(const doc::Value& selector) {
  if (!selector.is_map()) return false;
  const policy::PolicyKind* kind = policy::FindPolicyKind(selector.StringAt("kind"));
  return (kind != nullptr && kind->family == policy::Family::kKyvernoClassic) ||
         selector.StringAt("group") == "kyverno.io" ||
         selector.StringAt("apiVersion").starts_with("kyverno.io/");
}

class ClassicPatches {
 public:
  ClassicPatches(const std::filesystem::path& kustomization, ConvertInputs& inputs)
      : directory_(kustomization.parent_path()), inputs_(inputs) {}

  // The fields of the kustomization that change classic policies, such as `patches[0]`.
  std::vector<std::string> In(const doc::Value& root) {
    std::vector<std::string> out;
    for (const std::string list :
         {"patches", "patchesJson6902", "patchesStrategicMerge", "replacements"}) {
      const auto items = doc::Items(root, list);
      for (std::size_t i = 0; i < items.size(); ++i) {
        if (IsClassic(items[i])) out.push_back(list + "[" + std::to_string(i) + "]");
      }
    }
    return out;
  }

 private:
  bool IsClassic(const doc::Value& entry) {
    if (entry.is_string()) return HasClassicDocument(entry.as_string());
    if (!entry.is_map()) return false;
    const auto selects = [](const doc::Value& target) {
      const doc::Value* select = doc::Member(target, "select");
      return select != nullptr && NamesClassicKind(*select);
    };
    if (const doc::Value* target = doc::Member(entry, "target")) return NamesClassicKind(*target);
    return std::ranges::any_of(doc::Items(entry, "targets"), selects) ||
           HasClassicDocument(entry.StringAt("patch", entry.StringAt("path")));
  }

  // `text` is a patch, or the name of its file.
  bool HasClassicDocument(std::string_view text) {
    if (std::error_code error; std::filesystem::is_regular_file(directory_ / text, error))
      return std::ranges::any_of(inputs_.Read(directory_ / text, input::Shape::kValues),
                                 NamesClassicKind, &input::Document::root);
    return NamesClassicKind(yaml::Parse(text, arena_).value_or({}));
  }

  const std::filesystem::path directory_;
  ConvertInputs& inputs_;
  base::Arena arena_;
};

}  // namespace

std::string KeyOfClassic(const input::Document& document) {
  const std::string_view ns = document.kind.starts_with("Cluster") ? "" : document.namespace_name();
  return std::string(ns) + (ns.empty() ? "" : "/") + std::string(document.name());
}

std::vector<std::string> RemainingInFiles(ConvertInputs& inputs) {
  std::vector<std::string> out;
  for (const std::filesystem::path& chart : inputs.charts())
    out.push_back(
        chart.string() +
        " is a Helm chart, whose templates are not converted. Convert the output of `helm "
        "template` with every policy switched on, and write the templating again.");
  for (const std::filesystem::path& file : inputs.kustomizations()) {
    for (const input::Document& document : inputs.Read(file, input::Shape::kValues)) {
      const std::vector<std::string> patches = ClassicPatches(file, inputs).In(document.root);
      if (patches.empty()) continue;
      out.push_back("Rewrite " + base::Join(patches) + " of " + file.string() +
                    " for the new kinds and names. Kustomize skips a patch whose target is gone "
                    "without an error, so a policy that it sets to Enforce would only audit.");
    }
  }
  return out;
}

std::vector<std::string> RemainingInCluster(const ConvertInputs& inputs,
                                            std::span<const convert::Conversion> conversions) {
  std::vector<std::string> replaced, handed_over, kept;
  for (std::size_t i = 0; i < conversions.size(); ++i) {
    const bool is_converted = conversions[i].state == convert::Conversion::State::kConverted;
    (!is_converted                      ? kept
     : conversions[i].hand_over.empty() ? replaced
                                        : handed_over)
        .push_back(KeyOfClassic(inputs.policies()[i]));
  }
  std::vector<std::string> unneeded, needed;
  for (const input::Document& exception : inputs.exceptions()) {
    // It may also name a policy that is not among the inputs.
    std::set<std::string_view> classic;
    if (const doc::Value* spec = doc::Member(exception.root, "spec")) {
      for (const doc::Value& entry : doc::Items(*spec, "exceptions"))
        classic.insert(entry.StringAt("policyName"));
    }
    std::set<std::string> converted;
    for (std::size_t i = 0; i < conversions.size(); ++i) {
      if (conversions[i].state == convert::Conversion::State::kConverted &&
          convert::RefersTo(exception, inputs.policies()[i]))
        converted.insert(KeyOfClassic(inputs.policies()[i]));
    }
    (converted.size() == classic.size() ? unneeded : needed).push_back(KeyOfClassic(exception));
  }
  std::vector<std::string> out;
  const auto add = [&](const char* text, const std::vector<std::string>& names) {
    if (!names.empty()) out.push_back(text + base::Join(names) + ".");
  };
  add("Apply the new exceptions and policies, and then delete these classic policies: ", replaced);
  add("Follow the numbered steps above for these policies, because simply deleting them deletes "
      "what they have generated: ",
      handed_over);
  add("Once their classic policies are gone, delete these kyverno.io exceptions: ", unneeded);
  add("Keep these classic policies and their tests, or rewrite them: ", kept);
  add("Keep these kyverno.io exceptions, which name a policy that stays classic: ", needed);
  return out;
}

}  // namespace portcullis::cli
