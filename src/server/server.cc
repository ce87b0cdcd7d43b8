#include "server/server.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uv.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

#include "base/cgroup.h"
#include "base/platform.h"
#include "base/processors.h"
#include "kube/config.h"
#include "registry/service.h"
#include "server/background_link.h"
#include "server/cluster_link.h"
#include "server/identity.h"
#include "server/loader.h"
#include "server/loop.h"

namespace portcullis::server {
namespace {

using std::chrono::milliseconds;

// Files are often written in several steps: they are read when nothing has happened for so long.
constexpr std::uint64_t kQuiet = 10;
constexpr std::uint64_t kMaxUnquiet = 100;
// Some file systems tell of no changes, so everything is looked at now and then.
constexpr std::uint64_t kCheck = 30'000;
static_assert(std::chrono::milliseconds(kCheck) <= registry::KmsKeys::kRefreshTick);
// After this time the last clients are left alone.
constexpr std::uint64_t kMaxDrain = 10'000;
constexpr std::uint64_t kDrainTick = 20;
constexpr std::uint64_t kAcceptPause = 100;

base::Error SystemError(const std::string& what) {
  return {base::ErrorCode::kIo, what + ": " + std::strerror(errno)};
}

struct Address {
  sockaddr_storage storage{};
  socklen_t size = 0;
  std::string host;
};

// `127.0.0.1:9443`, `[::1]:9443`, or `:9443` for all addresses. Names are not looked up.
base::Result<Address> ParseAddress(const std::string& text) {
  const base::Error problem(base::ErrorCode::kInvalid,
                            "--listen " + text +
                                ": an address and a port are expected, such as "
                                "0.0.0.0:9443 or [::]:9443");
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos) return problem;
  std::uint16_t port = 0;
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + colon + 1, end, port);
  if (parsed.ec != std::errc() || parsed.ptr != end) return problem;
  Address out;
  out.host = text.substr(0, colon);
  if (out.host.starts_with('[') && out.host.ends_with(']')) {
    out.host = out.host.substr(1, out.host.size() - 2);
  }
  if (out.host.empty()) out.host = "::";
  auto* v4 = reinterpret_cast<sockaddr_in*>(&out.storage);
  auto* v6 = reinterpret_cast<sockaddr_in6*>(&out.storage);
  if (::inet_pton(AF_INET, out.host.c_str(), &v4->sin_addr) == 1) {
    v4->sin_family = AF_INET;
    v4->sin_port = htons(port);
    out.size = sizeof *v4;
  } else if (::inet_pton(AF_INET6, out.host.c_str(), &v6->sin6_addr) == 1) {
    v6->sin6_family = AF_INET6;
    v6->sin6_port = htons(port);
    out.size = sizeof *v6;
  } else {
    return problem;
  }
  return out;
}

base::Result<int> Listen(const Address& address, const std::string& text) {
  constexpr int kBacklog = 1024;
  const int family = address.storage.ss_family;
  const int socket = base::OpenStreamSocket(family);
  if (socket < 0 && errno == EAFNOSUPPORT && text.starts_with(':')) {  // no IPv6
    return Listen(*ParseAddress("0.0.0.0" + text), "0.0.0.0" + text);
  }
  if (socket < 0) return SystemError("socket");
  const int one = 1;
  const int zero = 0;
  ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
  if (family == AF_INET6) ::setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &zero, sizeof zero);
  if (::bind(socket, reinterpret_cast<const sockaddr*>(&address.storage), address.size) == 0 &&
      ::listen(socket, kBacklog) == 0) {
    return socket;
  }
  base::Error error = SystemError("listen " + text);
  ::close(socket);
  return error;
}

void LogKmsChange(telemetry::Log& log, const registry::KmsKeys::Health& before,
                  const registry::KmsKeys::Health& now) {
  if (!now.advice.empty() && now.advice != before.advice) {
    log.Write(telemetry::Level::kWarning, "the state of a KMS key is unknown",
              {{"key", now.address}, {"advice", now.advice}});
  }
  if (now.problem == before.problem) return;
  if (now.problem.empty()) {
    log.Write(telemetry::Level::kInfo, "a KMS key can be fetched again", {{"key", now.address}});
  } else {
    log.Write(telemetry::Level::kError, "a KMS key cannot be fetched",
              {{"key", now.address}, {"problem", now.problem}});
  }
}

// The main thread's part: everything but requests.
class Server {
 public:
  Server(const ServerOptions& options, telemetry::Log& log, const Budgets& budgets)
      : options_(options),
        log_(log),
        state_(log, budgets),
        files_(options.certificate_file, options.key_file, state_) {}

