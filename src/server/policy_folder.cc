#include "server/policy_folder.h"

#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "background/excluded_users.h"
#include "base/platform.h"
#include "doc/edit.h"
#include "engine/policy_set.h"
#include "input/document_stream.h"
#include "input/files.h"
#include "json/json.h"
#include "policy/common/kinds.h"
#include "provider/providers.h"
#include "schema/schema.h"
#include "server/ignored_failures.h"
#include "server/label_check.h"
#include "server/policy_paths.h"
#include "server/published_schemas.h"
#include "server/stand_in.h"
#include "world/builder.h"
#include "world/hints/policy_notes.h"

namespace portcullis::server {
namespace {

namespace fs = std::filesystem;
using doc::Value;
using input::Document;

// How often files are read again because they changed meanwhile. Who never stops writing is served
// with what was read last.
constexpr int kMaxReads = 5;
// The label with which Kyverno's policies ask for no reports, whatever its value.
constexpr std::string_view kUnreported = "reports.kyverno.io/disabled";

class SystemClock final : public provider::Clock {
 public:
  std::int64_t NowNanoseconds() const override {
    using std::chrono::duration_cast;
    using std::chrono::nanoseconds;
    return duration_cast<nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
  }
};

// The broken one that has this key. Its document may be gone.
BrokenPolicy BrokenOf(std::string_view key, base::Error error, BrokenPolicy::Instead instead) {
  const auto take = [&key] {
    const std::size_t end = key.find('\n');
    std::string out(key.substr(0, end));
    key.remove_prefix(end == std::string_view::npos ? key.size() : end + 1);
    return out;
  };
  take();  // the group
  BrokenPolicy out;
  out.kind = take();
  out.ns = take();
  out.name = key;
  out.error = std::move(error);
  out.instead = instead;
  return out;
}

// What its author says in a policy. A cluster adds when and by whom it was stored.
Value AsWritten(const Value& policy, base::Arena& arena) {
  const Value* metadata = doc::Member(policy, "metadata");
  const Value* spec = doc::Member(policy, "spec");
  doc::MapBuilder out;
  if (spec != nullptr) out.Set("spec", *spec);
  for (const std::string_view name : {"labels", "annotations"}) {
    const Value* pairs = metadata == nullptr ? nullptr : doc::Member(*metadata, name);
    if (pairs == nullptr || !pairs->is_map()) continue;
    const Value kept =
        doc::WithoutEntry(arena, *pairs, "kubectl.kubernetes.io/last-applied-configuration");
    if (kept.size() != 0) out.Set(name, kept);
  }
  return out.Build(arena);
}

// Somebody meant it to be in force, and nobody can read it.
bool IsUnknownPolicy(const Document& document, const engine::PolicySetBuilder& families) {
  if (world::IsMeantAsPolicy(document)) {
    return !families.Handles(document.api_version, document.kind);
  }
  return schema::ParseApiVersion(document.api_version).group == "admissionregistration.k8s.io" &&
         schema::TypeTable::Builtin().FindKind(document.api_version, document.kind) == nullptr;
}

// Whether the document is a policy of Kyverno's that has a failurePolicy.
bool MayIgnoreFailures(const Document& document) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.kind);
  return kind != nullptr && kind->verb != policy::Verb::kGenerate &&
         kind->verb != policy::Verb::kDelete && document.root.Find("spec") != nullptr &&
         document.root.Find("spec")->is_map() &&
         (document.role == input::DocumentRole::kKyvernoPolicy ||
          document.role == input::DocumentRole::kKyvernoCelPolicy);
}

std::shared_ptr<const controllers::LoadedState> StateOf(const LoadedPolicies& loaded,
                                                        const ClusterObjects& objects) {
  auto out = std::make_shared<controllers::LoadedState>();
  out->webhooks = loaded.routing->configurations();
  out->planner = loaded.routing->planner();
  std::map<std::string_view, std::string> errors;  // by ClusterObject::place
  for (const BrokenPolicy& broken : loaded.broken) {
    errors[broken.error.span.file] = broken.error.message + "; " + std::string(InsteadText(broken));
  }
  for (const auto& object : objects) {
    if (!object->packed.empty()) continue;
    auto& policy = out->policies.try_emplace(out->policies.end(), object->path)->second;
    policy.object = object;
    if (const auto error = errors.find(object->place); error != errors.end())
      policy.error = error->second;
    policy.unreachable = loaded.routing->WhyUnreachable(object->place);
    const auto native = loaded.routing->native().find(object->place);
    if (policy.error.empty() && native != loaded.routing->native().end())
      policy.native = native->second;
  }
  return out;
}

