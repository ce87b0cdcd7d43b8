#ifndef PORTCULLIS_NET_LOOPBACK_FIXTURE_H_
#define PORTCULLIS_NET_LOOPBACK_FIXTURE_H_

// An HTTP server for unit tests, on a thread of its own.

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <string>
#include <thread>

#include "base/error.h"

namespace portcullis::net {

// Answers every connection with the same response.
class LoopbackServer {
 public:
  explicit LoopbackServer(const std::string& head, const std::string& body = "") {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    PC_CHECK(::bind(socket_, reinterpret_cast<sockaddr*>(&address), size) == 0 &&
             ::listen(socket_, 8) == 0);
    ::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size);
    port = std::to_string(ntohs(address.sin_port));
    thread_ = std::thread([this, text = "HTTP/1.0 " + head + "\r\n\r\n" + body] {
      while (!is_stopped_) {
        // Poll with a timeout, because shutdown() ends a waiting accept() only on Linux.
        pollfd waiting{socket_, POLLIN, 0};
        if (::poll(&waiting, 1, 10) <= 0) continue;
        const int client = ::accept(socket_, nullptr, nullptr);
        ++connections;
        char request[4096];
        if (::read(client, request, sizeof request) > 0)
          ::send(client, text.data(), text.size(), MSG_NOSIGNAL);
        ::close(client);
      }
    });
  }
  ~LoopbackServer() {
    is_stopped_ = true;
    thread_.join();
    ::close(socket_);
  }

  std::string port;
  std::atomic<int> connections{0};

 private:
  const int socket_ = ::socket(AF_INET, SOCK_STREAM, 0);
  std::atomic<bool> is_stopped_{false};
  std::thread thread_;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_LOOPBACK_FIXTURE_H_