  base::Result<void> Run();

 private:
  struct Watch {
    uv_fs_event_t handle;
    Server* server = nullptr;
    bool has_policies = false;  // If this is false, the directory has only certificates.
  };

  void Accept();
  void PauseAccepting();
  void ResumeAccepting();
  void OnChange(bool of_policies);
  void OnQuiet();
  void OnCheck();
  void LoadIdentity();
  void LoadClientAuthority();
  void OnLoaded();
  void WatchFolders();
  void OnSignal(int signal);
  void SayGoodbye();
  void StopAccepting();
  void OnDrainTick();
  void Stop();

  const ServerOptions& options_;
  telemetry::Log& log_;
  ServerState state_;

  IdentityFiles files_;
  std::shared_ptr<registry::Service> remote_;
  std::vector<std::unique_ptr<Loop>> loops_;
  std::unique_ptr<Workers> workers_;
  std::unique_ptr<ClusterLink> cluster_;        // if there is one
  std::optional<lookup::Fetcher> fetcher_;      // otherwise
  std::unique_ptr<BackgroundLink> background_;  // with --controllers
  std::unique_ptr<Loader> loader_;

  uv_loop_t loop_{};
  int listener_ = -1;
  uv_poll_t accept_{};
  uv_signal_t terminate_{};
  uv_signal_t interrupt_{};
  uv_async_t loaded_{};
  std::optional<net::Timer> resume_, quiet_, check_, goodbye_, stop_accepting_, drain_;
  std::map<std::string, std::unique_ptr<Watch>> watches_;  // by folder and its number
  std::uint64_t first_change_ = 0;  // of those that were not looked at; 0: there are none
  bool needs_reload_ = false;       // One of those changes may have affected the policies.
  std::uint64_t drain_end_ = 0;
  std::size_t next_loop_ = 0;
  bool stopping_ = false;
  std::string identity_problem_;
  std::string client_authority_problem_;

  std::mutex mutex_;
  std::vector<std::string> folders_;  // to be watched; from the loader's thread
};

