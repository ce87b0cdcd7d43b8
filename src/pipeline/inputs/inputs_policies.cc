// The part of Inputs that reads the policies, bindings and exceptions.

#include <algorithm>
#include <functional>
#include <utility>

#include "base/count_text.h"
#include "base/join.h"
#include "pipeline/inputs/inputs.h"
#include "pipeline/inputs/pod_security.h"
#include "pipeline/inputs/test_data.h"
#include "world/hints/load_hints.h"
#include "world/hints/policy_notes.h"

namespace portcullis::pipeline {

using input::DocumentRole;
using project::InputState;
using project::InputUse;
using world::Given;

std::vector<input::Document> Inputs::ReadPolicies(std::span<const std::string> paths) {
  std::vector<input::Document> written = ReadWritten(paths, InputUse::kPolicies);
  const input::DocumentStream& stream = *streams_.back();
  choice_ = &reader_.ChoosePolicies(paths, std::move(written));
  undeployed_.Use(*choice_);
  sink_.SetPlacer(
      std::bind_front(&project::BuiltPolicies::PointToSource, &reader_.built_policies()));
  std::vector<input::Document> documents;
  for (const project::ChosenDocument& one : choice_->chosen()) {
    std::vector<project::Substituted> variants;
    if (!one.deployed) {
      variants = reader_.Variants(one.document, variant_arena_);
    } else if (one.deployed->scope != nullptr) {
      variants = {*one.deployed};
    }
    AddVariants(one.document, std::move(variants), InputUse::kPolicies, documents);
  }
  for (const input::Document& document : choice_->known())
    policy_names_.insert(world::KeyOfObject(document, {}));
  TakeProblems(stream.diagnostics(), nullptr, InputUse::kPolicies);
  TakeProblems(choice_->problems(), nullptr, InputUse::kPolicies);
  ReportReleases(*choice_);
  return documents;
}

void Inputs::ReportReleases(const project::PolicyChoice& choice) {
  for (const base::Error& note : choice.Notes()) sink_.Notice(note);
  if (choice.versions().size() == 1) return;
  const std::string versions =
      "the releases deploy " + std::to_string(choice.versions().size()) +
      " versions of the policies (" +
      base::Join(choice.versions(), "; ", [](const auto& clusters) { return clusters.front(); }) +
      ")";
  base::Error note(base::ErrorCode::kUnsupported, versions);
  note.hint = "to choose one, name its release among the `resources` of an environment";
  if (reader_.options().policy_version) {
    note.message += ", and each is used in turn";
    sink_.Notice(note);
  } else {
    note.message += ", but this command uses only the first";
    sink_.Warning(note);
  }
}

bool Inputs::IsKnownException(const input::Document& exception) const {
  return choice_ != nullptr && std::ranges::any_of(choice_->known(), [&](const auto& known) {
           return doc::DataEqual(known.root, exception.root);
         });
}

void Inputs::AddPolicies(std::span<const std::string> paths,
                         std::span<const std::string> exceptions) {
  std::vector<std::string> all(paths.begin(), paths.end());
  for (const std::string& path : exceptions) {
    const auto empty = project::EmptyDirectoryOf(path, reader_.options());
    if (!empty) {
      all.push_back(path);
    } else if (!project::Exists(*empty)) {
      base::Error warning(base::ErrorCode::kNotFound,
                          "no exceptions were read from " + path + ": no such directory");
      warning.hint = "correct the path, or keep a README there: Git stores no empty directory";
      sink_.Warning(warning);
    }
  }
  std::vector<input::Document> documents = ReadPolicies(all);
  std::map<std::string_view, const input::InputFile*> files;
  for (const input::InputFile& file : streams_.back()->files()) files[file.path] = &file;
  // Only a release's output is not among those files.
  const input::InputFile released = input::TextInput({}, {});
  for (const input::Document& document : documents) files.try_emplace(document.input, &released);
  std::set<std::string_view> policy_files;
  std::set<std::string_view> bundles;  // the output of helm or kustomize, with policies in it
  for (const input::Document& document : documents) {
    if (!input::IsPolicyRole(document.role)) continue;
    policy_files.insert(document.input);
    NoteNewerStandards(document, sink_);
    policy_names_.insert(world::KeyOfObject(document, {}));
    if (files.at(document.input)->spool != nullptr ||
        document.source.text().substr(0, document.source.Start()).find("# Source: ") !=
            std::string_view::npos)
      bundles.insert(document.input);
  }
  test_data_.merge(TestDataAmong(streams_.back()->files(), documents));
  if (left_out_) {
    undeployed_.KeepValidations(documents, *left_out_);
  } else {
    for (const input::Document& document : documents) undeployed_.Report(document);
  }
  for (const input::Document& document : documents) {
    const input::InputFile& file = *files.at(document.input);
    const bool is_bundle = file.text || bundles.contains(document.input) ||
                           choice_->DeploysPolicies(document) ||
                           (file.from_folder && reader_.found().IsInChart(file.path));
    const Given given = is_bundle          ? Given::kPolicyBundle
                        : file.from_folder ? Given::kPolicyFolder
                                           : Given::kPolicy;
    // The data of a test is as much in its place as the other objects of a chart.
    const bool is_test_data = file.from_folder && IsTestData(document);
    // A directory of manifests would get a warning for each of them.
    if (file.from_folder && !policy_files.contains(document.input) &&
        !world::IsMeantAsPolicy(document))
      sink_.SumUp(file.path);
    builder_.Add(document, is_test_data ? Given::kPolicyBundle : given);
    policy_documents_.emplace_back(document, given);
  }
  Report();
}

void Inputs::RecordPolicies() {
  std::map<std::uint64_t, bool> loaded;  // by the address of the root
  for (const world::PolicySource& source : builder_.policies().all())
    loaded[source.document.root.bits()] = source.loaded;
  std::vector<std::string> extras;
  for (const auto& [document, given] : policy_documents_) {
    InputState state = InputState::kLookup;
    if (const auto policy = loaded.find(document.root.bits()); policy != loaded.end()) {
      state = policy->second ? InputState::kPolicy : InputState::kError;
    } else if (reader_.NoteUncheckedRelease(document, InputUse::kPolicies)) {
      continue;
    } else if (builder_.IsUnused(document)) {
      const bool is_meant =
          document.role != DocumentRole::kToolConfig && world::IsMeantAsPolicy(document);
      state = given == Given::kPolicy || is_meant ? InputState::kError : InputState::kSkipped;
    }
    record().Add(InputUse::kPolicies, document.input, state,
                 state == InputState::kSkipped ? "not a policy" : "");
    if (state == InputState::kSkipped && given == Given::kPolicyBundle &&
        document.role != DocumentRole::kToolConfig && !choice_->DeploysPolicies(document))
      extras.push_back(std::string(document.kind) + " " + std::string(document.name()));
  }
  if (extras.empty()) return;
  sink_.Advice({base::ErrorCode::kUnsupported,
                "skipped " +
                    base::CountText(extras.size(), "object that is not a policy: ",
                                    "objects that are not policies: ") +
                    base::JoinSome(extras, 3)});
}

}  // namespace portcullis::pipeline
