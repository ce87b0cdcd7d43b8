#include "server/connection.h"

#include <unistd.h>

#include <memory>
#include <utility>

#include "base/platform.h"

namespace portcullis::server {
namespace {

using transport::HttpReader;
using transport::TlsStream;

// Who sends more requests than this without waiting for answers is asked to come again.
constexpr std::size_t kMaxAnswers = std::size_t{4} << 20;
constexpr std::size_t kKeptAnswers = std::size_t{64} << 10;

// How long a client may go on sending after it was told that nothing more is read. Closing at once
// could take the answer from it.
constexpr std::uint64_t kLinger = 1000;

// Requests of a loop that wait for the API server at once.
constexpr std::size_t kMaxParked = 1000;

struct Write {
  uv_write_t request;
  std::string text;
};

// Empties a buffer. One that has held a large answer, such as a page of metrics, goes back to the
// system.
void ClearAnswers(std::string& buffer) {
  constexpr std::size_t kWorthTrimming = std::size_t{1} << 20;
  const std::size_t capacity = buffer.capacity();
  buffer.clear();
  if (capacity > kKeptAnswers) std::string().swap(buffer);
  if (capacity > kWorthTrimming) base::TrimHeap();
}

// What follows "the body is too large". `size` is 0 for a body in chunks.
std::string BodyLimit(std::uint64_t size, std::size_t limit) {
  return (size == 0 ? ": " : ": it has " + std::to_string(size) + " bytes, and ") +
         "--max-body allows " + std::to_string(limit) +
         " bytes; send a smaller object, or raise that limit\n";
}

}  // namespace

void Room::TrustClients(std::shared_ptr<const transport::ClientTrust> trust, std::uint64_t now) {
  // A busy connection gets an answer in this time, and so is closed without losing a request.
  constexpr std::uint64_t kRetirement = 2000;
  if (trust == clients) return;
  clients = std::move(trust);
  retired_until = now + kRetirement;
}

void Room::GoToSleep() {
  awake_ = false;
  asleep_since_ = std::chrono::steady_clock::now();
}

void Room::WakeUp() {
  // When libuv finds as many events as this, it looks again at once.
  constexpr std::size_t kEvents = 1024;
  if (awake_ && ++events_ < kEvents) return;
  handler.BeginTurn(awake_ ? std::chrono::nanoseconds(0)
                           : std::chrono::steady_clock::now() - asleep_since_);
  awake_ = true;
  events_ = 0;
}

Connection::Connection(Room& room, const transport::TlsIdentity& identity)
    : room_(room),
      socket_(),
      tls_(identity),
      http_(room.limits.http),
      clients_(room.clients),
      may_post_(clients_ == nullptr) {
  if (clients_ != nullptr) tls_.AskForCertificate();
}

void Connection::Open(Room& room, uv_loop_t* loop, int socket,
                      const transport::TlsIdentity& identity) {
  auto* self = new Connection(room, identity);
  uv_tcp_init(loop, &self->socket_);
  self->socket_.data = self;
  self->place_ = room.connections.size();
  room.connections.push_back(self);
  room.counters.accepted.Add();
  room.counters.connections.Add();
  if (uv_tcp_open(&self->socket_, socket) != 0) {
    ::close(socket);
    self->Release();
    return;
  }
  uv_tcp_nodelay(&self->socket_, 1);
  self->Enter(Stage::kHandshake);
  self->StartReading();
}

void Connection::StartReading() {
  uv_read_start(
      reinterpret_cast<uv_stream_t*>(&socket_),
      [](uv_handle_t* handle, std::size_t, uv_buf_t* buffer) {
        Room& room = static_cast<Connection*>(handle->data)->room_;
        *buffer = uv_buf_init(room.received.data(), static_cast<unsigned>(room.received.size()));
      },
      [](uv_stream_t* stream, ssize_t size, const uv_buf_t*) {
        static_cast<Connection*>(stream->data)->OnRead(size);
      });
}

std::uint64_t Connection::Now() const { return uv_now(socket_.loop); }

void Connection::Enter(Stage stage) {
  // A request has the time of one, however many pieces it comes in.
  if (stage == stage_ && ends_ != 0) return;
  stage_ = stage;
  const auto idle = static_cast<std::uint64_t>(room_.limits.idle.count());
  const auto patience = static_cast<std::uint64_t>(room_.limits.patience.count());
  ends_ = Now() + (stage == Stage::kIdle ? idle : stage == Stage::kLingering ? kLinger : patience);
}

void Connection::OnRead(ssize_t size) {
  if (stage_ == Stage::kClosed || size == 0) return;
  if (size < 0) {
    Release();
    return;
  }
  if (stage_ == Stage::kLingering || last_answer_) return;
  room_.WakeUp();
  tls_.Feed({room_.received.data(), static_cast<std::size_t>(size)});
  while (const std::size_t got =
             tls_.Read(room_.plain.data(), room_.plain.size(), &room_.answers)) {
    const std::string_view text(room_.plain.data(), got);
    if (parked_ != nullptr) {
      parked_->rest += text;
    } else if (!last_answer_) {
      OnPlain(text);
    }
  }
  EndEvent();
}

void Connection::EndEvent() {
  NoteUnfinished();
  const TlsStream::State state = tls_.state();
  if (state == TlsStream::State::kBroken) {
    room_.counters.refusal(telemetry::Refusal::kTls).Add();
    last_answer_ = true;
  } else if (state == TlsStream::State::kClosed) {
    last_answer_ = true;
  }
  if (last_answer_) {
    tls_.Close(&room_.answers);
    http_.Discard();
    Unpark();
  }
  if (parked_ != nullptr) uv_read_stop(reinterpret_cast<uv_stream_t*>(&socket_));
  Enter(parked_ != nullptr                      ? Stage::kWaiting
        : state == TlsStream::State::kHandshake ? Stage::kHandshake
        : http_.in_request()                    ? Stage::kRequest
                                                : Stage::kIdle);
  Flush();
}

// Whole requests are answered; their answers wait in room_.answers.
void Connection::OnPlain(std::string_view text) {
  http_.Feed(text);
  transport::HttpRequest request;
  for (;;) {
    std::string& answer = room_.answer;
    answer.clear();
    const HttpReader::Step step = http_.Next(&request);
    // A stranger's body is not waited for, because it would take the memory of real requests.
    if (!may_post_ &&
        (step == HttpReader::Step::kRequest ? request.method == "POST" : http_.in_body()) &&
        RefusesClient())
      return;
    switch (step) {
      case HttpReader::Step::kMore:
        return;
      case HttpReader::Step::kContinue:
        tls_.Write("HTTP/1.1 100 Continue\r\n\r\n", &room_.answers);
        continue;
      case HttpReader::Step::kRequest: {
        const bool keep_alive =
            request.keep_alive && MayKeepAlive() && room_.answers.size() < kMaxAnswers;
        std::shared_ptr<Job> job = room_.handler.Answer(request, keep_alive, answer);
        ends_ = 0;  // the next one has time of its own
        if (job != nullptr) {
          Park(std::move(job));
          return;
        }
        last_answer_ = !keep_alive;
        break;
      }
      case HttpReader::Step::kProblem: {
        const transport::HttpProblem& problem = http_.problem();
        const bool too_large = problem.status == 413 || problem.status == 431;
        room_.counters
            .refusal(too_large ? telemetry::Refusal::kTooLarge : telemetry::Refusal::kMalformed)
            .Add();
        std::string why = problem.text;
        if (problem.status == 413) why += BodyLimit(http_.announced_size(), room_.limits.http.body);
        transport::AppendAnswer(answer, {.status = problem.status,
                                         .content_type = "text/plain; charset=utf-8",
                                         .body = why,
                                         .keep_alive = false});
        last_answer_ = true;
        break;
      }
    }
    tls_.Write(answer, &room_.answers);
    ClearAnswers(answer);
    if (last_answer_) return;
  }
}

bool Connection::RefusesClient() {
  const std::string problem = tls_.WhyUntrusted(*clients_);
  may_post_ = problem.empty();
  if (may_post_) return false;
  room_.counters.refusal(telemetry::Refusal::kTls).Add();
  room_.log.Write(telemetry::Level::kWarning, "a request is refused because of --client-ca",
                  {{"problem", problem}});
  const std::string text = "only the API server may post reviews, and " + problem + "\n";
  transport::HttpAnswer refusal = PlainAnswer(403, text);
  refusal.keep_alive = false;
  std::string answer;
  transport::AppendAnswer(answer, refusal);
  tls_.Write(answer, &room_.answers);
  last_answer_ = true;
  return true;
}

// ---- requests that wait for the API server ------------------------------------------------------

void Connection::Park(std::shared_ptr<Job> job) {
  if (room_.waiting.size() >= kMaxParked) {
    room_.counters.refusal(telemetry::Refusal::kOverload).Add();
    std::string answer;
    transport::AppendAnswer(answer, {.status = 503,
                                     .content_type = "text/plain; charset=utf-8",
                                     .headers = "Retry-After: 1\r\n",
                                     .body = "too many requests are queued\n",
                                     .keep_alive = false});
    tls_.Write(answer, &room_.answers);
    last_answer_ = true;
    return;
  }
  parked_ = std::make_unique<Parked>(Parked{std::move(job), std::string(http_.rest())});
  http_.Discard();  // the job has a copy
  room_.waiting.push_back(this);
}

void Connection::Unpark() {
  if (parked_ == nullptr) return;
  parked_ = nullptr;
  std::erase(room_.waiting, this);
}

void Connection::Resume() {
  if (parked_ == nullptr) return;
  std::string& answer = room_.answer;
  answer.clear();
  const bool keep_alive = parked_->job->request.keep_alive && MayKeepAlive();
  if (!room_.handler.Resume(parked_->job, keep_alive, answer)) return;
  const std::string rest = std::move(parked_->rest);
  Unpark();
  ends_ = 0;
  last_answer_ = !keep_alive;
  tls_.Write(answer, &room_.answers);
  ClearAnswers(answer);
  StartReading();
  if (!last_answer_) OnPlain(rest);
  EndEvent();
}

// Memory for requests that are not complete is shared by all clients.
void Connection::NoteUnfinished() {
  std::size_t size = last_answer_ ? 0 : http_.buffered();
  if (parked_ != nullptr) size += parked_->job->text.size() + parked_->rest.size();
  // Large requests leave the last part of it to ordinary ones.
  const base::ByteBudget& budget = unfinished_.budget();
  const std::size_t reserve = budget.limit() / 16;
  const bool takes_reserve = size > reserve / 16 && size > unfinished_.size() &&
                             size - unfinished_.size() + reserve > budget.available();
  if (!takes_reserve && unfinished_.Resize(size)) return;
  room_.counters.refusal(telemetry::Refusal::kMemory).Add();
  std::string answer;
  transport::AppendAnswer(answer, {.status = 503,
                                   .content_type = "text/plain; charset=utf-8",
                                   .headers = "Retry-After: 1\r\n",
                                   .body = "too many large requests at once\n",
                                   .keep_alive = false});
  tls_.Write(answer, &room_.answers);
  last_answer_ = true;
  unfinished_.Resize(0);
}

// Sends what was said to the current event. What the socket does not take now follows later, and
// nothing is read until then.
void Connection::Flush() {
  std::string& answers = room_.answers;
  auto* stream = reinterpret_cast<uv_stream_t*>(&socket_);
  std::size_t sent = 0;
  if (!answers.empty()) {
    const uv_buf_t buffer = uv_buf_init(answers.data(), static_cast<unsigned>(answers.size()));
    const int result = uv_try_write(stream, &buffer, 1);
    if (result > 0) sent = static_cast<std::size_t>(result);
    if (result < 0 && result != UV_EAGAIN) {
      ClearAnswers(answers);
      Release();
      return;
    }
  }
  if (sent == answers.size()) {
    ClearAnswers(answers);
    if (last_answer_) Finish();
    return;
  }
  auto* write = new Write{{}, std::exchange(answers.erase(0, sent), {})};
  write->request.data = write;
  const uv_buf_t rest = uv_buf_init(write->text.data(), static_cast<unsigned>(write->text.size()));
  uv_read_stop(stream);
  Enter(Stage::kSending);
  const int result = uv_write(&write->request, stream, &rest, 1, [](uv_write_t* done, int status) {
    const std::unique_ptr<Write> owned(static_cast<Write*>(done->data));
    ClearAnswers(owned->text);
    auto* self = static_cast<Connection*>(done->handle->data);
    if (self->stage_ == Stage::kClosed) return;
    if (status != 0) {
      self->Release();
      return;
    }
    if (self->parked_ != nullptr) {
      self->Enter(Stage::kWaiting);
      return;
    }
    self->StartReading();
    if (self->last_answer_) {
      self->Finish();
    } else {
      self->Enter(self->http_.in_request() ? Stage::kRequest : Stage::kIdle);
    }
  });
  if (result == 0) return;
  delete write;
  Release();
}

void Connection::Finish() {
  if (stage_ == Stage::kLingering || stage_ == Stage::kClosed) return;
  Enter(Stage::kLingering);
  auto* request = new uv_shutdown_t;
  const int result = uv_shutdown(request, reinterpret_cast<uv_stream_t*>(&socket_),
                                 [](uv_shutdown_t* done, int) { delete done; });
  if (result == 0) return;
  delete request;
  Release();
}

void Connection::CheckTime(std::uint64_t now, bool closes_idle) {
  if (stage_ == Stage::kWaiting) {
    Resume();
    return;
  }
  const bool is_idle = stage_ == Stage::kIdle;
  const bool is_unwanted = closes_idle || (is_retired() && now >= room_.retired_until);
  if (now < ends_ && !(is_unwanted && is_idle)) return;
  if (!is_idle && stage_ != Stage::kLingering)
    room_.counters.refusal(telemetry::Refusal::kSlowClient).Add();
  Close();
}

void Connection::Close() {
  if (stage_ == Stage::kClosed) return;
  if (stage_ == Stage::kIdle || stage_ == Stage::kRequest) {
    std::string goodbye;
    tls_.Close(&goodbye);
    const uv_buf_t buffer = uv_buf_init(goodbye.data(), static_cast<unsigned>(goodbye.size()));
    if (!goodbye.empty()) uv_try_write(reinterpret_cast<uv_stream_t*>(&socket_), &buffer, 1);
  }
  Release();
}

void Connection::Release() {
  if (stage_ == Stage::kClosed) return;
  stage_ = Stage::kClosed;
  Unpark();
  unfinished_.Resize(0);
  room_.counters.connections.Remove(1);
  room_.connections.back()->place_ = place_;
  std::swap(room_.connections[place_], room_.connections.back());
  room_.connections.pop_back();
  uv_close(reinterpret_cast<uv_handle_t*>(&socket_),
           [](uv_handle_t* handle) { delete static_cast<Connection*>(handle->data); });
}

}  // namespace portcullis::server