base::Result<void> Server::Run() {
  PC_ASSIGN(const Address address, ParseAddress(options_.listen));
  for (const std::string& path : options_.policies) {
    std::error_code error;
    if (!std::filesystem::exists(path, error)) {
      return base::Error(base::ErrorCode::kNotFound, "--policies " + path + ": it does not exist");
    }
  }
  if (options_.certificate_file.empty()) {
    PC_TRY(MakeOwnIdentity(address.host, options_.own_certificate_file, state_));
    if (!options_.service) {
      log_.Write(telemetry::Level::kWarning,
                 "no --cert was given: using a self-signed certificate");
    }
  } else {
    PC_TRY(files_.Load());
  }
  if (!options_.client_authority_file.empty()) {
    const auto loaded = state_.clients.Load(options_.client_authority_file, options_.client_name);
    if (!loaded.ok())
      return base::Error(loaded.error().code, "--client-ca " + loaded.error().message);
  }
  std::optional<kube::ApiServer> api_server;
  std::optional<kube::ApiServer> background_server;  // credentials belong to one thread
  if (!options_.kubeconfig.empty() || options_.in_cluster) {
    const auto read = [this] {
      return options_.kubeconfig.empty()
                 ? kube::InClusterServer()
                 : kube::ReadKubeconfig(options_.kubeconfig, options_.context);
    };
    PC_ASSIGN(api_server, read());
    if (options_.controllers.has_background_work()) {
      PC_ASSIGN(background_server, read());
    }
  }
  PC_ASSIGN(std::vector<lookup::AllowedLookUp> look_ups, lookup::ParseLookUps(options_.look_ups));
  if (options_.service && !api_server) {
    return base::Error(base::ErrorCode::kInvalid,
                       "--register requires --in-cluster or --kubeconfig");
  }
  PC_ASSIGN(remote_, registry::Service::Create(options_.registry, state_.budgets.look_ups));
  remote_->kms().Observe(std::bind_front(LogKmsChange, std::ref(log_)));
  PC_ASSIGN(listener_, Listen(address, options_.listen));

  uv_loop_init(&loop_);
  uv_async_init(&loop_, &loaded_,
                [](uv_async_t* handle) { static_cast<Server*>(handle->data)->OnLoaded(); });
  uv_signal_init(&loop_, &terminate_);
  uv_signal_init(&loop_, &interrupt_);
  uv_poll_init(&loop_, &accept_, listener_);
  loaded_.data = terminate_.data = interrupt_.data = accept_.data = this;
  resume_.emplace(&loop_, [this] { ResumeAccepting(); });
  quiet_.emplace(&loop_, [this] { OnQuiet(); });
  check_.emplace(&loop_, [this] { OnCheck(); });
  goodbye_.emplace(&loop_, [this] { SayGoodbye(); });
  stop_accepting_.emplace(&loop_, [this] { StopAccepting(); });
  drain_.emplace(&loop_, [this] { OnDrainTick(); });
  const uv_signal_cb on_signal = [](uv_signal_t* handle, int signal) {
    static_cast<Server*>(handle->data)->OnSignal(signal);
  };
  uv_signal_start(&terminate_, on_signal, SIGTERM);
  uv_signal_start(&interrupt_, on_signal, SIGINT);
  check_->Start(kCheck);

  ClientLimits limits;
  limits.http.body = options_.max_body;
  limits.patience = options_.client_timeout;
  state_.registration.port = options_.listen.substr(options_.listen.rfind(':') + 1);
  state_.ignores_failures = options_.ignore_failures;
  state_.is_webhook = options_.controllers.role != controllers::Role::kWorker;
  state_.kyverno_compat = options_.kyverno_compat;
  // Beside Kyverno, its dashboards would count each request twice.
  if (options_.kyverno_compat && !options_.observe)
    state_.kyverno_metrics = std::make_unique<background::KyvernoMetrics>();
  if (options_.observe) {
    state_.observation.emplace();
    log_.Write(telemetry::Level::kWarning, "observing only: no request is denied or changed");
  }
  workers_ = std::make_unique<Workers>(state_);
  state_.workers = workers_.get();
  const auto on_fetched = [this] {
    for (const auto& loop : loops_) loop->Refresh();
  };
  if (api_server) {
    state_.cluster.emplace(log_, state_.budgets.look_ups);
    state_.cluster->remote = remote_;
    state_.cluster->allowed = look_ups;
    state_.cluster->cached = options_.cached_look_ups;
    state_.cluster->secret_parameters = options_.secret_parameters;

    cluster_ = std::make_unique<ClusterLink>(
        &loop_, std::move(*api_server), options_, state_,
        [this] { OnChange(/*of_policies=*/true); }, on_fetched);
    if (background_server)
      background_ = std::make_unique<BackgroundLink>(&loop_, std::move(*background_server),
                                                     options_, state_, on_fetched);
  } else {
    state_.standalone.emplace(log_, state_.budgets.look_ups);
    state_.standalone->has_api_server = false;
    state_.standalone->remote = remote_;
    state_.standalone->submit =
        std::bind_front(&lookup::Fetcher::Submit, &fetcher_.emplace(&loop_, on_fetched));
  }
  for (std::size_t i = 0; i < state_.budgets.loops; ++i) {
    loops_.push_back(std::make_unique<Loop>(state_, i, limits, options_.max_wait));
  }
  const auto on_loaded = [this](const std::vector<std::string>& folders) {
    for (const auto& loop : loops_) loop->Refresh();
    {
      const std::lock_guard lock(mutex_);
      folders_ = folders;
    }
    uv_async_send(&loaded_);
  };
  loader_ =
      std::make_unique<Loader>(state_,
                               PolicyFolder({.paths = options_.policies,
                                             .exceptions = options_.exception_namespaces,
                                             .self_service = options_.self_service_exceptions,
                                             .ignores_failures = options_.ignore_failures,
                                             .look_ups = std::move(look_ups),
                                             .target = options_.service,
                                             .cached_look_ups = options_.cached_look_ups,
                                             .secret_parameters = options_.secret_parameters,
                                             .filter = options_.filter,
                                             .controllers = options_.controllers,
                                             .kyverno_compat = options_.kyverno_compat,
                                             .stops_predicting = options_.stops_predicting},
                                            cluster_ == nullptr ? nullptr : &cluster_->source()),
                               on_loaded);
  ResumeAccepting();
  log_.Write(telemetry::Level::kInfo, "listening",
             {{"address", options_.listen},
              {"threads", loops_.size()},
              {"memoryLimit", state_.budgets.limit},
              {"version", PORTCULLIS_VERSION}});
  remote_->kms().RefreshDue();
  uv_run(&loop_, UV_RUN_DEFAULT);
  uv_loop_close(&loop_);
  log_.Write(telemetry::Level::kInfo, "stopped");
  return {};
}

// ---- connections --------------------------------------------------------------------------------

