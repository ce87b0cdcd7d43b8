#include "server/published_schemas.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <optional>
#include <string_view>
#include <utility>

#include "doc/path.h"
#include "model/cel_spec.h"
#include "net/backoff.h"
#include "schema/openapi_document.h"

namespace portcullis::server {
namespace {

using schema::OpenApiDocument;

constexpr const char* kOpenApiIndex = "/openapi/v3";

// Parses a key of the OpenAPI index, such as "api/v1" or "apis/apps/v1". Returns nullopt for keys
// without a group version, such as "apis/apps" and "version".
std::optional<schema::GroupVersion> GroupVersionInIndex(std::string_view key) {
  if (key.starts_with("api/")) return schema::GroupVersion{{}, key.substr(4)};
  if (!key.starts_with("apis/") || std::ranges::count(key, '/') != 2) return std::nullopt;
  return schema::ParseApiVersion(key.substr(5));
}

}  // namespace

void AddMergedGroups(const doc::Value& policy, std::set<std::string>& groups) {
  const auto spec = model::CelSpec::Of(policy);
  const auto merges = [](const model::Mutation& one) { return !one.is_json_patch && one.has_body; };
  if (std::ranges::none_of(spec.mutations(), merges, model::Mutation::Of)) return;
  for (const model::Constraints& constraints : {spec.constraints(), spec.targets()}) {
    if (!constraints.expression().empty()) groups.insert("*");
    for (const doc::Value& rule : constraints.rules()) {
      for (const doc::Value& group : doc::Items(rule, "apiGroups")) {
        if (group.is_string()) groups.emplace(group.as_string());
      }
    }
  }
  // A policy for Pods also changes the templates of their controllers.
  if (groups.contains("")) groups.insert({"apps", "batch"});
}

struct PublishedSchemas::Shared {
  struct Document {
    std::string group;
    std::string url;  // the Listed::url from which `schemas` was read
    std::shared_ptr<const OpenApiDocument> schemas;
    std::optional<base::ByteBudget::Share> memory;
    std::string problem;  // the error of the last attempt to read the document
  };

  schema::ClusterSchema Find(schema::GroupVersion version, std::string_view kind) {
    const std::string path = OpenApiDocument::PathOf(version);
    const std::lock_guard lock(mutex);
    const auto found = documents.find(path);
    if (found != documents.end() && found->second.schemas != nullptr)
      return OpenApiDocument::Find(found->second.schemas, version, kind);
    const std::string& problem = found == documents.end() ? index_problem : found->second.problem;
    if (!problem.empty()) return {.problem = "cannot read " + path + ": " + problem};
    return {.problem = path + " is not published, or has not been read yet"};
  }

