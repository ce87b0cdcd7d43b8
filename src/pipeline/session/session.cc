#include "pipeline/session/session.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <functional>
#include <utility>

#include "base/progress_counter.h"
#include "doc/accessors.h"
#include "lookup/outages.h"
#include "model/policy.h"
#include "pipeline/cluster/cluster_kinds.h"
#include "pipeline/cluster/live_cluster.h"
#include "pipeline/inputs/ordered_work.h"
#include "pipeline/inputs/parallel_read.h"
#include "pipeline/inputs/pod_security.h"
#include "pipeline/inputs/schema_catalog.h"
#include "pipeline/session/deployment_checks.h"
#include "pipeline/session/graph_findings.h"
#include "pipeline/session/helm_mark.h"
#include "pipeline/session/rollout.h"
#include "pipeline/session/stray_manifests.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/kinds.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;

world::Options WorldOptionsOf(const Options& options, DiagnosticSink& sink) {
  using Answer = provider::AuthorizationDecision::Answer;
  world::Options out;
  if (options.evaluation.unread_hint != nullptr) out.unread_hint = options.evaluation.unread_hint;
  out.unbound_deny = !options.evaluation.needs_bindings && !options.scan.cluster_policies;
  out.exceptions_within_resources = options.exceptions_within_resources;
  const ScanOptions& scan = options.scan;
  if (options.evaluation.has_gate && !scan.enabled)
    out.refuse_mistake = std::bind_front(&DiagnosticSink::ErrorUnlessAccepted, &sink);
  const bool sees_all = scan.enabled && scan.namespaces.empty() && scan.names.empty() &&
                        scan.selector.empty() && !scan.cluster_scoped_only;
  out.exceptions = {options.exception_namespaces, options.self_service_exceptions,
                    /*weighs=*/sees_all && options.evaluation.weighs_exceptions};
  out.lists_only_given = true;
  out.keeps_quotas = options.check_pods;
  out.validates_crds = options.evaluation.judges_documents;
  out.clock = std::make_shared<provider::FixedClock>(RunTime(options));
  if (!options.authorizer.empty()) {
    out.authorizer = options.authorizer == "allow"  ? Answer::kAllow
                     : options.authorizer == "deny" ? Answer::kDeny
                                                    : Answer::kNoOpinion;
  }
  return out;
}

// Who fails on remote charts asks for whole ones.
project::SearchOptions SearchOf(const Options& options, bool also_renders_charts_alone) {
  project::SearchOptions search = options.search;
  search.whole_charts = std::ranges::count(options.apply.fail_on, "remote-charts") != 0;
  search.also_renders_charts_alone = also_renders_charts_alone;
  search.environments.resources = options.resources;
  search.fails_invalid = options.apply.validate == ValidateMode::kStrict;
  return search;
}

// Shows warnings of the API server (`unknown field "spec.foo"`) with their places.
void ReportServerWarnings(const input::Document& document,
                          const std::vector<apiserver::Warning>& texts, DiagnosticSink& sink) {
  if (input::IsEncrypted(document.root)) return;  // a cluster gets another object
  std::vector<doc::Path> paths;
  std::vector<std::string> places;  // as the texts write them
  for (const apiserver::Warning& one : texts) {
    // A warning that reports no unknown field has the form `PATH: what is odd about it`.
    const std::string place = one.unknown_field.value_or(one.text.substr(0, one.text.find(": ")));
    doc::Path& path = paths.emplace_back();
    auto parsed = doc::ParsePath(place);
    places.emplace_back(parsed.ok() ? place : std::string());
    if (parsed.ok()) path = std::move(parsed).value();
  }
  const std::vector<base::SourceSpan> spans = document.LocateAll(paths);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    base::Error warning(base::ErrorCode::kUnknownField, texts[i].text, std::move(places[i]));
    warning.span = spans[i];
    // A member that the server drops is a mistake; the rest is advice about what it accepts.
    if (texts[i].unknown_field) {
      sink.Warning(warning);
    } else {
      sink.Advice(warning);
    }
  }
}

