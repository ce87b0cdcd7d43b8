#include "cli/commands/test_inputs.h"

#include <algorithm>
#include <filesystem>

#include "autogen/classic.h"
#include "cli/commands/commands.h"
#include "cli/commands/test_command.h"
#include "doc/edit.h"
#include "input/files.h"
#include "input/oci_inputs.h"
#include "policy/kyverno/classic/validate_policy.h"
#include "search/coverage.h"
#include "testfile/test_file.h"

namespace portcullis::cli {
namespace {

using doc::Value;
using testfile::Subject;

std::string Resolve(const std::string& folder, const std::string& file) {
  if (input::IsOciUrl(file)) return file;
  return (std::filesystem::path(folder) / file).lexically_normal().string();
}

std::vector<std::string> ResolveAll(const std::string& folder,
                                    const std::vector<std::string>& files) {
  std::vector<std::string> out;
  out.reserve(files.size());
  for (const std::string& file : files) out.push_back(Resolve(folder, file));
  return out;
}

// A file without a kind is taken for what it is named as.
bool ExpectKind(const Value& root, std::string_view expected, testfile::Problems& problems) {
  const std::string_view kind = root.is_map() ? root.StringAt("kind") : "";
  if (kind.empty() || kind == expected) return true;
  problems.Error(
      base::ErrorCode::kInvalid,
      "a document of kind " + std::string(expected) + " is expected, not " + std::string(kind),
      "kind");
  return false;
}

base::Error OtherOrderInCluster(const input::Document& resource) {
  base::Error out(base::ErrorCode::kInvalid,
                  "a cluster mutates " + std::string(resource.kind) + " " +
                      std::string(resource.name()) +
                      " differently: it runs MutatingPolicies before classic rules, and tests run "
                      "them afterwards, as Kyverno's CLI does");
  out.hint = "`portcullis apply` shows the object that a cluster stores";
  out.span = resource.Locate({});
  return out;
}

}  // namespace

TestInputs::TestInputs(const testfile::TestFile& test,
                       const pipeline::TestSource::Document& document, std::string folder,
                       const Args& args, DiagnosticSink& sink)
    : test_(test),
      document_(document),
      folder_(std::move(folder)),
      sink_(sink),
      bundles_(args.registry.enabled ? args.bundles.get() : nullptr),
      lists_all_exceptions_(args.lists_all_exceptions),
      is_strict_(args.strict),
      now_ns_(test.now_ns.value_or(RunTime(args))),
      clock_(std::make_shared<provider::FixedClock>(now_ns_)),
      inputs_(OptionsOf(args), sink, {.refuses_repeated_keys = args.strict}) {}

world::Options TestInputs::OptionsOf(const Args& args) const {
  world::Options out;
  out.unbound_deny = true;
  out.lenient = true;
  out.lists_only_given = true;
  out.clock = clock_;
  out.exceptions = {args.exception_namespaces, args.self_service_exceptions};
  return out;
}

engine::RequestFacts TestInputs::UserFacts() const {
  engine::RequestFacts facts;
  facts.user_info = inputs_.user().user_info;
  facts.roles = inputs_.user().roles;
  facts.cluster_roles = inputs_.user().cluster_roles;
  facts.dry_run = inputs_.user().dry_run;
  return facts;
}

std::string TestInputs::PathOf(const std::string& file) const { return Resolve(folder_, file); }

std::vector<std::string> TestInputs::PathsOf(const std::vector<std::string>& files) const {
  return ResolveAll(folder_, files);
}

void TestInputs::Load() {
  world::Builder& builder = inputs_.builder();
  builder.SetFolder(folder_.empty() ? "." : folder_);
  LoadPolicies();
  LoadClusterResources();
  inputs_.AddObjects(PathsOf(test_.param_resources));
  targets_ = inputs_.Read(PathsOf(test_.target_resources));
  for (const input::Document& target : targets_) builder.Add(target, world::Given::kObject);
  // What `generate` rules copy is in the cluster.
  std::vector<std::string> sources;
  for (const testfile::Expectation& result : test_.results) {
    const std::string& file = result.clone_source;
    if (file.empty() || std::find(sources.begin(), sources.end(), file) != sources.end()) continue;
    sources.push_back(file);
  }
  inputs_.AddObjects(PathsOf(sources));
  LoadResources();
  LoadPayloads();
  if (!test_.values.is_null()) {
    values_.LoadInline(test_.values, document_, sink_);
  } else if (!test_.variables.empty()) {
    values_.LoadFile(PathOf(test_.variables), sink_);
  }
  values_.Fill(builder, test_.cluster_resources.empty());
  if (!test_.userinfo.empty()) inputs_.LoadUser(PathOf(test_.userinfo));
  LoadContext();
  for (const input::Document& document : resources_) {
    builder.AssumeNamespace(world::NamespaceOf(document, builder.types()));
  }
  snapshot_ = inputs_.Build();
  CollectFacts();
}

void TestInputs::LoadPolicies() {
  std::vector<std::string> paths;
  testfile::Problems problems;
  for (const auto& [field, files] :
       {std::pair{"policies", &test_.policies}, std::pair{"exceptions", &test_.exceptions}}) {
    for (const std::string& file : *files) {
      if (!input::IsOciUrl(file)) {
        paths.push_back(PathOf(file));
      } else if (bundles_ == nullptr) {
        problems.Error(base::ErrorCode::kForbidden, input::BundleNeedsRegistry(file), field);
      } else if (const base::Result<std::string> fetched = bundles_->Fetch(file); fetched.ok()) {
        paths.push_back(*fetched);
      } else {
        problems.errors.push_back(fetched.error());
        problems.errors.back().path = field;
      }
    }
  }
  document_.Report(problems, sink_);
  inputs_.AddPolicies(paths);
}

// What Kyverno's CEL libraries may look up.
void TestInputs::LoadContext() {
  testfile::Problems problems;
  world::Builder& builder = inputs_.builder();
  if (!test_.api_call_responses.is_null()) {
    problems.errors = builder.AddApiCallResponses(test_.api_call_responses, "apiCallResponses");
  }
  if (!test_.global_context_entries.is_null()) {
    base::ErrorList errors =
        builder.AddGlobalContextEntries(test_.global_context_entries, "globalContextEntries");
    std::move(errors.begin(), errors.end(), std::back_inserter(problems.errors));
  }
  document_.Report(problems, sink_);
  if (!test_.context.empty()) {
    sources_.push_back(std::make_unique<pipeline::TestSource>(PathOf(test_.context), sink_));
    for (const pipeline::TestSource::Document& document : sources_.back()->documents()) {
      testfile::Problems own;
      if (ExpectKind(document.root, "Context", own)) own.errors = builder.AddContext(document.root);
      document.Report(own, sink_);
    }
  }
}

void TestInputs::LoadPayloads() {
  for (const auto& [form, files] :
       {std::pair{policy::DocumentForm::kAny, &test_.json_payloads},
        std::pair{policy::DocumentForm::kHttpRequest, &test_.http_payloads},
        std::pair{policy::DocumentForm::kEnvoyRequest, &test_.envoy_payloads}}) {
    if (files->empty()) continue;
    payloads_[form].Read(PathsOf(*files));
    std::size_t seen = 0;
    sink_.Take(payloads_[form].diagnostics(), &seen);
  }
}

void TestInputs::LoadClusterResources() {
  for (const std::string& file : test_.cluster_resources) {
    sources_.push_back(std::make_unique<pipeline::TestSource>(PathOf(file), sink_));
    for (const pipeline::TestSource::Document& document : sources_.back()->documents()) {
      testfile::Problems problems;
      if (ExpectKind(document.root, "ClusterResource", problems)) {
        problems.errors = inputs_.builder().AddClusterResource(document.root);
      }
      document.Report(problems, sink_);
    }
  }
}

void TestInputs::LoadResources() {
  std::unordered_set<std::string> identities;
  for (const input::Document& document : inputs_.Read(PathsOf(test_.resources))) {
    if (document.role == input::DocumentRole::kToolConfig) continue;
    const std::string identity =
        std::string(document.api_version) + "\n" + std::string(document.kind) + "\n" +
        std::string(document.namespace_name()) + "\n" + std::string(document.name());
    if (!document.name().empty() && !identities.insert(identity).second) {
      base::Error warning(base::ErrorCode::kDuplicate,
                          "found duplicated resource " + std::string(document.kind) + " " +
                              std::string(document.name()) + ": the first one is evaluated");
      warning.span = document.Locate({});
      sink_.Warning(warning);
      continue;
    }
    inputs_.builder().Add(document, world::Given::kResource);
    resources_.push_back(document);
  }
  inputs_.Report();
}

void TestInputs::CollectFacts() {
  for (const world::PolicySource& source : inputs_.builder().policies().all()) {
    if (!IsPolicyKind(source.document)) continue;
    testfile::PolicyFact fact;
    fact.kind = source.document.kind;
    fact.name = source.document.name();
    const policy::PolicyKind* kind = policy::FindPolicyKind(fact.kind);
    if (kind == nullptr || kind->namespaced) fact.ns = source.document.namespace_name();
    fact.has_rules = kind != nullptr && kind->has_rules;
    if (fact.has_rules) {
      for (const auto& computed : autogen::ClassicRules(source.document.root, arena_).rules) {
        fact.rules.emplace_back(computed.rule.StringAt("name"));
      }
    }
    if (!source.loaded) fact.problem = "Invalid policy";
    if (source.unsupported) {
      fact.problem = fact.kind + " " + fact.name + " is not supported yet";
    }
    if (const std::string work(MissingWork(source.document)); source.loaded && !work.empty()) {
      fact.vacuous =
          fact.kind + " " + fact.name + " has no " + work + ": " + std::string(kind->idle);
      fact.vacuous_path = "spec." + work;
      fact.span = source.document.Locate({});
    }
    facts_.push_back(std::move(fact));
    documents_.push_back({&source.document, source.loaded && RecordsEmpty(source.document)});
  }
}

base::ErrorList TestInputs::DeprecatedPolicies() {
  base::ErrorList out;
  for (const world::PolicySource& source : inputs_.builder().policies().all()) {
    if (!source.loaded || !source.document.api_version.starts_with("kyverno.io/")) continue;
    std::vector<std::string> texts;
    policy::kyverno::classic::AddDeprecatedKind(source.document.root, texts);
    policy::kyverno::classic::AddDeprecatedActions(source.document.root, texts);
    for (const std::string& text : texts)
      out.emplace_back(base::ErrorCode::kInvalid, text).span = source.document.Locate({});
  }
  return out;
}

const Value* TestInputs::PolicyDocument(const testfile::Response& response) const {
  for (std::size_t i = 0; i < facts_.size(); ++i) {
    if (facts_[i].name == response.policy && facts_[i].ns == response.policy_ns &&
        facts_[i].kind == response.policy_kind) {
      return &documents_[i].document->root;
    }
  }
  return nullptr;
}

// ---- evaluation ---------------------------------------------------------------------------------

void TestInputs::Evaluate() {
  EvaluateRun({}, runs_[""]);
  for (const testfile::Expectation& expectation : test_.results) {
    const auto [run, is_new] = runs_.try_emplace(expectation.run());
    if (is_new) EvaluateRun(expectation, run->second);
  }
  for (auto& [name, run] : runs_) AddGivenTargets(run);
}

Subject TestInputs::SubjectOf(const input::Document& document) const {
  Subject subject;
  subject.api_version = document.api_version;
  subject.kind = document.kind;
  subject.ns = world::NamespaceOf(document, *snapshot_);
  subject.name = document.name();
  return subject;
}

// A result may also name a target that no policy has changed.
void TestInputs::AddGivenTargets(testfile::Evaluated& out) const {
  for (const input::Document& document : targets_) {
    sink_.HideValuesOf(document.root);
    Subject subject = SubjectOf(document);
    auto same = std::ranges::find_if(
        out.targets, [&](const Subject& other) { return other.SameObject(subject); });
    if (same == out.targets.end()) same = out.targets.insert(same, std::move(subject));
    same->original = document.root;
  }
}

void TestInputs::EvaluateRun(const testfile::Expectation& about, testfile::Evaluated& out) {
  *clock_ = provider::FixedClock(about.now_ns.value_or(now_ns_));
  if (about.old_resources.empty()) {
    for (const input::Document& document : resources_)
      EvaluateResource(document, Value::Null(), about.operation, out);
    if (about.operation.empty()) EvaluatePayloads(out);
    return;
  }
  const std::vector<Value> before =
      Read(about.old_resources).value_or({});  // it tells its problems
  for (const input::Document& document : resources_) {
    const auto is_same = [&](const Value& old) {
      input::Document other = document;
      other.root = old;
      return old.StringAt("apiVersion") == document.api_version &&
             old.StringAt("kind") == document.kind && other.name() == document.name() &&
             world::NamespaceOf(other, *snapshot_) == world::NamespaceOf(document, *snapshot_);
    };
    if (const auto old = std::ranges::find_if(before, is_same); old != before.end())
      EvaluateResource(document, *old, about.operation, out);
  }
}

void TestInputs::EvaluatePayloads(testfile::Evaluated& out) {
  const std::string prefix = folder_.empty() ? "" : folder_ + "/";
  for (const auto& [form, payloads] : payloads_) {
    for (const input::Document& document : payloads.documents()) {
      sink_.HideValuesOf(document.root);
      engine::Options options;
      options.providers = &inputs_.outlook().providers();
      options.rows = true;
      options.places = true;
      options.lists_all_exceptions = lists_all_exceptions_;
      const engine::ManifestResult result = engine::PayloadResult(
          engine::EvaluateDocument(*snapshot_, form, document.root, options, arena_));
      HideValuesOf(result);
      Subject subject;
      subject.payload = true;
      subject.name = document.file;
      if (document.file.starts_with(prefix)) subject.name = document.file.substr(prefix.size());
      rows_.push_back(result.answer.rows);
      ResponseBuilder builder(result, subject.Key());
      subject.responses = builder.Take();
      out.triggers.push_back(std::move(subject));
    }
  }
}

// Differences from expected objects show what policies made.
void TestInputs::HideValuesOf(const engine::ManifestResult& result) {
  sink_.HideValuesOf(result.object);
  for (const policy::ResultRow& row : result.answer.rows) sink_.HideValuesOf(row.object);
  for (const policy::ProducedObject& produced : result.answer.produced) {
    sink_.HideValuesOf(produced.object);
  }
}

void TestInputs::EvaluateResource(const input::Document& document, const Value& old_object,
                                  const std::string& operation, testfile::Evaluated& out) {
  sink_.HideValuesOf(document.root);
  Subject subject = SubjectOf(document);

  engine::ManifestOptions options;
  options.providers = &inputs_.outlook().providers();
  options.defaulting = false;
  options.lists_all_exceptions = lists_all_exceptions_;
  options.mutates_by_family = true;
  options.facts = UserFacts();
  options.facts.operation = match::ParseOperation(operation).value_or(match::Operation::kCreate);
  auto result =
      values_.Evaluate(*snapshot_, document, old_object, arena_, options, operation.empty());
  if (!result.ok()) {
    base::Error error = result.TakeError();
    error.span = document.Locate({});
    sink_.Error(error);
    return;
  }
  HideValuesOf(*result);
  if (result->changed && snapshot_->policies->mutation_turns(/*by_stage=*/true).size() > 1) {
    options.mutates_by_family = false;
    const auto in_cluster =
        values_.Evaluate(*snapshot_, document, Value::Null(), arena_, options, operation.empty());
    if (in_cluster.ok() && !doc::DataEqual(in_cluster->object, result->object))
      sink_.Add(OtherOrderInCluster(document), input::Severity::kWarning);
  }
  rows_.push_back(result->answer.rows);
  if (&out == &runs_.at("")) cases_.push_back({document.root, result->answer.rows});
  ResponseBuilder builder(*result, subject.Key());
  subject.responses = builder.Take();
  builder.AddTargets(out.targets);
  AddEmptyResponses(subject);
  out.triggers.push_back(std::move(subject));
}

std::vector<report::TestedValidation> TestInputs::Coverage() {
  std::vector<report::TestedValidation> out;
  for (const world::PolicySource& source : inputs_.builder().policies().all()) {
    if (!source.loaded || !IsPolicyKind(source.document)) continue;
    const input::Document& document = source.document;
    for (const std::string& path : search::ValidationPaths(document.root)) {
      const auto fails = [&](const policy::ResultRow& row) {
        return search::ShowsFailure(row, path) &&
               inputs_.builder().policies().Find(row.policy->span) == &source;
      };
      out.push_back({std::string(document.name()), path, document.LocateField(path),
                     std::ranges::any_of(rows_, [&](std::span<const policy::ResultRow> rows) {
                       return std::ranges::any_of(rows, fails);
                     })});
    }
  }
  return out;
}

std::vector<gaps::PolicyGaps> TestInputs::FindGaps() {
  *clock_ = provider::FixedClock(now_ns_);
  const pipeline::Outlook offline = inputs_.NewOfflineOutlook(sink_.secrets());
  return gaps::FindGaps({.snapshot = *snapshot_,
                         .sources = inputs_.builder().policies(),
                         .providers = offline.providers(),
                         .user = UserFacts(),
                         .cases = cases_},
                        arena_);
}

void TestInputs::AddEmptyResponses(Subject& subject) const {
  for (std::size_t i = 0; i < facts_.size(); ++i) {
    if (!documents_[i].records_empty) continue;
    const testfile::PolicyFact& fact = facts_[i];
    const bool answered = std::any_of(
        subject.responses.begin(), subject.responses.end(), [&](const testfile::Response& other) {
          return other.policy == fact.name && other.policy_ns == fact.ns &&
                 other.policy_kind == fact.kind;
        });
    if (answered) continue;
    testfile::Response& added = subject.responses.emplace_back();
    added.policy = fact.name;
    added.policy_ns = fact.ns;
    added.policy_kind = fact.kind;
    added.has_rules = fact.has_rules;
  }
}

base::Result<std::vector<Value>> TestInputs::Read(const std::string& file) {
  input::Diagnostics problems;
  auto objects = ReadObjects(file, problems);
  std::size_t seen = 0;
  sink_.Take(problems, &seen);
  return objects;
}

base::Result<std::vector<Value>> TestInputs::ReadQuietly(const std::string& file) {
  input::Diagnostics problems;
  return ReadObjects(file, problems);
}

base::Result<std::vector<Value>> TestInputs::ReadPayloads(const std::string& file) {
  const auto [known, is_new] = expected_payloads_.try_emplace(file);
  input::Payloads& payloads = known->second;
  if (is_new) {
    payloads.Read(PathsOf({file}));
    std::size_t seen = 0;
    sink_.Take(payloads.diagnostics(), &seen);
  }
  std::vector<Value> out;
  for (const input::Document& document : payloads.documents()) {
    sink_.HideValuesOf(document.root);
    out.push_back(document.root);
  }
  return out;
}

base::Result<std::vector<Value>> TestInputs::ReadObjects(const std::string& file,
                                                         input::Diagnostics& problems) {
  const auto known = expected_.find(file);
  if (known != expected_.end()) return known->second;
  const std::string paths[] = {PathOf(file)};
  input::StreamOptions keep;
  keep.keep_limit = input::kKeepAll;
  std::vector<input::InputFile> files = input::ExpandPaths(paths, &problems);
  for (input::InputFile& one : files) one.may_repeat_keys = !is_strict_;
  auto stream = std::make_unique<input::DocumentStream>(std::move(files), keep);
  std::vector<Value> objects;
  input::Document document;
  while (stream->Next(&document)) {
    sink_.HideValuesOf(document.root);
    objects.push_back(document.root);
  }
  problems.insert(problems.end(), stream->diagnostics().begin(), stream->diagnostics().end());
  expected_streams_[file] = std::move(stream);
  const auto error = std::find_if(problems.begin(), problems.end(), [](const auto& problem) {
    return problem.severity == input::Severity::kError;
  });
  if (error != problems.end() && objects.empty()) {
    return base::Error(base::ErrorCode::kIo,
                       error->error.span.ToString() + ": " + error->error.message);
  }
  expected_[file] = objects;
  return objects;
}

}  // namespace portcullis::cli
