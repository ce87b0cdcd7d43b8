// Sends requests to the admission webhook at a rate of its own (open loop), or as fast as answers
// come (closed loop).
//
//   g++ -O2 -std=c++23 bench/load.cc -o load -lssl -lcrypto
//   load PORT PATH BODIES.jsonl CONNECTIONS RATE COUNT [PID] [EVERY]
//
// RATE is in requests per second; 0: closed loop. Latency counts from the moment at which a request
// was due, so that a server that falls behind cannot hide it. Requests come at random moments
// (exponential gaps, the same ones in each run), each on a connection that is free; an API server
// has as many. COUNT requests are sent. One JSON object on standard output: answers by kind with
// their latency, requests whose answer is of another kind than the first one to the same body,
// broken connections, and with PID the processor time that this process took for each request. With
// EVERY, a line `+` after so many answers.
//
// One thread with epoll: a request costs it about 10 us of processor time beside the TLS of both
// sides.

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <fstream>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <vector>

namespace {

using Clock = std::chrono::steady_clock;
using Time = Clock::time_point;

struct Client {
  int socket = -1;
  SSL* tls = nullptr;
  Time due;              // of the request that is under way
  std::size_t body = 0;  // its number
  std::string answer;    // what came of it so far
  bool busy = false;
};

[[noreturn]] void Fail(const char* what) {
  std::perror(what);
  std::exit(2);
}

void Connect(Client& client, SSL_CTX* context, int port) {
  client.socket = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (::connect(client.socket, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    Fail("connect");
  const int one = 1;
  ::setsockopt(client.socket, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
  client.tls = SSL_new(context);
  SSL_set_fd(client.tls, client.socket);
  if (SSL_connect(client.tls) != 1) Fail("handshake");
}

void Disconnect(Client& client) {
  SSL_free(client.tls);
  ::close(client.socket);
}

// The kind of a complete answer; empty: more must come.
std::string KindOf(std::string_view answer) {
  const std::size_t end = answer.find("\r\n\r\n");
  if (end == std::string_view::npos) return {};
  const std::string_view head = answer.substr(0, end);
  const std::size_t length = head.find("Content-Length: ");
  if (length == std::string_view::npos) return "no length";
  const std::size_t size = std::strtoul(head.data() + length + 16, nullptr, 10);
  if (answer.size() < end + 4 + size) return {};
  const std::string_view body = answer.substr(end + 4);
  if (head.substr(9, 3) != "200") return std::string(head.substr(9, 3));
  if (body.find("\"allowed\":true") == std::string_view::npos) return "refused";
  return body.find("\"patch\"") == std::string_view::npos ? "allowed" : "patched";
}

// /proc counts in ticks of 10 ms, which is too coarse for a short run.
double ProcessorSeconds(const std::string& pid) {
  clockid_t clock{};
  timespec time{};
  if (clock_getcpuclockid(std::stoi(pid), &clock) != 0 || clock_gettime(clock, &time) != 0) {
    std::fprintf(stderr, "cannot read the CPU time of process %s\n", pid.c_str());
    std::exit(1);
  }
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

std::vector<std::string> ReadRequests(const char* file, const std::string& path) {
  std::vector<std::string> out;
  std::ifstream stream(file);
  for (std::string line; std::getline(stream, line);) {
    if (line.empty()) continue;
    out.push_back("POST " + path +
                  " HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: " +
                  std::to_string(line.size()) + "\r\n\r\n" + line);
  }
  if (out.empty()) Fail(file);
  return out;
}

class Load {
 public:
  Load(int port, std::vector<std::string> requests, std::size_t connections, double rate,
       std::size_t count, std::size_t every)
      : port_(port),
        requests_(std::move(requests)),
        rate_(rate),
        count_(count),
        every_(every),
        clients_(connections) {
    context_ = SSL_CTX_new(TLS_client_method());
    // As API servers do it; some machines are configured for curves that take a hundred times as
    // long.
    SSL_CTX_set1_groups_list(context_, "X25519");
    SSL_CTX_clear_mode(context_, SSL_MODE_AUTO_RETRY);  // what is no answer must not block
    epoll_ = ::epoll_create1(0);
    first_.resize(requests_.size());
    for (std::size_t i = 0; i < clients_.size(); ++i) Open(i);
  }

  void Run() {
    start_ = Clock::now();
    Time next = start_;
    std::mt19937_64 random(1);
    std::exponential_distribution<double> gap(rate_ > 0 ? rate_ : 1);
    std::vector<epoll_event> events(256);
    while (done_ < count_) {
      const Time now = Clock::now();
      while (sent_ < count_ && !free_.empty() && (rate_ == 0 || next <= now)) {
        Send(rate_ == 0 ? Clock::now() : next);
        if (rate_ > 0)
          next += std::chrono::nanoseconds(static_cast<std::int64_t>(gap(random) * 1e9));
      }
      timespec wait{1, 0};
      if (sent_ < count_ && rate_ > 0 && !free_.empty()) {
        const auto left = std::max<std::int64_t>(0, (next - Clock::now()).count());
        wait = {left / 1'000'000'000, left % 1'000'000'000};
      }
      const int ready =
          ::epoll_pwait2(epoll_, events.data(), static_cast<int>(events.size()), &wait, nullptr);
      for (int i = 0; i < ready; ++i) Read(events[static_cast<std::size_t>(i)].data.u64);
    }
    seconds_ = std::chrono::duration<double>(Clock::now() - start_).count();
  }

  void Print(double processor) {
    std::printf(
        "{\"requests\": %zu, \"seconds\": %.2f, \"per_second\": %.0f, \"other_kind\": %zu, "
        "\"broken\": %zu, \"late\": %zu, ",
        done_, seconds_, static_cast<double>(done_) / seconds_, other_kind_, broken_, late_);
    if (processor >= 0)
      std::printf("\"cpu_us\": %.1f, ", processor / static_cast<double>(done_) * 1e6);
    std::printf(
        "\"own_cpu_us\": %.1f, \"answers\": {",
        static_cast<double>(std::clock()) / CLOCKS_PER_SEC / static_cast<double>(done_) * 1e6);
    const char* comma = "";
    for (auto& [kind, times] : times_) {
      std::sort(times.begin(), times.end());
      const auto at = [&times = times](double share) {
        return times[static_cast<std::size_t>(share * static_cast<double>(times.size() - 1))];
      };
      std::printf(
          "%s\"%s\": {\"count\": %zu, \"p50_ms\": %.2f, \"p90_ms\": %.2f, \"p99_ms\": %.2f, "
          "\"max_ms\": %.2f}",
          comma, kind.c_str(), times.size(), at(.5), at(.9), at(.99), at(1));
      comma = ", ";
    }
    std::printf("}}\n");
  }

 private:
  void Open(std::size_t number) {
    Client& client = clients_[number];
    Connect(client, context_, port_);
    epoll_event event{};
    event.events = EPOLLIN;
    event.data.u64 = number;
    ::epoll_ctl(epoll_, EPOLL_CTL_ADD, client.socket, &event);
    client.busy = false;
    free_.push_back(number);
  }

  void Send(Time due) {
    Client& client = clients_[free_.back()];
    free_.pop_back();
    client.busy = true;
    client.due = due;
    client.body = sent_++ % requests_.size();
    client.answer.clear();
    late_ += Clock::now() - due > std::chrono::milliseconds(1);
    const std::string& text = requests_[client.body];
    SSL_write(client.tls, text.data(),
              static_cast<int>(text.size()));  // the socket blocks; a failure shows when reading
  }

  void Read(std::size_t number) {
    Client& client = clients_[number];
    char block[16384];
    const int got = SSL_read(client.tls, block, sizeof block);
    if (got <= 0) {
      if (SSL_get_error(client.tls, got) == SSL_ERROR_WANT_READ) return;
      Disconnect(client);
      if (client.busy) {
        ++broken_;
        ++done_;
      } else {
        free_.erase(std::find(free_.begin(), free_.end(), number));
      }
      Open(number);
      return;
    }
    client.answer.append(block, static_cast<std::size_t>(got));
    const std::string kind = KindOf(client.answer);
    if (kind.empty()) return;
    times_[kind].push_back(
        std::chrono::duration<float, std::milli>(Clock::now() - client.due).count());
    std::string& first = first_[client.body];
    if (first.empty()) first = kind;
    other_kind_ += first != kind;
    client.busy = false;
    free_.push_back(number);
    if (++done_ % every_ == 0) {
      std::puts("+");
      std::fflush(stdout);
    }
  }

  const int port_;
  const std::vector<std::string> requests_;
  const double rate_;
  const std::size_t count_;
  const std::size_t every_;
  SSL_CTX* context_ = nullptr;
  int epoll_ = -1;
  std::vector<Client> clients_;
  std::vector<std::size_t> free_;
  std::vector<std::string> first_;  // the kind of the first answer to each body
  std::map<std::string, std::vector<float>> times_;
  std::size_t sent_ = 0, done_ = 0, other_kind_ = 0, broken_ = 0, late_ = 0;
  Time start_;
  double seconds_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc < 7) {
    std::fprintf(stderr,
                 "usage: load PORT PATH BODIES.jsonl CONNECTIONS RATE COUNT [PID] [EVERY]\n");
    return 2;
  }
  std::signal(SIGPIPE, SIG_IGN);
  const std::string pid = argc > 7 ? argv[7] : "";
  Load load(std::atoi(argv[1]), ReadRequests(argv[3], argv[2]), std::strtoul(argv[4], nullptr, 10),
            std::atof(argv[5]), std::strtoul(argv[6], nullptr, 10),
            argc > 8 ? std::strtoul(argv[8], nullptr, 10) : ~std::size_t{0});
  const double before = pid.empty() ? 0 : ProcessorSeconds(pid);
  load.Run();
  load.Print(pid.empty() ? -1 : ProcessorSeconds(pid) - before);
  return 0;
}
