#include "kube/credential_plugin.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <span>
#include <utility>

#include "base/arena.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/text.h"
#include "go/time.h"
#include "json/json.h"
#include "kube/kubeconfig_file.h"
#include "transport/tls.h"
#include "yaml/yaml.h"

extern char** environ;

namespace portcullis::kube {
namespace {

using doc::Value;

constexpr std::string_view kExecGroup = "client.authentication.k8s.io/";
constexpr std::uint64_t kPluginPatience = 60'000;  // milliseconds
constexpr std::uint64_t kLastWords = 1000;         // after its end
constexpr std::int64_t kMargin = 5;                // seconds before the end of a credential
constexpr std::size_t kMaxPrinted = std::size_t{1} << 20;

base::Error PluginError(std::string text) { return {base::ErrorCode::kInvalid, std::move(text)}; }

std::string_view NameOf(std::string_view variable) {
  return variable.substr(0, variable.find('='));
}

// Programs do not agree on which of two variables with one name counts: the later one takes the
// place of the other.
void SetVariable(std::vector<std::string>& environment, std::string variable) {
  const auto known = std::ranges::find(environment, NameOf(variable), NameOf);
  if (known == environment.end()) {
    environment.push_back(std::move(variable));
  } else {
    *known = std::move(variable);
  }
}

// The credential that the program is asked for.
std::string RequestText(std::string_view api_version, bool is_interactive, const Value* cluster) {
  base::Arena arena;
  doc::MapBuilder spec;
  spec.Set("interactive", Value::Bool(is_interactive));
  if (cluster != nullptr) spec.Set("cluster", *cluster);
  doc::MapBuilder out;
  out.Set("apiVersion", Value::String(api_version));
  out.Set("kind", Value::String("ExecCredential"));
  out.Set("spec", spec.Build(arena));
  return json::ToString(out.Build(arena));
}

}  // namespace

base::Result<std::shared_ptr<const net::TlsOptions>> MakeTlsOptions(std::string_view ca,
                                                                    std::string_view certificate,
                                                                    std::string_view key) {
  PC_TRY(transport::TlsTrust::FromPem(ca, certificate, key));
  return std::make_shared<const net::TlsOptions>(
      net::TlsOptions{std::string(ca), std::string(certificate), std::string(key)});
}

base::Result<Credential> ReadCredential(std::string_view text, std::string_view api_version,
                                        std::string_view authorities) {
  base::Arena arena;
  base::Result<Value> parsed = json::Parse(text, arena, {.input_outlives = true});
  if (!parsed.ok()) parsed = yaml::Parse(text, arena);
  if (!parsed.ok() || !parsed->is_map() || parsed->StringAt("kind") != "ExecCredential") {
    return PluginError("it did not print an ExecCredential");
  }
  if (parsed->StringAt("apiVersion") != api_version) {
    return PluginError("it returned apiVersion " + std::string(parsed->StringAt("apiVersion")) +
                       " instead of " + std::string(api_version));
  }
  const Value* status = doc::Member(*parsed, "status");
  if (status == nullptr || !status->is_map()) return PluginError("it printed no status");
  Credential out;
  out.token = status->StringAt("token");
  const std::string_view certificate = status->StringAt("clientCertificateData");
  const std::string_view key = status->StringAt("clientKeyData");
  if (certificate.empty() != key.empty()) {
    return PluginError("it printed a certificate without a key, or a key without a certificate");
  }
  if (!certificate.empty()) {
    PC_ASSIGN(out.trust, MakeTlsOptions(authorities, certificate, key));
  }
  if (out.token.empty() && out.trust == nullptr) {
    return PluginError("it printed neither a token nor a certificate");
  }
  if (const std::string_view time = status->StringAt("expirationTimestamp"); !time.empty()) {
    const auto instant = go::ParseRfc3339(time, go::TimeRules::kStrict);
    if (!instant) return PluginError("its expirationTimestamp is invalid");
    out.expires = instant->seconds;
  }
  return out;
}

base::Result<std::shared_ptr<CredentialPlugin>> CredentialPlugin::Read(const Value& exec,
                                                                       const std::string& folder,
                                                                       const Value& cluster,
                                                                       std::string authorities,
                                                                       Attendance attendance) {
  std::shared_ptr<CredentialPlugin> out(new CredentialPlugin);
  out->api_version_ = exec.StringAt("apiVersion");
  if (out->api_version_ != std::string(kExecGroup) + "v1" &&
      out->api_version_ != std::string(kExecGroup) + "v1beta1") {
    return PluginError("users[].user.exec.apiVersion " + out->api_version_ +
                       " is not supported: use client.authentication.k8s.io/v1 or v1beta1");
  }
  const std::string_view mode = exec.StringAt("interactiveMode");
  out->is_attended_ = attendance == Attendance::kAttended;
  out->is_interactive_ = out->is_attended_ && mode != "Never" && ::isatty(STDIN_FILENO) == 1;
  if (mode == "Always" && !out->is_interactive_) {
    return PluginError("users[].user.exec needs a terminal (interactiveMode: Always)");
  }
  out->command_ = exec.StringAt("command");
  if (out->command_.empty()) return PluginError("users[].user.exec has no command");
  if (out->command_.find('/') != std::string::npos) {
    out->command_ = (std::filesystem::path(folder) / out->command_).string();
  }
  for (const Value& argument : doc::Items(exec, "args")) {
    if (argument.is_string()) out->arguments_.emplace_back(argument.as_string());
  }
  for (const Value& variable : doc::Items(exec, "env")) {
    if (!variable.is_map()) continue;
    SetVariable(out->environment_, std::string(variable.StringAt("name")) + "=" +
                                       std::string(variable.StringAt("value")));
  }
  const Value* told = doc::BoolAt(exec, "provideClusterInfo") ? &cluster : nullptr;
  SetVariable(out->environment_,
              "KUBERNETES_EXEC_INFO=" + RequestText(out->api_version_, out->is_interactive_, told));
  out->install_hint_ = exec.StringAt("installHint");
  out->authorities_ = std::move(authorities);
  return out;
}

// The program while it runs. Lives until the loop has closed everything of it.
struct CredentialPlugin::Run {
  struct Pipe {
    uv_pipe_t handle;
    std::string text;
    std::array<char, 4096> buffer;
  };