// Returns true for a policy that does more than validate.
bool MayProduceObjects(const input::Document& document) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.kind);
  if (kind == nullptr || kind->verb == policy::Verb::kValidate) return false;
  const Value spec = doc::MapAt(document.root, "spec");
  return kind->verb != policy::Verb::kRules ||
         std::ranges::any_of(doc::Items(spec, "rules"), [](const Value& rule) {
           return model::DecodeRule(rule).type != model::RuleType::kValidate;
         });
}

// Files of tools are no objects under test, and usually exceptions are none.
bool IsUnderTest(const input::Document& document, const Options& options) {
  return document.role != input::DocumentRole::kToolConfig &&
         (document.role != input::DocumentRole::kException || options.evaluation.judges_documents);
}

}  // namespace

Session::Session(const Options& options, DiagnosticSink& sink, bool also_renders_charts_alone)
    : options_(options),
      sink_(sink),
      inputs_(WorldOptionsOf(options, sink), sink, SearchOf(options, also_renders_charts_alone)) {}

void Session::Load() {
  const std::vector<ClusterCrd> crds = ReadClusterKinds(options_, sink_);
  inputs_.PassOver({options_.config_file, options_.apply.baseline});
  inputs_.UseRegistry(options_.registry);
  inputs_.JudgeAsDeployed(options_.left_out_policies);
  inputs_.AddPolicies(options_.policies, options_.exceptions);
  if (std::ranges::none_of(inputs_.policy_documents(),
                           [](const auto& one) { return MayProduceObjects(one.first); }))
    inputs_.reader().builds().AllowCachedCharts();
  inputs_.AddCrds(options_.crds);
  inputs_.AddNamespaces(options_.namespaces);
  inputs_.AddObjects(options_.params);
  inputs_.AddContexts(options_.context_files);
  inputs_.AddObjects(options_.targets);
  inputs_.LoadUser(options_.userinfo);
  if (!options_.values_file.empty()) values_.LoadFile(options_.values_file, sink_);
  values_.Set(options_.set_values, sink_);
  values_.Fill(inputs_.builder(), false);
  std::vector<std::string> paths = options_.resources;
  if (paths.empty() && options_.operation == "DELETE" && !options_.old_file.empty())
    paths.push_back(options_.old_file);
  LoadResources(paths, crds);
  for (const auto& [form, files] :
       {std::pair{policy::DocumentForm::kAny, &options_.payloads},
        std::pair{policy::DocumentForm::kHttpRequest, &options_.http_payloads},
        std::pair{policy::DocumentForm::kEnvoyRequest, &options_.envoy_payloads}}) {
    if (files->empty()) continue;
    payloads_[form].Read(*files);
    std::size_t seen = 0;
    sink_.Take(payloads_[form].diagnostics(), &seen);
  }
  if (options_.scan.enabled) cluster_ = LiveCluster::Connect(options_, sink_);
  // The cluster decides the version of the standards.
  if (const auto standard = PodSecurityOf(options_)) {
    inputs_.AddPolicyText(podsecurity::PolicyText(*standard));
  }
  snapshot_ = cluster_ != nullptr ? cluster_->Load(inputs_) : inputs_.Build();
  rollout_policies_ = PoliciesThatDecideRollouts(*snapshot_, policies());
  ReportStrayManifests(options_.after_resources, inputs_, sink_);
  catalog_ = LoadSchemas(options_, *snapshot_, *stream_, sink_);
  if (!options_.changed_since.empty())
    narrowing_ = Narrowing::Of(options_, inputs_, *stream_, sink_);
  values_.WarnUnknownPolicies(set(), sink_);
  inputs_.LoadOldObjects(options_.old_file);
  if (options_.check_pods) EvaluateNamespaces();
  if (!options_.old_file.empty() && options_.values_file.empty() &&
      options_.operation == "CREATE" && !options_.evaluation.old_means_update) {
    base::Error unused(base::ErrorCode::kInvalid, "--old: a CREATE has no old object");
    unused.hint = "pass --operation UPDATE";
    sink_.Warning(unused);
  }
}