void Server::ResumeAccepting() {
  if (stopping_ && listener_ < 0) return;
  uv_poll_start(&accept_, UV_READABLE,
                [](uv_poll_t* handle, int, int) { static_cast<Server*>(handle->data)->Accept(); });
}

// Without free descriptors the listening socket stays readable; looking at it all the time would
// take a processor.
void Server::PauseAccepting() {
  uv_poll_stop(&accept_);
  resume_->Start(kAcceptPause);
}

void Server::Accept() {
  // Other events are not to wait for ever.
  constexpr int kAtOnce = 256;
  for (int i = 0; i < kAtOnce; ++i) {
    const int socket = base::AcceptConnection(listener_);
    if (socket < 0) {
      if (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM) {
        log_.Write(telemetry::Level::kError, "cannot accept connections",
                   {{"problem", std::strerror(errno)}});
        PauseAccepting();
      }
      if (errno != EINTR && errno != ECONNABORTED) return;
      continue;
    }
    // To the loop that has the fewest, beginning with another one each time.
    std::size_t total = 0;
    Loop* chosen = nullptr;
    for (std::size_t k = 0; k < loops_.size(); ++k) {
      Loop* loop = loops_[(next_loop_ + k) % loops_.size()].get();
      total += loop->size();
      if (chosen == nullptr || loop->size() < chosen->size()) chosen = loop;
    }
    next_loop_ = (next_loop_ + 1) % loops_.size();
    if (total >= options_.max_connections) {
      ::close(socket);
      state_.turned_away.fetch_add(1, std::memory_order_relaxed);
      continue;
    }
    chosen->Take(socket);
  }
}

// ---- changes of files ---------------------------------------------------------------------------

void Server::OnLoaded() {
  if (cluster_ != nullptr) cluster_->OnLoaded();
  if (background_ != nullptr) background_->runtime().OnLoaded();
  WatchFolders();
}

void Server::WatchFolders() {
  std::set<std::string> wanted;
  {
    const std::lock_guard lock(mutex_);
    wanted.insert(folders_.begin(), folders_.end());
  }
  const std::set<std::string> of_policies = wanted;
  for (const std::string& file :
       {options_.certificate_file, options_.key_file, options_.client_authority_file}) {
    if (file.empty()) continue;
    std::error_code error;
    wanted.insert(std::filesystem::absolute(file, error).parent_path().string());
  }
  if (stopping_) wanted.clear();
  // A folder that was removed and made again is another one.
  std::set<std::string> keys;
  const auto key_of = [](const std::string& folder) {
    struct stat info{};
    ::stat(folder.c_str(), &info);
    return folder + '\n' + std::to_string(info.st_ino);
  };
  for (const std::string& folder : wanted) keys.insert(key_of(folder));
  for (auto it = watches_.begin(); it != watches_.end();) {
    if (keys.contains(it->first)) {
      ++it;
      continue;
    }
    uv_close(reinterpret_cast<uv_handle_t*>(&it->second.release()->handle),
             [](uv_handle_t* handle) { delete static_cast<Watch*>(handle->data); });
    it = watches_.erase(it);
  }
  bool is_new = false;
  for (const std::string& key : keys) {
    const std::string folder = key.substr(0, key.rfind('\n'));
    std::unique_ptr<Watch>& watch = watches_[key];
    if (watch == nullptr) watch = std::make_unique<Watch>();
    watch->has_policies = of_policies.contains(folder);
    if (std::exchange(watch->server, this) != nullptr) continue;
    uv_fs_event_init(&loop_, &watch->handle);
    watch->handle.data = watch.get();
    const int result = uv_fs_event_start(
        &watch->handle,
        [](uv_fs_event_t* handle, const char*, int, int) {
          const Watch& changed = *static_cast<Watch*>(handle->data);
          changed.server->OnChange(changed.has_policies);
        },
        folder.c_str(), 0);
    if (result != 0) {
      log_.Write(telemetry::Level::kWarning, "cannot watch a directory; polling it instead",
                 {{"folder", folder}, {"problem", uv_strerror(result)}});
    }
    is_new = true;
  }
  // What happened before somebody watched.
  if (is_new) loader_->Check();
}

void Server::OnChange(bool of_policies) {
  needs_reload_ = needs_reload_ || of_policies;
  const std::uint64_t now = uv_now(&loop_);
  if (first_change_ == 0) first_change_ = now;
  const std::uint64_t end = first_change_ + kMaxUnquiet;
  quiet_->Start(end > now ? std::min(kQuiet, end - now) : 0);
}

