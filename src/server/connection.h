#ifndef PORTCULLIS_SERVER_CONNECTION_H_
#define PORTCULLIS_SERVER_CONNECTION_H_

// One client on a loop: moves bytes between a socket, TLS, HTTP and the Handler, and gives up on
// clients that are slow or talk nonsense.
//
// A connection owns itself: it is there from Open until the loop has closed its socket. Everything
// happens on the thread of the loop.

#include <uv.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "server/handler.h"
#include "transport/http.h"
#include "transport/tls.h"

namespace portcullis::server {

class Connection;

struct ClientLimits {
  transport::HttpLimits http;
  // For a handshake, for a whole request, and for taking an answer.
  std::chrono::milliseconds patience{10'000};
  std::chrono::milliseconds idle{300'000};  // between requests
};

// What the connections of a loop share.
struct Room {
  Room(ServerState& state, std::size_t loop, const ClientLimits& the_limits,
       std::chrono::nanoseconds max_wait, std::function<void()> wake)
      : limits(the_limits),
        counters(*state.loops[loop]),
        bodies(state.bodies),
        log(state.log),
        handler(state, loop, max_wait, std::move(wake)) {}

  const ClientLimits limits;
  telemetry::LoopCounters& counters;
  base::ByteBudget& bodies;
  telemetry::Log& log;
  Handler handler;
  std::vector<Connection*> connections;
  std::vector<Connection*> waiting;  // those of them whose request is a job
  // Answers tell clients to open another connection, to another server.
  bool says_goodbye = false;

  // Who may post reviews. If it is null, everybody may.
  std::shared_ptr<const transport::ClientTrust> clients;
  // Connections from before the last change of `clients` are retired: each ends with its next
  // answer, or when it is idle after this time of the loop.
  std::uint64_t retired_until = 0;

  // Sets `clients`. `now` is the time of the loop.
  void TrustClients(std::shared_ptr<const transport::ClientTrust> trust, std::uint64_t now);
  // Around the loop's look at what has come.
  void GoToSleep();
  void WakeUp();

  std::array<char, std::size_t{64} << 10> received;  // by the current event
  std::array<char, std::size_t{64} << 10> plain;     // the same without TLS
  std::string answer;                                // to one request
  std::string answers;                               // to the current event, with TLS

 private:
  std::chrono::steady_clock::time_point asleep_since_;
  bool awake_ = false;
  std::size_t events_ = 0;  // since then
};

class Connection {
 public:
  // Takes the socket.
  static void Open(Room& room, uv_loop_t* loop, int socket, const transport::TlsIdentity& identity);

  // Closes when the client's time is over, or, if idle ones are to go, when no request and no
  // answer is under way. `now` is that of the loop.
  void CheckTime(std::uint64_t now, bool closes_idle);
  // Says goodbye and closes at once.
  void Close();
  // Answers the request that waits, if what it waits for is there.
  void Resume();

 private:
  enum class Stage : std::uint8_t {
    kHandshake,
    kIdle,
    kRequest,    // a part of one came
    kWaiting,    // for the API server or a worker
    kSending,    // the client must take the answer first
    kLingering,  // everything is said; what the client still sends is thrown away
    kClosed,
  };

  Connection(Room& room, const transport::TlsIdentity& identity);
  ~Connection() = default;

  // A request that waits, and what came behind it.
  struct Parked {
    std::shared_ptr<Job> job;
    std::string rest;
  };

  void StartReading();
  void EndEvent();
  void Park(std::shared_ptr<Job> job);
  void Unpark();
  void OnRead(ssize_t size);
  void OnPlain(std::string_view text);
  // Answers with 403 and returns true if the client may not post reviews.
  bool RefusesClient();
  bool is_retired() const { return clients_ != room_.clients; }
  bool MayKeepAlive() const { return !room_.says_goodbye && !is_retired(); }
  void Enter(Stage stage);
  void Flush();
  void Finish();
  void NoteUnfinished();
  void Release();
  std::uint64_t Now() const;

  Room& room_;
  uv_tcp_t socket_;
  transport::TlsStream tls_;
  transport::HttpReader http_;
  // Room::clients as it was when the connection began.
  const std::shared_ptr<const transport::ClientTrust> clients_;
  bool may_post_;                   // false until the client's certificate has been accepted
  std::unique_ptr<Parked> parked_;  // null: none waits
  Stage stage_ = Stage::kHandshake;
  bool last_answer_ = false;  // nothing more is read
  std::uint64_t ends_ = 0;    // the client's time, in milliseconds of the loop
  base::ByteBudget::Share unfinished_{room_.bodies};
  std::size_t place_ = 0;  // in room_.connections
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CONNECTION_H_
