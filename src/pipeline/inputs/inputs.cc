#include "pipeline/inputs/inputs.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <system_error>
#include <utility>

#include "base/count_text.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "input/files.h"
#include "pipeline/inputs/parallel_read.h"
#include "pipeline/inputs/pod_security.h"
#include "registry/service.h"
#include "report/findings.h"
#include "schema/version_table.h"
#include "world/lookups.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;
using input::DocumentRole;
using project::InputState;
using project::InputUse;
using world::Given;

// Objects under test in inputs above this size are read again when they are needed again.
constexpr std::uint64_t kKeepResources = std::uint64_t{2} << 20;
// More files than this are parsed on the worker threads, however small they are.
constexpr std::size_t kKeepFiles = 2000;

world::Options WithFiles(world::Options options,
                         std::function<std::vector<input::Document>(const std::string&)> read,
                         const DiagnosticSink& sink, UndeployedPolicies& undeployed,
                         std::function<bool(const input::Document&)> is_known) {
  options.is_among_policies = std::move(is_known);
  options.is_undeployed = std::bind_front(&UndeployedPolicies::Report, &undeployed);
  options.read_file = [read = std::move(read), &sink](
                          const std::string& path) -> base::Result<std::vector<input::Document>> {
    const std::size_t before = sink.errors();
    std::vector<input::Document> documents = read(path);
    if (sink.errors() == before) return documents;
    return base::Error(base::ErrorCode::kIo, "the objects of " + path + " cannot be read");
  };
  return options;
}

std::vector<Value> ObjectsOf(const std::vector<project::Substituted>& variants) {
  std::vector<Value> objects;
  objects.reserve(variants.size());
  for (const project::Substituted& variant : variants) objects.push_back(variant.object);
  return objects;
}

project::SearchOptions WithDefaultNamespace(project::SearchOptions search) {
  search.default_namespace = world::DefaultNamespace();
  return search;
}

}  // namespace

base::Result<std::string> ReadText(const std::string& path) {
  PC_ASSIGN(const input::InputFile file, input::FindFile(path));
  return ReadText(file);
}

base::Result<std::string> ReadText(const input::InputFile& file) { return input::ReadWhole(file); }

Inputs::Inputs(world::Options options, DiagnosticSink& sink, const project::SearchOptions& search)
    : sink_(sink),
      reader_(WithDefaultNamespace(search)),
      keeps_exceptions_(options.exceptions_within_resources),
      checks_pods_(options.keeps_quotas),
      builder_(WithFiles(
          std::move(options),
          [this](const std::string& path) {
            const std::string paths[] = {path};
            return Read(paths);
          },
          sink, undeployed_, std::bind_front(&Inputs::IsKnownException, this))) {}

std::vector<input::InputFile> Inputs::Expand(std::span<const std::string> paths, InputUse use) {
  input::Diagnostics problems;
  std::size_t seen = 0;
  if (reader_.renders()) {
    for (const schema::Kind* kind : builder_.types().All()) {
      if (kind->served && schema::ServedByTarget(*kind))
        reader_.AddServedKind(kind->group, kind->version, kind->kind);
    }
  }
  std::vector<input::InputFile> files = reader_.Expand(paths, use, problems);
  if (use == InputUse::kResources) {
    std::erase_if(problems, [this](const input::Diagnostic& problem) {
      return problem.severity == input::Severity::kError && sink_.IsExcused(problem);
    });
  }
  sink_.Take(problems, &seen);
  if (const std::vector<std::string> idle = reader_.TakeUnrenderedPolicies(); !idle.empty()) {
    base::Error note(base::ErrorCode::kUnsupported,
                     "the policies of " + base::CountText(idle.size(), "template", "templates") +
                         " were not rendered with these values and APIs: " + base::Join(idle));
    note.hint =
        "if your cluster has them, pass --helm-values, or pipe the output of `helm template`";
    sink_.Advice(note);
  }
  std::erase_if(files, [&](const input::InputFile& file) {
    const auto is_same = [&path = file.path](const std::string& own) {
      std::error_code error;
      return !own.empty() && path.ends_with(std::string_view(own).substr(own.rfind('/') + 1)) &&
             std::filesystem::equivalent(path, own, error);
    };
    if (!file.from_folder || std::ranges::none_of(own_files_, is_same)) return false;
    record().Add(use, file.path, InputState::kSkipped, "configuration or baseline of this run");
    return true;
  });
  return files;
}

