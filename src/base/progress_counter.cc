#include "base/progress_counter.h"

#include <unistd.h>
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <mutex>
#include <utility>

namespace portcullis::base {
namespace {

constexpr const char* kEraseLine = "\r\x1b[K";

struct CounterTerminal {
  std::mutex mutex;
  std::condition_variable ended;
  bool is_enabled = false;
  bool shows_results = false;  // true if standard output is a terminal too
  std::chrono::steady_clock::time_point quiet_until;
  bool has_counter = false;
  bool is_line_open = false;  // true if the last output did not end its line
  std::string shown;          // the counter's text, or empty if it is erased

  static CounterTerminal& Get() {
    static CounterTerminal terminal;
    return terminal;
  }

  void Show(std::string text) {
    if (text == shown) return;
    shown = std::move(text);
    std::fputs((kEraseLine + shown).c_str(), stderr);
  }
};

}  // namespace

void ProgressCounter::EnableOnTerminal() {
  CounterTerminal& terminal = CounterTerminal::Get();
  const std::scoped_lock lock(terminal.mutex);
  const char* type = std::getenv("TERM");
  terminal.is_enabled =
      isatty(STDERR_FILENO) == 1 && (type == nullptr || std::string_view(type) != "dumb");
  terminal.shows_results = isatty(STDOUT_FILENO) == 1;
  terminal.quiet_until = std::chrono::steady_clock::now() + std::chrono::seconds(1);
}

ProgressCounter::ProgressCounter(std::string_view noun, std::size_t total)
    : noun_(noun), total_(total) {
  CounterTerminal& terminal = CounterTerminal::Get();
  const std::scoped_lock lock(terminal.mutex);
  if (terminal.is_enabled && !std::exchange(terminal.has_counter, true))
    drawer_ = std::thread([this] { DrawUntilDone(); });
}

ProgressCounter::~ProgressCounter() {
  if (!drawer_.joinable()) return;
  CounterTerminal& terminal = CounterTerminal::Get();
  {
    const std::scoped_lock lock(terminal.mutex);
    is_done_ = true;
  }
  terminal.ended.notify_all();
  drawer_.join();
}

void ProgressCounter::DrawUntilDone() {
  constexpr std::chrono::milliseconds kInterval(200);
  CounterTerminal& terminal = CounterTerminal::Get();
  std::unique_lock lock(terminal.mutex);
  while (!terminal.ended.wait_for(lock, kInterval, [this] { return is_done_; })) {
    if (terminal.is_line_open || std::chrono::steady_clock::now() < terminal.quiet_until) continue;
    terminal.Show(std::to_string(count_.load(std::memory_order_relaxed)) +
                  (total_ == 0 ? "" : " of " + std::to_string(total_)) + " " + noun_);
  }
  terminal.Show("");
  terminal.has_counter = false;
}

void WriteBesideCounter(std::string_view bytes, std::FILE* stream) {
  if (bytes.empty()) return;
  CounterTerminal& terminal = CounterTerminal::Get();
  const std::scoped_lock lock(terminal.mutex);
  if (stream == stderr || (stream == stdout && terminal.shows_results)) {
    terminal.Show("");
    terminal.is_line_open = !bytes.ends_with('\n');
  }
  std::fwrite(bytes.data(), 1, bytes.size(), stream);
}

}  // namespace portcullis::base
