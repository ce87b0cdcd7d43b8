#include "background/cluster/cluster_client.h"

#include <algorithm>
#include <chrono>

#include "background/cluster/objects.h"
#include "go/url.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Returns a field selector for one name. The name is escaped, because the names of RBAC objects can
// contain the selector's own syntax.
std::string NameSelector(std::string_view name) {
  std::string selector = "metadata.name=";
  for (const char c : name) {
    if (c == '\\' || c == ',' || c == '=') selector += '\\';
    selector += c;
  }
  return "&fieldSelector=" + go::QueryEscape(selector);
}

}  // namespace

base::Error ErrorOf(std::string_view action, const kube::ApiAnswer& answer) {
  std::string text = "cannot " + std::string(action) + ": " + answer.problem;
  if (!answer.is_refused() || answer.status == 401 || answer.status == 408 || answer.status == 410)
    return Transient(std::move(text));
  using enum base::ErrorCode;
  return {answer.status == 403 ? kForbidden
          : answer.is_absent() ? kNotFound
                               : kInvalid,
          std::move(text)};
}

bool IsMissing(const kube::ApiAnswer& answer) {
  return answer.is_absent() && !MapAt(answer.object, "details").StringAt("name").empty();
}

ClusterClient::ClusterClient(kube::ApiServer server, telemetry::Log& log, std::size_t lookup_bytes,
                             std::size_t list_bytes)
    : access_(log, lookup_bytes) {
  Connect(std::move(server), list_bytes, nullptr);
  thread_ = std::thread([this] { uv_run(&loop_, UV_RUN_DEFAULT); });
}

ClusterClient::ClusterClient(Scheduler& scheduler, std::unique_ptr<net::HttpTransport> transport,
                             telemetry::Log& log, std::size_t lookup_bytes)
    : access_(log, lookup_bytes), scheduler_(&scheduler) {
  Connect({}, kube::ApiClient::kDefaultListBytes, std::move(transport));
}

void ClusterClient::Connect(kube::ApiServer server, std::size_t list_bytes,
                            std::unique_ptr<net::HttpTransport> transport) {
  uv_loop_init(&loop_);
  api_.emplace(&loop_, std::move(server), list_bytes, std::move(transport));
  server_clock_ = &api_->clock();
  fetcher_.emplace(*api_, [this] { WakeWaiters(); });
  wakeup_.emplace(&loop_, [this] { RunPosted(); });
  access_.submit = std::bind_front(&lookup::Fetcher::Submit, &*fetcher_);
}

std::int64_t ClusterClient::NowNanoseconds() const {
  return std::chrono::nanoseconds(Now().time_since_epoch()).count();
}

void ClusterClient::Wait(std::unique_lock<std::mutex>& lock, std::condition_variable& changed,
                         const std::function<bool()>& is_done,
                         std::optional<std::uint64_t> milliseconds) {
  if (scheduler_ != nullptr) {
    lock.unlock();
    scheduler_->Block(is_done, milliseconds);
    lock.lock();
  } else if (milliseconds) {
    changed.wait_for(lock, std::chrono::milliseconds(*milliseconds), is_done);
  } else {
    changed.wait(lock, is_done);
  }
}

void ClusterClient::Stop() {
  if (!thread_.joinable()) return;
  Post([this] { uv_stop(&loop_); });
  thread_.join();
}

ClusterClient::~ClusterClient() {
  Stop();
  wakeup_.reset();
  fetcher_.reset();
  api_.reset();
  uv_run(&loop_, UV_RUN_DEFAULT);  // frees their handles
  uv_loop_close(&loop_);
}

void ClusterClient::Post(std::function<void()> task) {
  {
    const std::lock_guard lock(mutex_);
    posted_.push_back(std::move(task));
  }
  wakeup_->Send();
}

void ClusterClient::RunPosted() {
  std::unique_lock lock(mutex_);
  const auto tasks = std::exchange(posted_, {});
  lock.unlock();
  for (const auto& task : tasks) task();
}

void ClusterClient::RunOnLoop(const std::function<void()>& task) {
  bool is_done = false;
  Post([&] {
    task();
    const std::lock_guard lock(mutex_);
    is_done = true;
    progress_.notify_all();
  });
  std::unique_lock lock(mutex_);
  Wait(lock, progress_, [&] { return is_done; });
}

void ClusterClient::Interrupt() {
  const std::lock_guard lock(mutex_);
  interrupted_ = true;
  progress_.notify_all();
  for (std::condition_variable* caller : callers_) caller->notify_one();
}