// Why the document is not part of the set, with its place.
base::Error ProblemOf(const world::PolicySource& source, const schema::TypeTable& types) {
  if (!source.report.errors.empty()) {
    base::Error error = source.report.errors.front();
    error.span = world::LocateError(source.document, error);
    return error;
  }
  if (const auto unknown = input::CheckType(source.document, types)) return unknown->error;
  base::Error error(base::ErrorCode::kInvalid, "cannot be used");
  error.span = source.document.Locate({});
  return error;
}

world::ExceptionSettings ExceptionsOf(const FolderOptions& options) {
  return world::ExceptionSettings::OfServer(options.exceptions, options.self_service);
}

}  // namespace

std::string_view InsteadText(const BrokenPolicy& broken) {
  switch (broken.instead) {
    case BrokenPolicy::Instead::kOldVersion:
      return "its last good version is in force";
    case BrokenPolicy::Instead::kRefusal:
      return "requests that it matches are denied";
    case BrokenPolicy::Instead::kNamesake:
      return "that one is in force";
    case BrokenPolicy::Instead::kNothing:
      break;
  }
  return broken.kind == "PolicyException" ? "it is ignored" : "requests pass without it";
}

// One way to put the set together. Policies that turn out to be of no use are replaced in the next.
struct PolicyFolder::Attempt {
  Versions replaced;  // an empty text: there is nothing to put in the place
  std::map<std::string, std::vector<Version>, std::less<>> next;  // what else may be tried
  std::vector<Version> tried;
  std::map<std::string, BrokenPolicy, std::less<>> broken;
  std::uint64_t settings_state = 0;  // changes with Kyverno's ConfigMap
};

PolicyFolder::Version PolicyFolder::GoodVersion::Written() const {
  return {json::ToString(compiled->value), file};
}

std::vector<std::string> PolicyFolder::Stamps() const {
  input::Diagnostics ignored;
  const std::vector<input::InputFile> files = input::ExpandPaths(options_.paths, &ignored);
  const std::set<std::string> skipped = SkippedFiles(options_.paths, files);
  std::vector<std::string> out(skipped.begin(), skipped.end());
  for (const input::InputFile& file : files) {
    struct stat info{};
    if (::stat(file.path.c_str(), &info) != 0) continue;
    const timespec modified = base::ModificationTime(info);
    std::string& stamp = out.emplace_back(file.path);
    for (const auto number :
         {static_cast<std::int64_t>(info.st_dev), static_cast<std::int64_t>(info.st_ino),
          static_cast<std::int64_t>(info.st_size), static_cast<std::int64_t>(modified.tv_sec),
          static_cast<std::int64_t>(modified.tv_nsec)}) {
      stamp += ' ';
      stamp += std::to_string(number);
    }
  }
  return out;
}

bool PolicyFolder::HasChanged() const { return Stamps() != stamps_; }

// Whether the problem hides what is written in a file or a folder. That a folder is empty is no
// secret: who deletes its last policy wants to be rid of it.
bool Hides(const input::Diagnostic& problem) {
  return problem.severity == input::Severity::kError && !problem.error.span.file.empty() &&
         problem.error.code != base::ErrorCode::kNotFound;
}

