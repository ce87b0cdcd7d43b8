#ifndef PORTCULLIS_TRANSPORT_TLS_H_
#define PORTCULLIS_TRANSPORT_TLS_H_

// Both sides of TLS without a socket: bytes of the peer go in, readable text and bytes for
// the peer come out. Nothing here waits or does any I/O.
//
//   TlsStream stream(identity);
//   stream.Feed(from_peer);                              // borrowed until Read() gives 0
//   while (const std::size_t size = stream.Read(buffer, &to_peer)) Use({buffer, size});
//   stream.Write("HTTP/1.1 200 OK...", &to_peer);
//
// TLS 1.2 and 1.3 with authenticated ciphers only. Of application protocols `http/1.1` is spoken;
// a client that wants only others is refused. Sessions are not resumed: clients of a webhook keep
// their connections.
//
// A client's stream begins by itself: the first Read() gives nothing and leaves the greeting in
// `to_peer`. What is written before state() is kOpen is refused.
//
// TlsIdentity, TlsTrust and ClientTrust are immutable and may be shared by threads; a TlsStream
// belongs to one thread.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/error.h"

extern "C" {
struct ssl_ctx_st;
struct ssl_st;
struct x509_store_st;
}

namespace portcullis::transport {

// Starts OpenSSL without the host's configuration file. Call it before another library does.
void InitializeTls();

// A certificate with its key, as the server shows them.
class TlsIdentity {
 public:
  // `certificates` is the PEM text of the server's own certificate, followed by those between it
  // and the root. Error: the texts cannot be read, or the key is that of another certificate.
  static base::Result<std::shared_ptr<const TlsIdentity>> FromPem(std::string_view certificates,
                                                                  std::string_view key);
  ~TlsIdentity();
  TlsIdentity(const TlsIdentity&) = delete;
  TlsIdentity& operator=(const TlsIdentity&) = delete;

  // When the certificate ends, in seconds since 1970.
  std::int64_t expires() const { return expires_; }

 private:
  friend class TlsStream;
  explicit TlsIdentity(ssl_ctx_st* context) : context_(context) {}

  ssl_ctx_st* context_;
  std::int64_t expires_ = 0;
};

// What a client needs: whom it trusts, and who it is itself, if servers ask for that.
class TlsTrust {
 public:
  // PEM texts. `authorities` are those that may vouch for a server; without them any server is
  // taken for the right one. `certificate` and `key` may be empty.
  static base::Result<std::shared_ptr<const TlsTrust>> FromPem(std::string_view authorities,
                                                               std::string_view certificate,
                                                               std::string_view key);
  ~TlsTrust();
  TlsTrust(const TlsTrust&) = delete;
  TlsTrust& operator=(const TlsTrust&) = delete;

 private:
  friend class TlsStream;
  explicit TlsTrust(ssl_ctx_st* context) : context_(context) {}

  ssl_ctx_st* context_;
};

// The clients that a server trusts: those with a certificate from certain CAs for one common name.
class ClientTrust {
 public:
  // `authorities` is the PEM text of at least one CA.
  static base::Result<std::shared_ptr<const ClientTrust>> FromPem(std::string_view authorities,
                                                                  std::string name);
  ~ClientTrust();
  ClientTrust(const ClientTrust&) = delete;
  ClientTrust& operator=(const ClientTrust&) = delete;

 private:
  friend class TlsStream;
  ClientTrust(x509_store_st* store, std::string name) : store_(store), name_(std::move(name)) {}

  x509_store_st* store_;
  std::string name_;
};

class TlsStream {
 public:
  enum class State : std::uint8_t {
    kHandshake,
    kOpen,
    kClosed,  // the peer said goodbye
    kBroken,  // what came is no TLS, or not for us; see problem()
  };

  // The server's side.
  explicit TlsStream(const TlsIdentity& identity);
  // The client's side of a connection to `host`, a name or an address that must stand in the
  // server's certificate.
  TlsStream(const TlsTrust& trust, const std::string& host);
  ~TlsStream();
  TlsStream(const TlsStream&) = delete;
  TlsStream& operator=(const TlsStream&) = delete;

  // Makes the server's side ask for a client certificate. Call it before the first Read(). The
  // handshake succeeds with any certificate, and without one.
  void AskForCertificate();
  // Returns why `trust` does not accept the client, or an empty string. The handshake must be over.
  std::string WhyUntrusted(const ClientTrust& trust) const;

  // The next bytes of the peer. They must stay where they are until Read() gives 0.
  void Feed(std::string_view bytes) { in_ = bytes; }
  // Text of the peer, at most `size` bytes; 0 when there is no more for now. Appends to `out` what
  // the protocol itself has to say.
  std::size_t Read(char* buffer, std::size_t size, std::string* out);
  // Appends `text` to `out` as the peer can read it. False: the connection is broken.
  bool Write(std::string_view text, std::string* out);
  // Says goodbye.
  void Close(std::string* out);

  State state() const { return state_; }
  // Why the connection is broken, in the words of the library.
  const char* problem() const { return problem_; }

 private:
  friend struct StreamBio;
  explicit TlsStream(ssl_ctx_st* context);
  void Note(int result);

  ssl_st* ssl_;
  std::string_view in_;         // of the peer, not yet read
  std::string* out_ = nullptr;  // set during a call
  State state_ = State::kHandshake;
  const char* problem_ = "";
};

// Why a client that trusts `trust` breaks off when the server that it takes for `host` shows
// `identity`; empty: it does not.
std::string RefusalOf(const TlsIdentity& identity, const TlsTrust& trust, const std::string& host);

}  // namespace portcullis::transport

#endif  // PORTCULLIS_TRANSPORT_TLS_H_