net::HttpResponse ClusterClient::Exchange(const kube::ApiRequest& request) {
  net::HttpResponse out;
  out.error = "interrupted";
  if (interrupted_) return out;
  std::condition_variable ended;
  bool is_done = false;
  kube::ApiClient::CallId call = 0;
  const auto on_end = [&](net::HttpResponse& response) {
    const std::lock_guard lock(mutex_);
    out = std::move(response);
    is_done = true;
    ended.notify_one();
  };
  Post([&] { call = api_->Stream(request, {nullptr, on_end}); });
  std::unique_lock lock(mutex_);
  callers_.insert(&ended);
  Wait(lock, ended, [&] { return is_done || interrupted_; });
  callers_.erase(&ended);
  if (is_done) return out;
  lock.unlock();
  RunOnLoop([&] { api_->Cancel(call); });
  return out;
}

kube::ApiAnswer ClusterClient::Call(const kube::ApiRequest& request, base::Arena& arena,
                                    const std::function<bool()>& may_repeat) {
  // A busy API server queues a request for up to 15 seconds before it answers with 429.
  constexpr std::uint64_t kLongerThanItsQueue = 17'000;
  kube::ApiRequest patient = request;
  patient.silence = std::max(request.silence, kLongerThanItsQueue);
  net::HttpResponse response = Exchange(patient);
  for (int retries = 0; retries < kube::kMaxRetries; ++retries) {
    const auto delay = kube::RetryDelay(request, response);
    if (!delay) break;
    std::unique_lock lock(mutex_);
    Wait(lock, progress_, [this] { return interrupted_.load(); }, *delay);
    lock.unlock();
    if (may_repeat && !may_repeat()) break;
    response = Exchange(patient);
  }
  base::Arena parsed;
  kube::ApiAnswer answer = kube::ReadAnswer(response, parsed);
  answer.object = doc::DeepCopy(arena, answer.object);
  return answer;
}

base::Result<Value> ClusterClient::Get(const std::string& path, base::Arena& arena,
                                       std::string_view accept) {
  const kube::ApiAnswer answer = Call({.target = path, .accept = accept}, arena);
  if (IsMissing(answer)) return Value();
  if (!answer.ok()) return ErrorOf("get " + path, answer);
  if (doc::Member(answer.object, "metadata") == nullptr)
    return Transient("the response for " + path + " is not an object");
  return answer.object;
}

kube::ApiAnswer ClusterClient::CallForPage(const ApiResource& resource, const ListOptions& options,
                                           const std::string& query, base::Arena& arena) {
  std::unique_lock lock(mutex_);
  kube::PageSize& size =
      page_sizes_.try_emplace({resource.name(), options.metadata_only}, api_->list_bytes())
          .first->second;
  for (;;) {
    const int limit = size.Limit(options.page_size);
    const std::size_t bytes = size.MaxBytes(limit);
    lock.unlock();
    kube::ApiAnswer page =
        Call({.target = resource.Path(options.ns) + "?limit=" + std::to_string(limit) + query,
              .accept = options.metadata_only ? kube::kMetadataListOnly : "application/json",
              .silence = 60'000,
              .page_bytes = bytes},
             arena, [left = options.retries]() mutable { return left-- > 0; });
    lock.lock();
    if (page.is_too_large && size.Shrink(limit)) continue;
    size.Learn(doc::Items(page.object, "items").size(), page.bytes);
    return page;
  }
}

base::Result<std::vector<Value>> ClusterClient::ListPage(const ApiResource& resource,
                                                         const ListOptions& options,
                                                         std::string& token, base::Arena& arena) {
  std::string query;
  if (!options.label_selector.empty())
    query += "&labelSelector=" + go::QueryEscape(options.label_selector);
  if (!options.name.empty()) query += NameSelector(options.name);
  if (!token.empty()) query += "&continue=" + go::QueryEscape(token);
  const kube::ApiAnswer page = CallForPage(resource, options, query, arena);
  const std::string previous =
      std::exchange(token, std::string(MetadataField(page.object, "continue")));
  std::vector<Value> items;
  // For an expired token the server offers one that continues in its current state.
  if (page.status == 410 && !token.empty() && token != previous) return items;
  if (!page.ok()) return ErrorOf("list " + resource.name(), page);
  // Kubernetes 1.30 leaves `items` out of some empty lists.
  if (page.object.Find("items") == nullptr && !page.object.StringAt("kind").ends_with("List"))
    return Transient("the response for " + resource.name() + " is not a list");
  for (const Value& item : doc::Items(page.object, "items")) {
    if (item.is_map()) items.push_back(resource.Typed(item, arena));
  }
  return items;
}