// Policies that came from a file that cannot be read now stay as they were. What else stands in
// such files is not in force, and nobody can say what it is: the file itself is told.
void PolicyFolder::KeepUnreadable(const std::vector<const Document*>& readable,
                                  const input::Diagnostics& problems, Attempt& attempt) const {
  if (std::ranges::none_of(problems, Hides)) return;
  std::set<std::pair<std::string, std::string_view>> present;
  for (const Document* document : readable) {
    present.emplace(world::KeyOfPolicy(*document), document->file);
  }
  std::set<std::string_view> known;
  for (const auto& [key, version] : good_) {
    if (present.contains({key, version.file})) continue;
    const auto hides = [&file = version.file](const input::Diagnostic& problem) {
      const std::string& place = problem.error.span.file;
      return Hides(problem) && (file == place || file.starts_with(place + "/"));
    };
    const auto problem = std::find_if(problems.begin(), problems.end(), hides);
    if (problem == problems.end()) continue;
    known.insert(problem->error.span.file);
    attempt.replaced.emplace(key, version.Written());
    attempt.broken[key] = BrokenOf(key, problem->error, BrokenPolicy::Instead::kOldVersion);
  }
  for (const input::Diagnostic& problem : problems) {
    const std::string& place = problem.error.span.file;
    if (!Hides(problem) || known.contains(place)) continue;
    attempt.broken.try_emplace(
        "file\n\n" + problem.error.span.ToString(),
        BrokenPolicy{"file", "", place, problem.error, BrokenPolicy::Instead::kNothing});
  }
}

// A cluster holds one policy of a name, but there may be others in files.
void PolicyFolder::LeaveOutNamesakes(std::vector<Document>& documents, Attempt& attempt) const {
  std::map<std::string, std::vector<std::size_t>> named;
  const world::ExceptionSettings exceptions = ExceptionsOf(options_);
  for (std::size_t i = 0; i < documents.size(); ++i) {
    if (!input::IsPolicyRole(documents[i].role) || exceptions.LeavesOut(documents[i])) continue;
    named[world::KeyOfPolicy(documents[i])].push_back(i);
  }
  std::vector<bool> left_out(documents.size());
  for (const auto& [key, all] : named) {
    const auto kept = attempt.replaced.find(key);
    const bool is_kept = kept != attempt.replaced.end();  // its file cannot be read now
    if (all.size() == 1 && !is_kept) continue;
    const auto in_force = good_.find(key);
    const auto rank = [&](std::size_t number) {
      const Document& document = documents[number];
      if (in_force == good_.end() || document.file != in_force->second.file) return 0;
      base::Arena arena;
      Value completed = document.root;
      world::FillMissing(completed, arena);
      return json::ToString(completed) == in_force->second.Written().text ? 2 : 1;
    };
    const std::size_t chosen = *std::ranges::max_element(all, {}, rank);
    const std::string place = is_kept ? kept->second.file : documents[chosen].Locate({}).ToString();
    for (const std::size_t number : all) {
      if (number == chosen && !is_kept) continue;
      const Document& document = documents[number];
      left_out[number] = true;
      base::Arena arena;
      if (!is_kept && doc::DataEqual(AsWritten(document.root, arena),
                                     AsWritten(documents[chosen].root, arena))) {
        continue;
      }
      base::Error error(base::ErrorCode::kDuplicate,
                        "there is another " + std::string(document.kind) + " " +
                            std::string(document.name()) + " at " + place);
      error.hint = "remove one of them, or give it another name";
      error.span = document.Locate({});
      const std::string mine = key + "\n" + error.span.ToString();
      attempt.broken[mine] = BrokenOf(key, std::move(error), BrokenPolicy::Instead::kNamesake);
    }
  }
  std::size_t number = 0;
  std::erase_if(documents, [&](const Document&) { return left_out[number++]; });
}

// Chooses what takes the place of a policy that is of no use.
void PolicyFolder::Replace(const Document& document, base::Error error, Attempt& attempt) {
  const std::string key = world::KeyOfPolicy(document);
  const auto [known, is_new] = attempt.broken.try_emplace(key);
  BrokenPolicy& broken = known->second;
  std::vector<Version>& next = attempt.next[key];
  if (is_new) {
    const std::string file(document.file);
    for (std::string& text :
         StandIns(document.root, error.message, error.code == base::ErrorCode::kResourceLimit)) {
      next.push_back({std::move(text), file});
    }
    std::reverse(next.begin(), next.end());
    if (const auto good = good_.find(key); good != good_.end())
      next.push_back(good->second.Written());
    broken = {std::string(document.kind), std::string(document.namespace_name()),
              std::string(document.name()), std::move(error), BrokenPolicy::Instead::kNothing};
  }
  Version& version = attempt.replaced[key];
  // The document may look into the text.
  attempt.tried.push_back(std::move(version));
  version = {};
  broken.instead = BrokenPolicy::Instead::kNothing;
  if (next.empty()) return;
  version = std::move(next.back());
  next.pop_back();
  const auto good = good_.find(key);
  const bool is_old = good != good_.end() && good->second.Written().text == version.text;
  broken.instead = is_old ? BrokenPolicy::Instead::kOldVersion : BrokenPolicy::Instead::kRefusal;
}