void Session::ForEachSecret(const std::function<void(const Value&, bool)>& take) {
  const auto is_secret = [](std::string_view, std::string_view kind) { return kind == "Secret"; };
  for (input::Document secret; stream_->Next(&secret, is_secret);) take(secret.root, true);
  stream_->Rewind();
  input::DocumentStream others(inputs_.FilesBesideResources());
  for (input::Document secret; others.Next(&secret, is_secret);) take(secret.root, false);
}

void Session::EvaluateAll(const Take& take, policy::ExpressionObserver* observer,
                          policy::SilenceObserver* silences) {
  if (options_.scan.enabled) return EvaluateCluster(take, observer, silences);
  inputs_.ExpectImages(*stream_);
  // Who watches expressions learns of one resource after the other, and asks for itself.
  const bool is_watched = observer != nullptr;
  const Work evaluate = [&](Visit& visit, Worker& worker) {
    engine::ManifestOptions options = OptionsFor(&visit.server_warnings);
    const bool is_reported = visit.hidden_limits.empty();
    options.observer = is_reported ? observer : nullptr;
    options.silences = is_reported ? silences : nullptr;
    if (options.silences != nullptr && !is_watched) {
      visit.silences.Start(worker.known, set());
      options.silences = &visit.silences;
    }
    const Value old_object = OldObject(visit.document, visit.problems);
    worker.secrets.Learn(old_object);
    options.validate = validate_mode() != ValidateMode::kOff;
    if (options_.evaluation.old_means_update && old_object.is_map()) {
      options.facts.operation = match::Operation::kUpdate;
    }
    options.providers = &worker.outlook.providers();
    worker.outlook.Prefetch(visit.document.root, [&] {
      engine::ManifestOptions quiet = OptionsFor(nullptr);
      quiet.providers = options.providers;
      base::Arena discarded;
      static_cast<void>(values_.Evaluate(*snapshot_, visit.document, old_object, discarded, quiet));
    });
    lookup::OutageWatch outages(worker.outlook.runner());
    options.limits.timer = outages.timer();
    auto result = JudgeOnce(visit, old_object, options);
    if (!result.ok()) {
      AddError(result.TakeError(), visit);
      return;
    }
    visit.result.emplace(std::move(result).value());
    outages.MarkIgnored(visit.result->answer, visit.arena);
    visit.has_outage = std::ranges::any_of(outages.unanswered(), &lookup::Unanswered::is_remote);
    ValidateWithCatalog(visit, old_object, std::move(options));
    for (const policy::ResultRow& row : visit.result->answer.rows) {
      if (is_reported && !PolicyUses::IsAboutOthers(row)) worker.known.NoteResult(*row.policy);
    }
  };
  const auto tell = [&](Visit& visit) {
    if (silences != nullptr) {
      visit.silences.Replay(*silences);
      for (const std::unique_ptr<Visit>& other : visit.others) other->silences.Replay(*silences);
    }
    if (!visit.result) return;
    if (!visit.variables.unresolved.empty()) AccountForVariables(visit);
    AccountForRepairs(visit);
    WarnOfMissingNamespace(visit);
    if (validate_mode() != ValidateMode::kOff)
      FailMissingPaths(inputs_.reader(), visit.document, *visit.result, visit.arena);
    NoteForeignWorkload(visit);
    NoteUnconverted(visit);
    NoteDistantNamespace(visit);
    NoteCatalogErrors(visit);
    CountResource(visit);
    any_rows_ = any_rows_ || !visit.result->answer.rows.empty();
    take(visit.document, *visit.result);
  };
  ForEachResource(is_watched ? 1 : ThreadCount(options_), evaluate, tell,
                  options_.evaluation.checks_rivals);
  ReportRepairable();
  EvaluatePayloads(take, observer);
}

