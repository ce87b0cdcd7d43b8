#include "promise_cluster.h"

#include <unistd.h>

#include <algorithm>

#include "background/triggers/journal/journal.h"
#include "base/join.h"
#include "change_history.h"
#include "go/encoding.h"
#include "json/json.h"
#include "patch/json_patch.h"

namespace portcullis::simulation {
namespace {

bool HasKindOrName(const Value& object, std::string_view text) {
  return object.StringAt("kind") == text || MetadataField(object, "name") == text;
}

// Serves the resources that the API server lacks, with a CRD for those that are not built in.
void ServeExampleResources(ApiServer& server, const PolicyKind& kind) {
  ServeExceptions(server, kind.is_cel);
  const std::string served = json::ToString(server.Handle({"GET", "/api"}).object) +
                             json::ToString(server.Handle({"GET", "/apis"}).object);
  for (const background::ApiResource& resource : ExampleResources()) {
    if (served.find(Fill(R"("resource":"%1")", {resource.plural})) != std::string::npos) continue;
    server.AddResource(resource);
    if (resource.group == "example.com" || resource.group.ends_with("kyverno.io"))
      server.Load(server.Parse(Fill(R"({"kind":"CustomResourceDefinition",
          "metadata":{"name":"%1","uid":"%1","resourceVersion":"1"}})",
                                    {resource.name()})));
  }
}

}  // namespace

std::string Trigger::Json() const {
  const std::string content = Fill(R"("spec":{%1})", {spec});
  const std::string plain =
      Manifest{.kind = kind, .name = name, .ns = ns, .content = content}.Json();
  base::Arena arena;
  Value object = *json::Parse(plain, arena);
  for (const std::string_view members : {std::string_view(R"("on":"yes","v":"first")"), labels}) {
    const std::string_view patch =
        arena.CopyString(Fill(R"({"metadata":{"labels":{%1}}})", {members}));
    object = patch::ApplyMergePatch(arena, object, *json::Parse(patch, arena));
  }
  return json::ToString(object);
}

PromiseCluster::PromiseCluster(const PolicyKind& kind, const Settings& settings, std::uint64_t seed,
                               telemetry::Log& log)
    : Cluster(seed, settings, log), kind_(kind), seed_(seed) {
  ServeExampleResources(server(), kind);
  for (const Manifest& object :
       {kNamespace.Named("shop"), kNamespace.Named("vault"), kPullSecret.In("vault"), kLookup})
    Await(Create(object.Json()), 0);
  Lead();
}

void PromiseCluster::Lead() {
  StartReplicas();
  RunFor(kUntilListed);
}

void PromiseCluster::Restart() {
  StopReplicas();
  Lead();
}

void PromiseCluster::Interrupt(Interruption how) {
  if (how == Interruption::kLostAnswers) Disturb({.lost_answers = 20, .lag = 100});
  if (how != Interruption::kRestart && how != Interruption::kCrash) return;
  Stop(leader(), /*is_graceful=*/how == Interruption::kRestart);
  StartReplicas();
}

void PromiseCluster::SetPaused(bool is_paused) {
  Pause(is_paused);
  RunFor(kUntilListed);
}

void PromiseCluster::LoseJournal() {
  StopReplicas();
  for (std::size_t shard = 0; shard < background::kJournalShards; ++shard)
    Delete("secrets/portcullis/portcullis-journal-" + std::to_string(shard));
}

bool PromiseCluster::RunUntil(const std::function<bool()>& is_done, std::uint64_t patience) {
  for (const std::uint64_t end = now() + patience; !is_done() && now() < end;) RunFor(1);
  return is_done();
}

void PromiseCluster::RefuseWritesOf(std::string_view kind_or_name) {
  Refuse([kind_or_name](const match::AdmissionRequest& request) {
    return request.kind.kind == kind_or_name || request.name == kind_or_name;
  });
}

void PromiseCluster::DelayWritesOf(std::string_view kind_or_name, std::uint64_t delay) {
  DelayWrites([=](const Value& object) { return HasKindOrName(object, kind_or_name) ? delay : 0; });
}

void PromiseCluster::Await(const Response& response, std::uint64_t wait) {
  Expect(response.ok());
  RunFor(wait);
}

void PromiseCluster::Add(const std::string& json, const std::string& user) {
  Await(Create(json, user));
}

void PromiseCluster::Edit(const std::string& key, const std::string& json,
                          const std::string& user) {
  Await(Patch(key, json, {}, user));
}

void PromiseCluster::Remove(const std::string& key, const std::string& user) {
  Await(Delete(key, {}, user));
}

void PromiseCluster::AddTrigger(std::string_view name, const std::string& user) {
  Add(Trigger{name}, user);
}

void PromiseCluster::Label(std::string_view trigger, std::string_view label, std::string_view value,
                           const std::string& user) {
  Edit(Trigger{trigger}.Key(),
       Fill(R"({"metadata":{"labels":{"%1":%2}}})",
            {label, value.empty() ? "null" : Fill(R"("%1")", {value})}),
       user);
}

void PromiseCluster::SetValue(const Manifest& object, std::string_view value,
                              std::string_view trigger) {
  Edit(object.Key(trigger), Replaced(object.With(value).Json(), "<name>", trigger));
}

void PromiseCluster::AskToOverwrite(const std::string& key) {
  Edit(key, R"({"metadata":{"annotations":{"portcullis/overwrite":"true"}}})");
}

void PromiseCluster::ApplyManifestOver(const std::string& key) {
  Await(Patch(key, R"({"metadata":{"annotations":
      {"kubectl.kubernetes.io/last-applied-configuration":"{}"}}})",
              {}, "kubectl-client-side-apply"),
        0);
}