// False: something was replaced, and the set must be put together once more.
bool PolicyFolder::Build(const std::vector<Document>& documents, const ClusterObjects& objects,
                         Attempt& attempt, LoadedPolicies& loaded) {
  world::Options options;
  options.clock = std::make_shared<SystemClock>();
  options.known = &known_;
  options.exceptions = ExceptionsOf(options_);
  options.unread_hint = "only policies and the objects that they read are loaded";
  world::Builder builder(options);
  loaded.has_secrets =
      std::any_of(documents.begin(), documents.end(),
                  [](const Document& document) { return document.kind == "Secret"; });
  absl::flat_hash_set<std::string_view> places(objects.size());
  for (const auto& object : objects) places.insert(object->place);
  // An invalid exception stays in the set, where it stops the policies that write or delete.
  std::set<std::string> invalid_exceptions;
  for (const Document& document : documents) {
    if (!attempt.replaced.empty() && attempt.replaced.contains(world::KeyOfPolicy(document))) {
      if (document.role != input::DocumentRole::kException) continue;
      invalid_exceptions.insert(world::KeyOfPolicy(document));
    }
    // A folder should hold policies; a cluster has much else.
    const bool is_object = places.contains(document.file) && !input::IsPolicyRole(document.role);
    builder.Add(document, is_object ? world::Given::kObject : world::Given::kPolicyFolder);
  }
  std::vector<input::InputFile> texts;
  for (const auto& [key, version] : attempt.replaced) {
    if (!version.text.empty()) texts.push_back(input::TextInput(version.file, version.text));
  }
  input::DocumentStream stream(std::move(texts), {input::kKeepAll});
  for (Document document; stream.Next(&document);) {
    builder.Add(document, world::Given::kPolicyFolder);
  }
  loaded.snapshot = builder.Build();
  loaded.files = &builder.context();
  if (cluster_ != nullptr) {
    wanted_ = lookup::ChooseObjects(builder.reads(), *loaded.snapshot, *loaded.files, *allowed_,
                                    options_.cached_look_ups, options_.secret_parameters);
  } else {
    loaded.unreadable = lookup::MissingObjects(builder.reads(), builder.context());
  }
  bool is_final = true;
  GoodVersions good;
  auto in_force = std::make_shared<std::vector<std::shared_ptr<const engine::SetDocument>>>();
  loaded.documents = in_force;

  loaded.unreported.clear();
  for (const world::PolicySource& source : builder.policies().all()) {
    const Document& document = source.document;
    if (source.unsupported) continue;
    std::string key = world::KeyOfPolicy(document);
    if (!source.loaded) {
      if (invalid_exceptions.contains(key)) continue;
      Replace(document, ProblemOf(source, builder.types()), attempt);
      is_final = is_final && attempt.replaced[key].text.empty();
      continue;
    }
    AddMergedGroups(document.root, loaded.merged_groups);
    if (const Value* labels = doc::LookupKeys(document.root, {"metadata", "labels"});
        labels != nullptr && labels->is_map() && labels->Find(kUnreported) != nullptr) {
      loaded.unreported.insert(key.substr(key.find('\n') + 1));
    }

    if (!attempt.replaced.contains(key)) {
      good[std::move(key)] = {source.compiled, std::string(document.file)};
      if (document.role != input::DocumentRole::kException) in_force->push_back(source.compiled);
    }
  }
  const input::Diagnostics& said = builder.diagnostics();
  loaded.diagnostics.insert(loaded.diagnostics.end(), said.begin(), said.end());
  if (!is_final) return false;
  for (const lookup::AllowedLookUp& item :
       cluster_ == nullptr ? std::vector<lookup::AllowedLookUp>() : options_.look_ups) {
    std::string problem = ProblemOf(item, builder.types());
    if (problem.empty()) continue;
    loaded.diagnostics.push_back(
        {input::Severity::kWarning, base::Error(base::ErrorCode::kNotFound, std::move(problem))});
  }
  loaded.catalog = std::make_shared<background::Catalog>(
      builder, loaded.snapshot,
      options_.kyverno_compat &&
          background::ExcludesUsers(loaded.settings->filter(),
                                    loaded.settings->Completed({}).filter.conditions));
  loaded.idle = loaded.catalog->Idle(options_.controllers);
  // --look-up does not apply to them.
  std::erase_if(wanted_.refused, [&](const lookup::Unreadable& item) {
    return loaded.catalog->IsControllersOnly(item.reader);
  });
  std::vector<webhooks::PolicyNeed> recordings = loaded.catalog->RecordingNeeds(
      options_.controllers, builder, options_.kyverno_compat || options_.ignores_failures);
  std::optional<webhooks::WebhookTarget> target;
  if (options_.target) target = loaded.settings->Completed(*options_.target);
  if (target && target->label_protection)
    target->label_protection->rules = LabelledRulesOf(*loaded.catalog);
  loaded.routing = std::make_shared<Routing>(builder, loaded.snapshot, target, loaded.diagnostics,
                                             std::move(recordings), loaded.settings->filter(),
                                             attempt.settings_state);
  // What is replaced by its last version may be so again.
  for (const auto& [key, version] : attempt.replaced) {
    if (const auto old = good_.find(key); old != good_.end()) good.insert(*old);
  }
  parsed_.Remember(builder.policies(), said);
  good_ = std::move(good);
  return true;
}