base::Result<void> ClusterClient::List(const ApiResource& resource, const ListOptions& options,
                                       const std::function<bool(const Value&)>& visit) {
  std::string token;
  do {
    base::Arena arena;
    PC_ASSIGN(const std::vector<Value> items, ListPage(resource, options, token, arena));
    if (!std::ranges::all_of(items, std::cref(visit))) break;
  } while (!token.empty());
  return {};
}

base::Result<std::string> ClusterClient::GetText(const std::string& path) {
  net::HttpResponse response = Exchange({.target = path, .accept = "*/*"});
  if (response.status == 200 && response.error.empty()) return std::move(response.body);
  base::Arena arena;
  return ErrorOf("get " + path, kube::ReadAnswer(response, arena));
}

base::Result<Value> ClusterClient::ListOne(const ObjectRef& object, base::Arena& arena) {
  Value found;
  const ListOptions options{.ns = object.ns, .name = object.name};
  PC_TRY(List(*object.resource, options, [&](const Value& item) {
    if (MetadataField(item, "name") == object.name) found = doc::DeepCopy(arena, item);
    return found.is_null();
  }));
  return found;
}

base::Result<std::vector<Value>> ClusterClient::History(const ObjectRef& object,
                                                        std::string_view version,
                                                        base::Arena& arena) {
  const net::HttpResponse response =
      Exchange({.target = object.resource->Path(object.ns) +
                          "?watch=1&timeoutSeconds=1&resourceVersion=" + go::QueryEscape(version) +
                          NameSelector(object.name)});
  if (response.status != 200 || !response.error.empty())
    return ErrorOf("watch " + object.Describe(), kube::ReadAnswer(response, arena));
  std::vector<Value> events;
  const std::string_view body = response.body;
  for (std::size_t at = 0, end = 0; (end = body.find('\n', at)) != std::string_view::npos;
       at = end + 1) {
    PC_ASSIGN(const Value event, json::Parse(body.substr(at, end - at), arena));
    if (event.StringAt("type") == "ERROR") {
      return base::Error(IntegerAt(event, {"object", "code"}) == 410 ? base::ErrorCode::kNotFound
                                                                     : base::ErrorCode::kIo,
                         std::string(MapAt(event, "object").StringAt("message")));
    }
    events.push_back(event);
  }
  return events;
}

void ClusterClient::WakeWaiters() {
  const std::lock_guard lock(mutex_);
  progress_.notify_all();
}

bool ClusterClient::WaitUntil(const std::function<bool()>& is_done) {
  std::unique_lock lock(mutex_);
  Wait(lock, progress_, [&] { return interrupted_ || is_done(); });
  return !interrupted_;
}

base::Result<void> ClusterClient::Discover() {
  auto found = std::make_shared<ApiResources>();
  for (const std::string_view root : {"/api", "/apis"}) {
    base::Arena arena;
    const kube::ApiAnswer answer =
        Call({.target = root, .accept = kube::kDiscoveryForm, .sets_clock = true}, arena);
    if (!answer.ok()) return ErrorOf("discover resources", answer);
    if (answer.object.StringAt("kind") != "APIGroupDiscoveryList")
      return base::Error(
          base::ErrorCode::kUnsupported,
          "Kubernetes 1.27 or later is needed, and a proxy must pass the Accept header on");
    found->Add(answer.object);
  }
  const std::lock_guard lock(mutex_);
  discovery_is_fresh_until_ =
      std::chrono::floor<std::chrono::seconds>(std::chrono::steady_clock::now()) +
      std::chrono::seconds(1);
  if (resources_ == nullptr || *resources_ != *found) resources_ = std::move(found);
  return {};
}

std::shared_ptr<const ApiResources> ClusterClient::resources() const {
  const std::lock_guard lock(mutex_);
  return resources_;
}

base::Result<ResourcePtr> ClusterClient::ResourceOf(std::string_view api_version,
                                                    std::string_view kind) {
  std::unique_lock lock(mutex_);
  ResourcePtr found = resources_ == nullptr ? nullptr : resources_->FindKind(api_version, kind);
  if (found == nullptr && std::chrono::steady_clock::now() >= discovery_is_fresh_until_) {
    lock.unlock();
    PC_TRY(Discover());
    found = resources()->FindKind(api_version, kind);
  }
  if (found != nullptr) return found;
  return base::Error(
      base::ErrorCode::kNotFound,
      "the API server does not serve " + std::string(api_version) + " " + std::string(kind));
}

}  // namespace portcullis::background