void Session::MakeRequests(const TakeRequest& take) {
  const Work nothing = [](Visit&, Worker&) {};
  // Whoever takes a request answers it at once, in the world as this thread sees it from there.
  ForEachResource(1, nothing, [&](Visit& visit) {
    engine::ManifestOptions options = OptionsFor(&visit.server_warnings);
    options.providers = &inputs_.outlook().From(visit.document);
    const bool has_old = options.facts.operation == match::Operation::kUpdate ||
                         options.facts.operation == match::Operation::kDelete;
    visit.problems.clear();  // they were told
    const Value old_object = has_old ? OldObject(visit.document, visit.problems) : Value::Null();
    const auto request =
        engine::RequestOf(*snapshot_, visit.document.root, old_object, visit.arena, options);
    if (!request.ok()) AddError(request.error(), visit);
    TellProblems(visit);
    if (!request.ok()) return;
    CountResource(visit);
    take(visit.document, *request);
    inputs_.ReportDoubts(inputs_.outlook().TakeDoubts());
  });
}

void Session::ForEachResource(std::size_t threads, const Work& work,
                              const std::function<void(Visit&)>& tell, bool checks_rivals) {
  constexpr std::size_t kAlone = 16;  // fewer are not worth a thread
  base::ProgressCounter progress("resources");
  const project::ChangedFiles* changed = narrowing_ ? &narrowing_->changed() : nullptr;
  const bool hides = sink_.secrets() != nullptr && sink_.secrets()->is_on();
  std::deque<Worker> workers;
  for (std::size_t i = 0; i < threads; ++i) workers.emplace_back(inputs_, hides);
  OrderedWork<Visit> run(
      threads, kAlone,
      [&](Visit& visit, std::size_t number) {
        Worker& worker = workers[number];
        if (Check(visit, worker)) work(visit, worker);
        AddValidation(visit, worker);
        AddRollout(visit, worker);
        NameGeneratingPolicies(visit, worker, work);
        if (checks_rivals) CheckWithRivals(visit, worker, work);
        for (base::Error& doubt : worker.outlook.TakeDoubts())
          visit.doubts.push_back(std::move(doubt));
        visit.secrets = worker.secrets.Take();
      },
      [&](Visit& visit) {
        inputs_.TakeProblems(visit.before, changed);
        const std::size_t remarks = sink_.calls() + record().gaps();
        // From here on all texts are about this resource.
        if (hides) *sink_.secrets() = visit.secrets.Take();
        sink_.About(&visit.document);
        ReportVariables(visit);
        DropRepairableWarning(visit);
        TellProblems(visit);
        current_ = &visit;
        if (visit.is_usable) tell(visit);
        current_ = &idle_;
        sink_.About(nullptr);
        Record(visit);
        inputs_.ReportDoubts(visit.doubts);
        if (sink_.calls() + record().gaps() != remarks || !visit.IsOrdinary())
          remarked_.emplace(visit.document.input);
        progress.Step();
        visit.memory.reset();
      });
  const void* counted = nullptr;  // the memory of the last document
  auto variable_memory = std::make_shared<base::Arena>();
  input::Diagnostics problems;
  const auto give = [&](const input::Document& document, const std::shared_ptr<const void>& memory,
                        const input::Diagnostics& before) {
    problems.insert(problems.end(), before.begin(), before.end());
    for (const input::Diagnostic& problem : before) remarked_.insert(problem.error.span.file);
    if (inputs_.crds().IsPatch(document) && !project::IsRendered(document.input)) {
      remarked_.emplace(document.input);
      return inputs_.reader().found().Skip(std::string(document.input), "patch of a CRD");
    }
    if (variable_memory->bytes_used() != 0) variable_memory = std::make_shared<base::Arena>();
    std::vector<project::Substituted> variants =
        inputs_.reader().Variants(document, *variable_memory);
    if (variants.empty()) {
      variants.emplace_back().object = options_.apply.post_renderer
                                           ? WithoutHelmMark(document.root, *variable_memory)
                                           : document.root;
    }
    if (IsUnderTest(document, options_)) values_.Meet(document.name());
    const bool is_server_side = IsServerSide(options_, document, inputs_.reader());
    // A refusal may come from the variables of any release, so a document that has one is never
    // skipped.
    base::ErrorList flux_refusals = inputs_.reader().FluxRefusalsOf(document, *variable_memory);
    for (project::Substituted& variant : variants) {
      if (narrowing_ && flux_refusals.empty() && IsUnderTest(document, options_) &&
          narrowing_->Skips(document, variant.scope)) {
        // An unchanged release still decides how the changed files deploy.
        input::Document release = document;
        release.root = variant.object;
        if (!inputs_.reader().NoteUncheckedRelease(release, project::InputUse::kResources, changed))
          inputs_.RecordResource(document, project::InputState::kSkipped, "unchanged");
        continue;
      }
      std::unique_ptr<Visit> visit = run.Spare();
      visit->flux_refusals = std::exchange(flux_refusals, {});
      visit->document = document;
      visit->is_server_side = is_server_side;
      visit->unsubstituted = std::exchange(visit->document.root, variant.object);
      visit->variables = std::move(variant);
      visit->variable_memory = variable_memory;
      visit->before = std::exchange(problems, {});
      visit->memory = memory;
      const bool is_same = std::exchange(counted, memory.get()) == memory.get();
      run.Give(std::move(visit), is_same ? 0 : document.source.text().size());
    }
  };
  const input::Diagnostics last = ReadResources(threads, give);
  for (const input::Diagnostic& problem : last) remarked_.insert(problem.error.span.file);
  run.Finish();
  inputs_.TakeProblems(problems, changed);
  inputs_.TakeProblems(last, changed);
  // A hook that looks at three files has no word for the three hundred others.
  if (changed == nullptr || options_.verbose || inputs_.reader().found().HasUnknownFiles() ||
      ((options_.strict || !options_.apply.fail_on.empty()) &&
       record().Count(project::InputState::kUnchecked) != 0))
    inputs_.ReportFound(options_.verbose, options_.evaluation.has_policies);
  values_.WarnUnmetResources(sink_);
}