void Inputs::TakeProblems(const input::Diagnostics& problems, const project::ChangedFiles* changed,
                          InputUse use) {
  for (const input::Diagnostic& problem : problems) {
    const std::string& file = problem.error.span.file;
    if (changed != nullptr && !project::IsRendered(file) && changed->IsUnchanged(file)) {
      record().Add(use, file, InputState::kSkipped, "unchanged");
    } else if (problem.error.code == base::ErrorCode::kDuplicate &&
               problem.severity == input::Severity::kWarning) {
      // The object was read despite a repeated key. Flux would not read it.
      sink_.Add(problem.error,
                reader_.IsDeployedByFlux(file) ? input::Severity::kError : problem.severity);
    } else if (problem.severity == input::Severity::kError && use == InputUse::kResources &&
               reader_.AcceptsUnreadableOutput(problem.error)) {
      record().Add(use, file, InputState::kUnchecked, "invalid, as the baseline records");
    } else if (!reader_.found().Explains(problem.error, use)) {
      const bool is_error = problem.severity == input::Severity::kError;
      if (!is_error || use != InputUse::kResources || !sink_.IsExcused(problem))
        sink_.Add(problem.error, problem.severity);
      record().Add(use, file, is_error ? InputState::kError : InputState::kSkipped,
                   is_error ? "" : "not a Kubernetes object");
    }
  }
}

std::vector<input::InputFile> Inputs::FilesBesideResources() const {
  std::vector<input::InputFile> files;
  for (const auto& stream : streams_) {
    if (stream.get() != resources_) std::ranges::copy(stream->files(), std::back_inserter(files));
  }
  return files;
}

void Inputs::RecordResource(const input::Document& document, InputState state,
                            std::string_view reason) {
  if (document.role == DocumentRole::kToolConfig) {
    reader_.found().Skip(std::string(document.input),
                         "tool configuration, " + std::string(document.kind));
    return;
  }
  if (state == InputState::kResource || state == InputState::kUnchecked) {
    if (reader_.NoteUncheckedRelease(document, InputUse::kResources)) return;
    if (document.role == DocumentRole::kNamespace) NoteNewerStandards(document, sink_);
    if (input::IsPolicyRole(document.role) &&
        !policy_names_.contains(world::KeyOfObject(document, {})))
      unloaded_policies_.push_back(document.Locate({}).ToString());
  }
  record().Add(InputUse::kResources, document.input, state, reason);
}

void Inputs::ReportFound(bool lists, bool enforces_policies) {
  reader_.RecordUncheckedPolicyReleases();
  for (const base::Error& note : reader_.Notes(lists)) sink_.Advice(note);
  if (remote_ != nullptr) {
    for (const registry::KmsKeys::Health& key : remote_->service()->kms().HealthOfAll()) {
      if (!key.advice.empty()) sink_.Advice({base::ErrorCode::kForbidden, key.advice});
    }
  }
  if (!unloaded_policies_.empty() && enforces_policies) {
    base::Error note(base::ErrorCode::kUnsupported,
                     base::CountText(unloaded_policies_.size(),
                                     "policy, binding or exception among the resources was",
                                     "policies, bindings or exceptions among the resources were") +
                         " not enforced; pass policies as arguments, without -r");
    note.hint = lists ? base::Join(unloaded_policies_, "\n    ") : unloaded_policies_.front();
    sink_.Advice(note);
  }
  if (sink_.errors() != 0) return;
  for (const base::Error& error : record().Close()) sink_.Error(error);
}

std::vector<project::Substituted> Inputs::ForLookups(const input::Document& document,
                                                     std::vector<project::Substituted> variants,
                                                     base::Arena& arena) {
  if (!variants.empty()) substituted_files_.insert(project::SourcePath(document.input));
  for (project::Substituted& variant : variants) {
    substituted_files_.insert(variant.scope->files.begin(), variant.scope->files.end());
    if (!checks_pods_ || document.kind != "LimitRange") continue;
    // A placeholder must not become a bound that rejects Pods.
    for (const project::UnknownField& field : variant.unknown)
      variant.object = doc::RemoveAt(arena, variant.object, field.path).value_or(variant.object);
  }
  return variants;
}

