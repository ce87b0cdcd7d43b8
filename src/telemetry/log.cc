#include "telemetry/log.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <ctime>

#include "go/text.h"

namespace portcullis::telemetry {
namespace {

constexpr std::size_t kMaxWaiting = std::size_t{4} << 20;
constexpr std::array<std::string_view, 3> kLevels = {"info", "warning", "error"};

void AppendTime(std::string& out) {
  std::timespec now{};
  std::timespec_get(&now, TIME_UTC);
  std::tm parts{};
  ::gmtime_r(&now.tv_sec, &parts);
  char text[40];
  const std::size_t size = std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &parts);
  out.append(text, size);
  constexpr long kNanosPerMilli = 1'000'000;
  const int more =
      std::snprintf(text, sizeof text, ".%03dZ", static_cast<int>(now.tv_nsec / kNanosPerMilli));
  out.append(text, static_cast<std::size_t>(more));
}

std::string Line(LogFormat format, Level level, std::string_view message,
                 std::initializer_list<Fact> facts) {
  const bool json = format == LogFormat::kJson;
  const std::string_view name = kLevels[static_cast<std::size_t>(level)];
  std::string out = json ? R"({"time":")" : "";
  AppendTime(out);
  if (json) {
    out.append(R"(","level":")").append(name).append(R"(","message":)");
    go::AppendGoJsonString(out, message, false);
  } else {
    out.append(" ").append(name).append(std::string(8 - name.size(), ' ')).append(message);
  }
  for (const Fact& fact : facts) {
    const std::string_view text = fact.digits.empty() ? fact.text : fact.digits;
    if (text.empty()) continue;
    if (json) {
      out.append(",\"").append(fact.name).append("\":");
    } else {
      out.append(" ").append(fact.name).append("=");
    }
    if (fact.is_plain) {
      out += text;
    } else {
      go::AppendGoJsonString(out, text, false);
    }
  }
  out += json ? "}\n" : "\n";
  return out;
}

// Waits for the reader as long as nobody gives up. A pipe that is ready takes a piece of this size
// without blocking.
void WriteAll(int descriptor, std::string_view text, const std::atomic<bool>& given_up) {
  constexpr std::size_t kPiece = 4096;
  constexpr int kPatience = 100;  // milliseconds until given_up is looked at again
  while (!text.empty() && !given_up.load(std::memory_order_relaxed)) {
    pollfd writable{descriptor, POLLOUT, 0};
    if (::poll(&writable, 1, kPatience) == 0) continue;
    const ssize_t written = ::write(descriptor, text.data(), std::min(text.size(), kPiece));
    if (written >= 0) {
      text.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno != EAGAIN && errno != EINTR) {
      return;
    }
  }
}

}  // namespace

Log::Log(int descriptor, LogFormat format)
    : descriptor_(descriptor), format_(format), thread_([this] { Run(); }) {}

Log::~Log() {
  {
    std::unique_lock lock(mutex_);
    idle_.wait_for(lock, std::chrono::seconds(1), [this] { return waiting_.empty() && !writing_; });
    stopping_ = true;
  }
  given_up_.store(true);
  wake_.notify_one();
  thread_.join();
}

void Log::Write(Level level, std::string_view message, std::initializer_list<Fact> facts) {
  const std::string line = Line(format_, level, message, facts);
  const std::lock_guard lock(mutex_);
  if (waiting_.size() + line.size() > kMaxWaiting) {
    ++dropped_here_;
    dropped_.fetch_add(1, std::memory_order_relaxed);
    return;
  }
  if (dropped_here_ != 0) {
    waiting_ +=
        Line(format_, Level::kWarning, "log lines were dropped", {{"count", dropped_here_}});
    dropped_here_ = 0;
  }
  const bool was_empty = waiting_.empty();
  waiting_ += line;
  if (was_empty) wake_.notify_one();
}

void Log::Run() {
  std::string text;
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
    if (stopping_) return;
    text.clear();
    text.swap(waiting_);
    writing_ = true;
    lock.unlock();
    WriteAll(descriptor_, text, given_up_);
    lock.lock();
    writing_ = false;
    if (waiting_.empty()) idle_.notify_all();
  }
}

}  // namespace portcullis::telemetry