  std::shared_ptr<base::ByteBudget> budget;
  std::mutex mutex;                           // guards all fields below
  std::map<std::string, Document> documents;  // by path
  std::string index_problem;
  std::set<std::string> merged;
  // Counts the changes of `merged`. Follow waits until `answered` has caught up.
  std::uint64_t requested = 0;
  std::uint64_t answered = 0;
  std::condition_variable progress;
};

PublishedSchemas::PublishedSchemas(kube::ApiClient& client, telemetry::Log& log,
                                   std::shared_ptr<base::ByteBudget> budget)
    : client_(client),
      complaints_(log, troubles_, "schemas for mutations cannot be read",
                  "schemas for mutations can be read again"),
      shared_(std::make_shared<Shared>()),
      wakeup_(client.loop(), [this] { ReadIndex(); }),
      next_round_(client.loop(), [this] { ReadIndex(); }) {
  shared_->budget = std::move(budget);
}

void PublishedSchemas::SetUnknownGroups(std::set<std::string> groups) {
  if (schema::IsTargetNewer()) {
    for (const schema::Kind& kind : schema::kBuiltinKinds) groups.emplace(kind.group);
  }
  if (std::exchange(unknown_, groups) != groups) ReadIndex();
}

schema::ClusterSchemaSource PublishedSchemas::Follow(const std::set<std::string>& merged) {
  // The wait is short, because no other policy can be loaded meanwhile.
  constexpr std::chrono::seconds kLongestWait(2);
  std::unique_lock lock(shared_->mutex);
  if (const auto before = std::exchange(shared_->merged, merged); before != merged) {
    ++shared_->requested;
    wakeup_.Send();
    if (!std::ranges::includes(before, merged)) {
      shared_->progress.wait_for(lock, kLongestWait,
                                 [this] { return shared_->answered == shared_->requested; });
    }
  }
  return std::bind_front(&Shared::Find, shared_);
}

void PublishedSchemas::ReadIndex() {
  client_.Cancel(call_);
  next_round_.Stop();
  {
    const std::lock_guard lock(shared_->mutex);
    request_ = shared_->requested;
    needed_ = unknown_;
    if (!shared_->merged.contains("*"))
      std::erase_if(needed_,
                    [this](const auto& group) { return !shared_->merged.contains(group); });
    // A document that failed to load is kept, so that Follow() does not wait for it again.
    std::erase_if(shared_->documents, [this](const auto& item) {
      return item.second.problem.empty() && !needed_.contains(item.second.group);
    });
  }
  if (needed_.empty()) return StopWaiting();
  call_ =
      client_.Send({.target = kOpenApiIndex}, std::bind_front(&PublishedSchemas::OnIndex, this));
}

void PublishedSchemas::OnIndex(const kube::ApiAnswer& answer) {
  complaints_.Tell(kOpenApiIndex, answer.problem);
  unread_.clear();
  std::set<std::string> unlisted = needed_;
  const doc::Value* paths = answer.ok() ? answer.object.Find("paths") : nullptr;
  const doc::Value index = paths != nullptr && paths->is_map() ? *paths : doc::Value::EmptyMap();
  std::unique_lock lock(shared_->mutex);
  shared_->index_problem = answer.problem;
  for (const auto& [key, entry] : index.as_map()) {
    const std::optional<schema::GroupVersion> version = GroupVersionInIndex(key.as_string());
    if (!version || !needed_.contains(std::string(version->group))) continue;
    Listed listed{OpenApiDocument::PathOf(*version),
                  std::string(entry.StringAt("serverRelativeURL"))};
    Shared::Document& document = shared_->documents[listed.path];
    document.group = version->group;
    unlisted.erase(document.group);
    const bool has_hash = listed.url.contains('?');
    if (has_hash && listed.url == document.url) continue;
    // Documents that have failed before are read last, so that a server that hangs does not delay
    // the others.
    unread_.insert(document.problem.empty() ? unread_.begin() : unread_.end(), std::move(listed));
  }
  lock.unlock();
  // A group that is missing from the index is retried soon, because the API server lists a new
  // aggregated API shortly after it begins to serve it.
  has_failed_ = !unlisted.empty();
  ReadNext();
}

// Reads the next changed document. Documents are read one at a time, because each can take
// megabytes.
void PublishedSchemas::ReadNext() {
  constexpr std::uint64_t kPeriodMilliseconds = 30'000;
  if (unread_.empty()) {
    if (!has_failed_) failed_rounds_ = 0;
    next_round_.Start(has_failed_ ? net::Backoff(failed_rounds_++)
                                  : net::Jitter(kPeriodMilliseconds));
    return StopWaiting();
  }
  const Listed next = std::move(unread_.front());
  unread_.pop_front();
  std::unique_lock lock(shared_->mutex);
  const bool has_failed_before = !shared_->documents.at(next.path).problem.empty();
  lock.unlock();
  if (has_failed_before) StopWaiting();
  call_ = client_.Send({.target = next.path, .page_bytes = client_.list_bytes()},
                       std::bind_front(&PublishedSchemas::OnDocument, this, next));
}

void PublishedSchemas::OnDocument(const Listed& listed, const kube::ApiAnswer& answer) {
  const auto read = answer.ok() ? OpenApiDocument::Read(answer.object)
                                : base::Error(base::ErrorCode::kIo, answer.problem);
  {
    const std::lock_guard lock(shared_->mutex);
    Shared::Document& document = shared_->documents.at(listed.path);
    if (!document.memory) document.memory.emplace(*shared_->budget);
    if (!read.ok()) {
      document.problem = read.error().message;
    } else if (!document.memory->Resize((*read)->bytes())) {
      document.problem = "the schemas do not fit into memory; raise the memory limit";
    } else {
      document.problem.clear();
      document.schemas = *read;
      document.url = listed.url;
    }
    complaints_.Tell(listed.path, document.problem);
  }
  has_failed_ = has_failed_ || !answer.ok();
  ReadNext();
}

void PublishedSchemas::StopWaiting() {
  const std::lock_guard lock(shared_->mutex);
  shared_->answered = request_;
  shared_->progress.notify_all();
}

}  // namespace portcullis::server