std::vector<Value> Inputs::Substitute(const input::Document& document,
                                      std::vector<project::Substituted> variants, InputUse use) {
  if (input::IsPolicyRole(document.role)) {
    for (const base::Error& refusal : reader_.FluxRefusalsOf(document, variant_arena_))
      sink_.Warning(refusal);
  }
  variants = ForLookups(document, std::move(variants), variant_arena_);
  if (variants.empty()) return {document.root};
  const std::vector<Value> all = ObjectsOf(variants);
  // Test manifests beside the policies may have placeholders that are not Flux's.
  const bool warns = document.role != DocumentRole::kCrd &&
                     document.role != DocumentRole::kToolConfig &&
                     (variants.front().scope->mode != project::VariableScope::Mode::kTypedFields ||
                      input::IsPolicyRole(document.role));
  std::vector<Value> kept;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i != 0 && (use != InputUse::kLookups || world::EarlierNamesake(all, all[i]) != nullptr)) {
      if (warns) sink_.Warning(world::FirstVariantWarning(document.Locate({})));
      continue;
    }
    kept.push_back(all[i]);
    if (!warns) continue;
    for (const project::UnresolvedVariable& variable : variants[i].unresolved) {
      base::Error warning(base::ErrorCode::kNotFound, variable.reason);
      warning.span = document.Locate(variable.path);
      warning.hint = "pass --flux-var NAME=VALUE";
      sink_.Warning(warning);
    }
  }
  if (const auto warning = world::PooledLimitsWarning(document, kept)) sink_.Warning(*warning);
  return kept;
}

std::vector<input::Document> Inputs::ReadWritten(std::span<const std::string> paths, InputUse use) {
  // All but the objects under test are few, and results and messages point into them.
  auto stream = std::make_unique<input::DocumentStream>(Expand(paths, use),
                                                        input::StreamOptions{input::kKeepAll});
  std::vector<input::Document> out;
  for (input::Document document; stream->Next(&document);) out.push_back(document);
  streams_.push_back(std::move(stream));
  return out;
}

void Inputs::AddVariants(input::Document document, std::vector<project::Substituted> variants,
                         InputUse use, std::vector<input::Document>& out) {
  for (const Value& variant : Substitute(document, std::move(variants), use)) {
    document.root = variant;
    out.push_back(document);
    given_namespaces_.emplace(
        document.role == DocumentRole::kNamespace ? document.name() : document.namespace_name());
  }
  if (document.role != DocumentRole::kCrd) return;
  const Value spec = doc::FieldAt(document.root, {"spec"});
  given_crds_.try_emplace({std::string(spec.StringAt("group")),
                           std::string(doc::FieldAt(spec, {"names"}).StringAt("kind"))},
                          document.Locate({}));
}

std::vector<input::Document> Inputs::Read(std::span<const std::string> paths) {
  std::vector<input::Document> documents;
  for (const input::Document& document : ReadWritten(paths, InputUse::kLookups)) {
    AddVariants(document, reader_.Variants(document, variant_arena_), InputUse::kLookups,
                documents);
  }
  TakeProblems(streams_.back()->diagnostics(), nullptr, InputUse::kLookups);
  for (const input::Document& document : documents)
    record().Add(InputUse::kLookups, document.input, InputState::kLookup);
  return documents;
}

input::DocumentStream& Inputs::OpenText(std::string name, std::string text) {
  texts_.push_back(std::make_unique<const std::string>(std::move(text)));
  std::vector<input::InputFile> files;
  files.push_back(input::TextInput(std::move(name), *texts_.back()));
  streams_.push_back(std::make_unique<input::DocumentStream>(
      std::move(files), input::StreamOptions{input::kKeepAll}));
  return *streams_.back();
}

void Inputs::AddPolicyText(std::string text) {
  input::DocumentStream& stream = OpenText("", std::move(text));
  for (input::Document document; stream.Next(&document);) builder_.Add(document, Given::kPolicy);
}