LoadedPolicies PolicyFolder::Load() {
  if (cluster_ == nullptr) return Read({});
  LoadedPolicies out;
  out.waits = true;
  const std::optional<ClusterPolicies> cluster = cluster_->Policies();
  if (!cluster) return out;
  const bool has_new_account =
      options_.target && !cluster->account.empty() &&
      std::exchange(options_.target->account, cluster->account) != cluster->account;
  const bool is_new = compiled_.snapshot == nullptr || has_new_account ||
                      cluster->objects != policies_.objects ||
                      cluster->kyverno_config != policies_.kyverno_config ||
                      cluster->role_look_ups != policies_.role_look_ups || HasChanged();
  if (is_new) {
    std::vector<lookup::AllowedLookUp> all = options_.look_ups;
    all.insert(all.end(), cluster->role_look_ups.begin(), cluster->role_look_ups.end());
    if (allowed_ == nullptr || *allowed_ != all)
      allowed_ = std::make_shared<const std::vector<lookup::AllowedLookUp>>(std::move(all));
    LoadedPolicies read = Read(*cluster);
    if (read.snapshot == nullptr) return read;
    read.schemas = std::make_shared<CrdSchemas>(read.snapshot->types, cluster->objects);
    schema::SetClusterSchemas(
        CrdSchemas::SourceOf(read.schemas, cluster_->Schemas(read.merged_groups)));
    read.for_controllers = StateOf(read, cluster->objects);
    policies_ = *cluster;
    compiled_ = std::move(read);
  }
  out = compiled_;
  out.epoch = cluster->epoch;
  out.has_new_objects = is_new;
  AddObjects(cluster_->Objects(wanted_), out);
  return out;
}

// Lets the policies find what the cluster has, and tells what it does not give.
void PolicyFolder::AddObjects(lookup::Cache cache, LoadedPolicies& loaded) {
  cache.allowed = allowed_;
  if (cache_ == nullptr || cache.params != cache_->params || cache.look_ups != cache_->look_ups ||
      cache.allowed != cache_->allowed) {
    cache.IndexRoles(cache_.get());
    cache_ = std::make_shared<lookup::Cache>(std::move(cache));
    loaded.has_new_objects = true;
  }
  loaded.cache = cache_;
  loaded.unreadable = wanted_.refused;
  const auto add = [&](const std::vector<lookup::WantedObjects::Item>& items,
                       const lookup::CachedKinds& kinds) {
    for (std::size_t i = 0; i < items.size(); ++i) {
      const lookup::CachedKind& kind = *kinds[i];
      if (kind.kind == "Secret") loaded.has_secrets = true;
      if (kind.problem.empty()) continue;

      for (const world::Reader& reader : items[i].readers) {
        loaded.unreadable.push_back(
            {lookup::LookUpName(kind.group, kind.resource), kind.problem, reader});
      }
    }
  };
  add(wanted_.params, cache_->params);
  add(wanted_.look_ups, cache_->look_ups);
}