input::Diagnostics Session::ReadResources(std::size_t threads, const TakeDocument& take) {
  if (skipped_.empty()) return ReadInOrder(*stream_, threads, take);
  std::vector<input::InputFile> files = stream_->files();
  std::erase_if(files,
                [this](const input::InputFile& file) { return skipped_.contains(file.path); });
  rest_.emplace(std::move(files), input::StreamOptions{0});
  return ReadInOrder(*rest_, threads, take);
}

bool Session::HasOnlyResults(const std::string& input) {
  return !remarked_.contains(input) && !inputs_.reader().DependsOnOtherFiles(input);
}

void Session::Skip(const std::string& input) {
  skipped_.insert(input);
  record().Add(project::InputUse::kResources, input, project::InputState::kResource);
}

Session::Worker::Worker(const Inputs& inputs, bool hides)
    : secrets(hides),
      outlook(inputs.NewOutlook(&secrets)),
      offline(inputs.NewOfflineOutlook(&secrets)) {}

bool Session::Check(Visit& visit, Worker& worker) const {
  visit.arena.Reset();
  visit.problems.clear();
  visit.server_warnings.clear();
  visit.result.reset();
  worker.secrets.Learn(visit.document.root);
  if (visit.variables.scope != nullptr) {
    for (const Value& secret : visit.variables.scope->secrets) worker.secrets.Learn(secret);
  }
  visit.is_unchecked = visit.is_privileged = visit.has_foreign_pods = visit.is_excused = false;
  visit.has_outage = false;
  visit.repairer.clear();
  visit.others.clear();
  ChooseSchemas(visit);
  visit.is_usable = IsUnderTest(visit.document, options_) &&
                    world::CheckObject(visit.document, *visit.schemas, visit.problems);
  // The standards look at whatever lies in a repository, fragments of Pods among it.
  if (visit.is_usable && PodSecurityOf(options_)) {
    world::CheckPodMembers(visit.document, types(), visit.problems);
  }
  if (visit.is_usable) worker.outlook.From(visit.document);
  worker.outlook.Prefer(visit.definitions);
  return visit.is_usable;
}

void Session::AddError(base::Error error, Visit& visit) {
  error.span = visit.document.Locate({});
  visit.problems.push_back({input::Severity::kError, std::move(error)});
}

void Session::TellProblems(Visit& visit) {
  for (const input::Diagnostic& problem : visit.problems) {
    if (problem.severity == input::Severity::kError && sink_.IsExcused(problem)) {
      visit.is_excused = true;
    } else {
      sink_.Add(problem.error, problem.severity);
    }
  }
}