void Inputs::AddClusterText(std::string name, std::string text) {
  input::DocumentStream& stream = OpenText(std::move(name), std::move(text));
  for (input::Document document; stream.Next(&document);) {
    const auto replaces = [&](const auto& local) {
      return local.first.name() == document.name() &&
             world::KeyOfPolicy(local.first) == world::KeyOfPolicy(document);
    };
    if (std::ranges::none_of(policy_documents_, replaces))
      builder_.Add(document, input::IsPolicyRole(document.role) ? Given::kPolicy : Given::kObject);
  }
  std::size_t seen = 0;
  sink_.Take(stream.diagnostics(), &seen);
}

void Inputs::AddAll(std::span<const std::string> paths, DocumentRole role, std::string_view name) {
  for (const input::Document& document : Read(paths)) {
    if (document.role == role) {
      builder_.Add(document, Given::kObject);
      if (role == DocumentRole::kNamespace) privileged_.Trust(document.name());
      continue;
    }
    base::Error error(base::ErrorCode::kInvalid,
                      std::string(document.kind).append(" is not a ").append(name));
    error.span = document.Locate({});
    sink_.Warning(error);
  }
  Report();
}

void Inputs::AddCrds(std::span<const std::string> paths) {
  AddAll(paths, DocumentRole::kCrd, "CustomResourceDefinition");
}

base::SourceSpan Inputs::PlaceOfCrd(const input::Document& object,
                                    std::string_view preferred) const {
  const auto given = given_crds_.find(
      {std::string(schema::ParseApiVersion(object.api_version).group), std::string(object.kind)});
  if (given != given_crds_.end()) return given->second;
  const base::SourceSpan* place = crds().Choose(object, preferred).place;
  return place != nullptr ? *place : base::SourceSpan();
}

void Inputs::AddNamespaces(std::span<const std::string> paths) {
  AddAll(paths, DocumentRole::kNamespace, "Namespace");
}

void Inputs::AddObjects(std::span<const std::string> paths) {
  for (const input::Document& document : Read(paths)) builder_.Add(document, Given::kObject);
  Report();
}

void Inputs::AddContexts(std::span<const std::string> paths) {
  for (const input::Document& document : Read(paths)) builder_.Add(document, Given::kContext);
  Report();
}

input::DocumentStream& Inputs::AddResources(std::span<const std::string> paths,
                                            std::size_t threads) {
  std::vector<input::InputFile> files = Expand(paths, InputUse::kResources);
  std::set<std::string_view> others;  // what is wrong with policies is always told in full
  for (const auto& stream : streams_) {
    for (const input::InputFile& file : stream->files()) others.insert(file.path);
  }
  for (const input::InputFile& file : files) {
    if (file.from_folder && !others.contains(file.path)) sink_.SumUp(file.path);
  }
  std::uint64_t bytes = 0;
  for (const input::InputFile& file : files) bytes += file.size;
  const bool keeps = bytes <= kKeepResources && (files.size() <= kKeepFiles || keeps_exceptions_);
  if (!keeps) IndexTypes(files, threads);
  streams_.push_back(std::make_unique<input::DocumentStream>(
      std::move(files), input::StreamOptions{keeps ? input::kKeepAll : 0}));
  input::DocumentStream& stream = *streams_.back();
  resources_ = &stream;
  builder_.AddResources(stream, [this](const input::Document& document, base::Arena& arena) {
    std::vector<Value> variants =
        ObjectsOf(ForLookups(document, reader_.Variants(document, arena), arena));
    if (document.role == DocumentRole::kNamespace) {
      if (variants.empty()) privileged_.Add(document.file, document.root);
      for (const Value& variant : variants) privileged_.Add(document.file, variant);
    }
    return variants;
  });
  Report();
  return stream;
}

std::shared_ptr<const engine::Snapshot> Inputs::Build() {
  world_ = builder_.Build();
  Report();
  RecordPolicies();
  outlook_.emplace(builder_, world_, sink_.secrets(), remote_.get());
  return world_;
}

void Inputs::UseRegistry(const registry::Options& options) {
  const auto service = lookup::NewCommandService(options);
  if (!service.ok()) return sink_.Error(service.error());
  if (*service != nullptr) remote_ = std::make_unique<lookup::BlockingRunner>(*service);
}