void PromiseCluster::Apply(const Policy& policy, std::uint64_t wait) {
  const std::string json = PolicyJson(policy, policy.kind.value_or(kind_));
  const Value old = Find(PolicyKey(policy));
  Await(old.is_null() ? Create(json) : Send({"PUT", server().PathOf(old), json}), wait);
}

void PromiseCluster::RemovePolicy(const Policy& policy, std::uint64_t wait) {
  Await(Delete(PolicyKey(policy)), wait);
}

std::string PromiseCluster::PolicyKey(const Policy& policy) const {
  return Manifest{.kind = policy.kind.value_or(kind_).name, .name = policy.name}.Key();
}

bool PromiseCluster::Has(const std::string& key) {
  return !Find(key).is_null() && !background::IsTerminating(Find(key));
}

bool PromiseCluster::GoesAtOnce(const std::string& key) {
  return RunUntil([&] { return !Has(key); }, kStep);
}

bool PromiseCluster::GoesLater(const std::string& key) {
  return RunUntil([&] { return !Has(key); }, kGracePeriod + kStep);
}

std::string PromiseCluster::ValueOf(const std::string& key, std::string_view field) {
  return ValueIn(Find(key), field);
}

Names PromiseCluster::Identities(const std::vector<Manifest>& objects, std::string_view trigger) {
  Names out;
  for (const Manifest& object : objects) {
    const std::string key = object.Key(trigger);
    Expect(Has(key));
    out.insert(Uid(key) + (object.kind == "Secret" ? " " + ValueOf(key) : ""));
  }
  return out;
}

Names PromiseCluster::BoundUsers() {
  Names out;
  for (const auto& [key, object] : server().objects()) {
    if (key.starts_with("rolebindings/")) out.insert(ValueIn(object));
  }
  out.erase("");
  return out;
}

std::size_t PromiseCluster::WritesOf(const std::string& key) {
  return static_cast<std::size_t>(std::ranges::count_if(server().log(), [&key](const Write& write) {
    return IsByControllers(write) && write.Key() == key;
  }));
}

std::size_t PromiseCluster::CountWrites() {
  return static_cast<std::size_t>(std::ranges::count_if(server().log(), [](const Write& write) {
    return IsByControllers(write) && !IsInternal(write) && write.subresource.empty() &&
           !write.resource->plural.ends_with("policyreports");
  }));
}

Names NamesListedAs(BacklogState state, const Cluster& cluster) {
  Names out;
  for (const background::Backlog::Item& item : cluster.Listed()) {
    if (item.state == state) out.insert(item.object.substr(item.object.find_last_of(" /") + 1));
  }
  return out;
}

bool PromiseCluster::IsListed(const std::string& key) {
  const std::string described = Described(Find(key));
  return std::ranges::any_of(Listed(), [&described](const background::Backlog::Item& item) {
    return item.object == described && item.state != BacklogState::kPending;
  });
}

void PromiseCluster::PrintHistory() {
  for (const Write& write : server().log()) {
    if (IsInternal(write)) continue;
    const char* verb = write.before.is_null()  ? "creates"
                       : write.after.is_null() ? "deletes"
                                               : "updates";
    std::puts(Fill("  %1 ms: %2 %3 %4 %5 %6",
                   {std::to_string(write.time - server().log().front().time),
                    IsByControllers(write) ? "Portcullis" : write.request.user, verb, write.Key(),
                    ValueIn(write.after), PolicyOf(write.after)})
                  .c_str());
  }
  for (const background::Backlog::Item& item : Listed())
    std::puts(Fill("  %1 %2: %3", {background::kBacklogStates[static_cast<std::size_t>(item.state)],
                                   item.object, item.detail})
                  .c_str());
}

std::string Described(const Value& object) {
  const std::string_view ns = MetadataField(object, "namespace");
  return Fill("%1 %2%3%4",
              {object.StringAt("kind"), ns, ns.empty() ? "" : "/", MetadataField(object, "name")});
}

std::string ValueIn(const Value& object, std::string_view field) {
  const std::string_view kind = object.StringAt("kind");
  if (kind == "Secret") return *go::Base64Decode(MapAt(object, "data").StringAt(field));
  if (const auto subjects = doc::Items(object, "subjects"); !subjects.empty())
    return std::string(subjects.front().StringAt("name"));
  return std::string(MapAt(object, kind == "ConfigMap" ? "data" : "spec").StringAt(field));
}

telemetry::Log& ExampleLog() {
  static telemetry::Log printed(STDOUT_FILENO, telemetry::LogFormat::kText);
  return CommandLine().is_verbose ? printed : QuietLog();
}

void TryVariants(const Variants& variants, const std::vector<int>& arguments,
                 const std::function<void(PromiseCluster&)>& example) {
  for (const PolicyKind& kind : variants.kinds) {
    for (std::uint64_t seed = 1; seed <= variants.seeds; ++seed) {
      const int failed = Results().failed;
      PromiseCluster cluster(kind, variants.settings, seed, ExampleLog());
      example(cluster);
      // The example's hooks may refer to its variables.
      cluster.Refuse({});
      cluster.DelayWrites({});
      if (Results().failed == failed) continue;
      std::puts(Fill("  with a %1 %2, seed %3 and the arguments (%4)",
                     {kind.mutates ? "mutating" : "generating", kind.name, std::to_string(seed),
                      base::Join(arguments, ", ", [](int one) { return std::to_string(one); })})
                    .c_str());
      if (CommandLine().is_verbose) cluster.PrintHistory();
    }
  }
}

}  // namespace portcullis::simulation