void Session::AddGap(const Visit& visit, project::UncheckedReason reason) {
  record().AddGap({.reason = std::move(reason),
                   .file = visit.document.input,
                   .object = report::IdOf(visit.document.root).ToString(),
                   .document = &visit.document,
                   .is_in_object = true});
}

void Session::Record(const Visit& visit) {
  using project::InputState;
  if (visit.IsUnchecked()) ++unchecked_objects_;
  if (!visit.result && IsUnderTest(visit.document, options_)) ++rejected_objects_;
  if (visit.is_excused) {
    inputs_.RecordResource(visit.document, InputState::kUnchecked,
                           "invalid, as the baseline records");
  } else if (visit.document.role == input::DocumentRole::kException && !visit.is_usable) {
    inputs_.RecordResource(
        visit.document,
        options_.exceptions_within_resources ? InputState::kPolicy : InputState::kSkipped,
        "PolicyException among the resources");
  } else if (!visit.repairer.empty()) {
    inputs_.RecordResource(visit.document, InputState::kUnchecked,
                           "it may be completed by " + visit.repairer);
  } else if (visit.is_unchecked) {
    inputs_.RecordResource(visit.document, InputState::kUnchecked,
                           visit.variables.unresolved.front().reason);
  } else if (visit.IsUnconverted()) {
    inputs_.RecordResource(visit.document, InputState::kUnchecked, "it needs a conversion webhook");
  } else {
    inputs_.RecordResource(visit.document,
                           visit.is_usable ? InputState::kResource : InputState::kError);
  }
}

void Session::CountResource(const Visit& visit) {
  ++resources_;
  if (!visit.server_warnings.empty()) {
    ReportServerWarnings(visit.document, visit.server_warnings, sink_);
  }
}

Value Session::OldObject(const input::Document& document, input::Diagnostics& problems) const {
  // Values may make an UPDATE of what the command line creates.
  if (const Value* old = inputs_.OldObjectOf(document)) return *old;
  if (options_.operation == "CREATE" || options_.operation == "CONNECT") return Value::Null();
  if (options_.operation == "UPDATE" && !options_.old_file.empty()) {
    base::Error warning(base::ErrorCode::kNotFound,
                        "no old object of this kind and name: the update changes nothing");
    warning.span = document.Locate({});
    problems.push_back({input::Severity::kWarning, std::move(warning)});
  }
  return document.root;
}

engine::ManifestOptions Session::OptionsFor(std::vector<apiserver::Warning>* warnings) const {
  engine::ManifestOptions options;
  options.defaulting = options_.defaulting;
  options.facts.default_namespace = world::DefaultNamespace();
  options.facts.user_info = inputs_.user().user_info;
  options.facts.roles = inputs_.user().roles;
  options.facts.cluster_roles = inputs_.user().cluster_roles;
  options.facts.dry_run = inputs_.user().dry_run;
  options.facts.operation =
      match::ParseOperation(options_.operation).value_or(match::Operation::kCreate);
  options.warnings = warnings;
  options.lists_all_exceptions = options_.lists_all_exceptions;
  using Spelled = engine::ManifestOptions::Spelled;
  if (options_.apply.fix || options_.apply.post_renderer) {
    options.spelled_fields = Spelled::kAlways;
  } else if (options_.shows_objects || !options_.output_path.empty()) {
    options.spelled_fields = Spelled::kIfMutated;
  }
  return options;
}

std::string Session::NamespaceOf(const input::Document& document) const {
  if (cluster_ != nullptr) return std::string(document.namespace_name());
  return world::NamespaceOf(document, *snapshot_);
}

report::ResourceId Session::IdOf(const input::Document& document) const {
  report::ResourceId id{std::string(document.api_version), std::string(document.kind),
                        NamespaceOf(document), std::string(document.name())};
  if (!id.name.empty()) return id;
  const Value* generate = doc::LookupKeys(document.root, {"metadata", "generateName"});
  if (generate != nullptr && generate->is_string()) {
    id.name = std::string(generate->as_string()) + "*";
  }
  return id;
}

}  // namespace portcullis::pipeline