void Inputs::ExpectImages(input::DocumentStream& resources) const {
  if (remote_ == nullptr) return;
  constexpr int kMaxDocuments = 2000;  // large inputs are parsed again
  input::Document document;
  for (int i = 0; i < kMaxDocuments && resources.Next(&document); ++i)
    remote_->Expect(document.root);
  resources.Rewind();
}

void Inputs::ReportDoubts(const std::vector<base::Error>& doubts) {
  for (const base::Error& doubt : doubts) {
    if (doubts_.insert(doubt.span.ToString() + doubt.message).second) sink_.Warning(doubt);
  }
}

Outlook::Outlook(const world::Builder& builder, std::shared_ptr<const engine::Snapshot> world,
                 input::SecretMask* secrets, const lookup::BlockingRunner* remote)
    : builder_(builder), world_(std::move(world)), secrets_(secrets) {
  if (remote != nullptr) runner_ = remote->Fork();
  Watch(world_->providers);
}

void Outlook::Watch(provider::Providers providers) {
  if (runner_ != nullptr) remote_.emplace(*providers.kyverno, *runner_).AddTo(providers);
  watch_.emplace(providers, secrets_);
  seen_ = watch_->providers();
  namespaces_.set_declared(std::exchange(seen_.namespaces, &namespaces_));
}

const provider::Providers& Outlook::From(const input::Document& document) {
  const std::string_view file = document.file;
  const bool is_assumed =
      document.namespace_name().empty() && world::DefaultNamespace() != "default";
  namespaces_.set_named(is_assumed ? world::DefaultNamespace() : document.namespace_name());
  Prefer({});
  UseRules(world::EnvironmentRules::kCurrent);
  if (view_ != nullptr && viewer_ == file) return seen_;
  std::unique_ptr<world::View> view = builder_.ViewFrom(file);
  if (view == nullptr) return seen_;
  provider::Providers providers = world_->providers;
  view->Replace(providers);
  viewer_ = file;
  view_ = std::move(view);
  Watch(providers);
  return seen_;
}

std::vector<base::Error> Outlook::TakeDoubts() {
  return view_ != nullptr ? view_->TakeDoubts() : std::vector<base::Error>();
}

void Inputs::Report() { sink_.Take(builder_.diagnostics(), &reported_); }

Inputs::ObjectKey Inputs::KeyOf(const input::Document& document) const {
  const schema::GroupVersion version = schema::ParseApiVersion(document.api_version);
  return {std::string(version.group) + "/" + std::string(document.kind),
          world::NamespaceOf(document, builder_.types()), std::string(document.name())};
}

void Inputs::LoadOldObjects(const std::string& path) {
  if (path.empty()) return;
  const std::string paths[] = {path};
  for (const input::Document& document : Read(paths)) {
    const auto [first, is_new] = old_objects_.try_emplace(KeyOf(document), document.root);
    if (is_new || doc::DataEqual(first->second, document.root)) continue;
    base::Error error(
        base::ErrorCode::kDuplicate,
        std::string(document.kind) + " " + std::string(document.name()) +
            " is defined twice with different content, so the old object is ambiguous");
    error.span = document.Locate({});
    error.hint = "pass the files of one environment at a time";
    sink_.Error(error);
  }
}

const Value* Inputs::OldObjectOf(const input::Document& document) const {
  if (old_objects_.empty()) return nullptr;
  const auto it = old_objects_.find(KeyOf(document));
  return it == old_objects_.end() ? nullptr : &it->second;
}

void Inputs::LoadUser(const std::string& path) {
  if (path.empty()) return;
  user_file_ = std::make_unique<TestSource>(path, sink_);
  if (user_file_->documents().empty()) {
    if (user_file_->readable())
      sink_.Error({base::ErrorCode::kRequired, path + " contains no UserInfo"});
    return;
  }
  const TestSource::Document& document = user_file_->documents().front();
  testfile::Problems problems;
  user_ = testfile::DecodeUserInfo(document.root, problems);
  if (problems.errors.empty() && user_.user_info.is_null() && user_.roles.empty() &&
      user_.cluster_roles.empty()) {
    problems.Error(base::ErrorCode::kRequired,
                   "a user is expected: userInfo, roles or clusterRoles", "userInfo");
  }
  document.Report(problems, sink_);
}

}  // namespace portcullis::pipeline