  CredentialPlugin* plugin = nullptr;  // null: nobody wants to know any more
  uv_process_t process{};
  uv_timer_t timer{};
  std::array<Pipe, 2> pipes{};  // what it prints, and its errors
  int open_handles = 4;
  int unfinished = 3;  // the process and its pipes
  std::int64_t status = 0;
  int signal = 0;
  bool is_late = false;

  void Finish() {
    if (--unfinished != 0) return;
    Close();
    if (CredentialPlugin* owner = std::exchange(plugin, nullptr)) {
      owner->run_ = nullptr;
      owner->End(Result(*owner));
    }
  }

  base::Result<Credential> Result(const CredentialPlugin& owner) const {
    const std::string name = "the credential plugin " + owner.command_ + ": ";
    const std::string said(go::TrimSpace(pipes[1].text));
    if (is_late)
      return PluginError(name + "it timed out after one minute" +
                         (said.empty() ? "" : ": " + said));
    if (status != 0 || signal != 0) {
      return PluginError(name +
                         (said.empty() ? "it failed with status " + std::to_string(status) : said));
    }
    auto out = ReadCredential(pipes[0].text, owner.api_version_, owner.authorities_);
    if (!out.ok()) return PluginError(name + out.error().message);
    return out;
  }

  void Close() {
    const uv_close_cb closed = [](uv_handle_t* handle) {
      auto* self = static_cast<Run*>(handle->data);
      if (--self->open_handles == 0) delete self;
    };
    for (uv_handle_t* handle :
         {reinterpret_cast<uv_handle_t*>(&process), reinterpret_cast<uv_handle_t*>(&timer),
          reinterpret_cast<uv_handle_t*>(&pipes[0].handle),
          reinterpret_cast<uv_handle_t*>(&pipes[1].handle)}) {
      if (handle->loop == nullptr) {
        --open_handles;  // the process was never spawned
      } else if (uv_is_closing(handle) == 0) {
        uv_close(handle, closed);
      }
    }
  }
};

void CredentialPlugin::Get(uv_loop_t* loop, Reader reader) {
  const bool has_one = !known_.token.empty() || known_.trust != nullptr;
  if (has_one && (known_.expires == 0 || std::time(nullptr) + kMargin < known_.expires)) {
    reader(known_);
    return;
  }
  readers_.push_back(std::move(reader));
  if (run_ == nullptr) Start(loop);
}

void CredentialPlugin::Start(uv_loop_t* loop) {
  run_ = new Run;
  run_->plugin = this;
  run_->process.data = run_;
  uv_timer_init(loop, &run_->timer);
  run_->timer.data = run_;
  std::array<uv_stdio_container_t, 3> streams{};
  streams[0].flags = UV_IGNORE;
  for (Run::Pipe& pipe : run_->pipes) {
    uv_pipe_init(loop, &pipe.handle, 0);
    pipe.handle.data = run_;
  }
  const auto pass = [&](std::size_t stream, int descriptor) {
    streams[stream].flags = UV_INHERIT_FD;
    streams[stream].data.fd = descriptor;
  };
  if (is_interactive_) pass(STDIN_FILENO, STDIN_FILENO);
  if (is_attended_) pass(STDERR_FILENO, STDERR_FILENO);
  const std::span<Run::Pipe> piped(run_->pipes.data(), is_attended_ ? 1 : 2);
  // UV_CREATE_PIPE would make sockets, which a program cannot open as /dev/stdout.
  std::vector<uv_file> write_ends;
  int result = 0;
  for (Run::Pipe& pipe : piped) {
    std::array<uv_file, 2> ends{};
    result = uv_pipe(ends.data(), UV_NONBLOCK_PIPE, 0);
    if (result != 0) break;
    uv_pipe_open(&pipe.handle, ends[0]);
    pass(STDOUT_FILENO + write_ends.size(), ends[1]);
    write_ends.push_back(ends[1]);
  }
  run_->unfinished = 1 + static_cast<int>(piped.size());
  std::vector<char*> arguments = {command_.data()};
  for (std::string& argument : arguments_) arguments.push_back(argument.data());
  arguments.push_back(nullptr);
  std::vector<std::string> variables;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    SetVariable(variables, *variable);
  }
  for (const std::string& variable : environment_) SetVariable(variables, variable);
  std::vector<char*> environment;
  for (std::string& variable : variables) environment.push_back(variable.data());
  environment.push_back(nullptr);
  uv_process_options_t options{};
  options.file = command_.c_str();
  options.args = arguments.data();
  options.env = environment.data();
  options.stdio = streams.data();
  options.stdio_count = static_cast<int>(streams.size());
  options.exit_cb = [](uv_process_t* process, std::int64_t status, int signal) {
    auto* run = static_cast<Run*>(process->data);
    run->status = status;
    run->signal = signal;
    // What it started, such as a browser, may keep the pipes open.
    const uv_timer_cb give_up = [](uv_timer_t* timer) {
      auto* ended = static_cast<Run*>(timer->data);
      ended->unfinished = 1;
      ended->Finish();
    };
    uv_timer_start(&run->timer, give_up, kLastWords, 0);
    run->Finish();
  };
  if (result == 0) result = uv_spawn(loop, &run_->process, &options);
  for (const uv_file end : write_ends) ::close(end);
  if (result != 0) {
    Run* run = std::exchange(run_, nullptr);
    run->plugin = nullptr;
    run->Close();
    End(PluginError("the credential plugin " + command_ + " cannot be started: " +
                    uv_strerror(result) + (install_hint_.empty() ? "" : "\n" + install_hint_)));
    return;
  }
  const uv_timer_cb end_late = [](uv_timer_t* timer) {
    auto* run = static_cast<Run*>(timer->data);
    run->is_late = true;
    uv_process_kill(&run->process, SIGKILL);
  };
  if (!is_attended_) uv_timer_start(&run_->timer, end_late, kPluginPatience, 0);
  for (Run::Pipe& pipe : piped) {
    uv_read_start(
        reinterpret_cast<uv_stream_t*>(&pipe.handle),
        [](uv_handle_t* handle, std::size_t, uv_buf_t* buffer) {
          auto* run = static_cast<Run*>(handle->data);
          Run::Pipe& own =
              run->pipes[handle == reinterpret_cast<uv_handle_t*>(&run->pipes[0].handle) ? 0 : 1];
          *buffer = uv_buf_init(own.buffer.data(), static_cast<unsigned>(own.buffer.size()));
        },
        [](uv_stream_t* stream, ssize_t size, const uv_buf_t* buffer) {
          auto* run = static_cast<Run*>(stream->data);
          Run::Pipe& own =
              run->pipes[stream == reinterpret_cast<uv_stream_t*>(&run->pipes[0].handle) ? 0 : 1];
          if (size > 0 && own.text.size() < kMaxPrinted) {
            own.text.append(buffer->base, static_cast<std::size_t>(size));
          }
          if (size >= 0) return;
          uv_read_stop(stream);
          run->Finish();
        });
  }
}

void CredentialPlugin::End(const base::Result<Credential>& credential) {
  if (credential.ok()) known_ = *credential;
  const std::vector<Reader> readers = std::exchange(readers_, {});
  for (const Reader& reader : readers) reader(credential);
}

void CredentialPlugin::Stop() {
  if (run_ == nullptr) return;
  Run* run = std::exchange(run_, nullptr);
  run->plugin = nullptr;
  uv_process_kill(&run->process, SIGTERM);
  run->Close();
  End(PluginError("the credential plugin was stopped"));
}

}  // namespace portcullis::kube