void Server::OnQuiet() {
  first_change_ = 0;
  if (std::exchange(needs_reload_, false)) loader_->Reload();
  LoadIdentity();
  LoadClientAuthority();
}

void Server::OnCheck() {
  check_->Start(kCheck);
  loader_->Check();
  remote_->kms().RefreshDue();
  LoadIdentity();
  LoadClientAuthority();
}

void Server::LoadIdentity() {
  const base::Result<void> loaded = files_.Load();
  std::string problem = loaded.ok() ? std::string() : loaded.error().message;
  if (!problem.empty() && problem != identity_problem_) {
    log_.Write(telemetry::Level::kError, "the new certificate cannot be used; the old one stays",
               {{"problem", problem}});
  }
  identity_problem_ = std::move(problem);
}

void Server::LoadClientAuthority() {
  if (options_.client_authority_file.empty()) return;
  const base::Result<bool> has_changed =
      state_.clients.Load(options_.client_authority_file, options_.client_name);
  std::string problem = has_changed.ok() ? std::string() : has_changed.error().message;
  if (!problem.empty() && problem != client_authority_problem_) {
    log_.Write(telemetry::Level::kError, "the new client CA cannot be used; the old one stays",
               {{"problem", problem}});
  }
  client_authority_problem_ = std::move(problem);
  if (!has_changed.value_or(false)) return;
  for (const auto& loop : loops_) loop->Refresh();
  log_.Write(telemetry::Level::kInfo, "loaded the new client CA");
}

// ---- the end ------------------------------------------------------------------------------------

void Server::OnSignal(int signal) {
  if (stopping_) {
    Stop();
    return;
  }
  stopping_ = true;
  state_.draining.store(true);
  if (cluster_ != nullptr) cluster_->Release();
  if (background_ != nullptr) background_->runtime().Release();
  // Somebody at a terminal does not want to wait.
  const auto delay =
      signal == SIGINT ? 0 : static_cast<std::uint64_t>(options_.shutdown_delay.count());
  log_.Write(telemetry::Level::kInfo, "stopping",
             {{"signal", signal}, {"delayMilliseconds", delay}});
  goodbye_->Start(delay / 2);
  stop_accepting_->Start(delay);
}

void Server::SayGoodbye() {
  for (const auto& loop : loops_) loop->SayGoodbye();
}

void Server::StopAccepting() {
  uv_poll_stop(&accept_);
  resume_->Stop();
  ::close(std::exchange(listener_, -1));
  SayGoodbye();
  for (const auto& loop : loops_) loop->CloseIdle();
  drain_end_ = uv_now(&loop_) + kMaxDrain;
  drain_->Start(0);
}

void Server::OnDrainTick() {
  drain_->Start(kDrainTick);
  const bool is_empty =
      std::all_of(loops_.begin(), loops_.end(), [](const auto& loop) { return loop->size() == 0; });
  const bool is_released = (cluster_ == nullptr || cluster_->released()) &&
                           (background_ == nullptr || background_->runtime().released());
  if ((is_empty && is_released) || uv_now(&loop_) >= drain_end_) Stop();
}

void Server::Stop() {
  if (loader_ == nullptr) return;
  // The loader talks to the loops, and both to this one.
  loader_.reset();
  workers_->Stop();
  for (const auto& loop : loops_) loop->Stop();
  loops_.clear();
  background_.reset();
  cluster_.reset();
  fetcher_.reset();
  for (auto* timer : {&resume_, &quiet_, &check_, &goodbye_, &stop_accepting_, &drain_})
    timer->reset();
  if (listener_ >= 0) {
    uv_poll_stop(&accept_);
    ::close(std::exchange(listener_, -1));
  }
  WatchFolders();
  uv_walk(
      &loop_,
      [](uv_handle_t* handle, void*) {
        if (uv_is_closing(handle) == 0) uv_close(handle, nullptr);
      },
      nullptr);
}

}  // namespace

base::Result<void> Serve(const ServerOptions& options) {
  std::signal(SIGPIPE, SIG_IGN);
  base::RaiseFileLimit();

  // Large texts come and go; they are not to stay with the process.
  base::ReturnLargeBlocksOnFree();
  telemetry::Log log(STDERR_FILENO, options.log_format);
  const std::size_t memory = options.memory_limit != 0
                                 ? options.memory_limit
                                 : base::ReadCgroupLimits().memory.value_or(Budgets::kDefaultLimit);
  Server server(options, log,
                Budgets(memory, options.threads == 0 ? base::Processors() : options.threads,
                        options.max_body));
  return server.Run();
}

}  // namespace portcullis::server