LoadedPolicies PolicyFolder::Read(const ClusterPolicies& cluster) {
  const ClusterObjects& objects = cluster.objects;
  LoadedPolicies out;
  std::unique_ptr<input::DocumentStream> stream;
  std::vector<Document> documents;
  for (int reads = 0; reads < kMaxReads; ++reads) {
    stamps_ = Stamps();
    out.diagnostics.clear();
    documents.clear();
    std::vector<input::InputFile> files = input::ExpandPaths(options_.paths, &out.diagnostics);
    // With a cluster, an empty directory is normal.
    if (cluster_ != nullptr) {
      std::erase_if(out.diagnostics, [](const input::Diagnostic& one) {
        std::error_code ignored;
        return one.error.code == base::ErrorCode::kNotFound &&
               fs::is_directory(one.error.span.file, ignored);
      });
    }
    for (const std::string& path : SkippedFiles(options_.paths, files)) {
      base::Error note(base::ErrorCode::kInvalid, "the file is not read, so it enforces nothing");
      note.hint = "a policy file's name ends in .yaml, .yml or .json, and starts with no dot";
      note.span.file = path;
      out.diagnostics.push_back({input::Severity::kWarning, std::move(note)});
    }
    stream = std::make_unique<input::DocumentStream>(std::move(files),
                                                     input::StreamOptions{input::kKeepAll});
    for (Document document; stream->Next(&document);) documents.push_back(document);
    if (Stamps() == stamps_) break;
  }
  const input::Diagnostics& said = stream->diagnostics();
  out.diagnostics.insert(out.diagnostics.end(), said.begin(), said.end());
  base::Arena arena;
  parsed_.Read(objects, arena, documents, out.diagnostics);
  out.folders = FoldersOf(options_.paths);
  // Without the place of the policies nobody knows what should be in force.
  for (const std::string& path : options_.paths) {
    std::error_code error;
    if (fs::exists(path, error)) continue;
    out.missing = path;
    if (cluster_ == nullptr || compiled_.snapshot == nullptr) return out;
    // Its policies stay as those of an unreadable file do, and those of the cluster move on.
    base::Error gone(base::ErrorCode::kIo, path + " does not exist");
    gone.span.file = path.ends_with('/') ? path.substr(0, path.size() - 1) : path;
    out.diagnostics.push_back({input::Severity::kError, std::move(gone)});
  }
  out.settings =
      std::make_shared<Settings>(options_.filter, cluster.kyverno_config, out.diagnostics);
  for (Document& document : documents) {
    if (!options_.ignores_failures || !MayIgnoreFailures(document)) continue;
    document.root = WithIgnoredFailures(document.root, arena);
  }
  // A kind or version that does not exist hides a policy or binding as a broken file does. The
  // builder tells of it, too.
  input::Diagnostics hiding = out.diagnostics;
  std::vector<const Document*> readable;
  const engine::PolicySetBuilder families;
  for (const Document& document : documents) {
    if (!IsUnknownPolicy(document, families)) {
      readable.push_back(&document);
      continue;
    }
    base::Error error = world::NotEvaluated(document);
    error.span = world::LocateError(document, error);
    hiding.push_back({input::Severity::kError, std::move(error)});
  }
  Attempt attempt;
  attempt.settings_state = std::hash<std::string>()(cluster.kyverno_config);
  KeepUnreadable(readable, hiding, attempt);
  LeaveOutNamesakes(documents, attempt);
  const std::size_t compiled = known_.compiled();
  const auto last_drafts = std::exchange(drafts_, {});
  while (!Build(documents, objects, attempt, out)) drafts_.push_back(out.snapshot->policies);
  out.compiled = known_.compiled() - compiled;
  for (auto& [key, broken] : attempt.broken) out.broken.push_back(std::move(broken));
  return out;
}

}  // namespace portcullis::server
