#include "transport/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <cstring>
#include <ctime>

namespace portcullis::transport {

// The library reads from and writes to the texts of the current call: nothing is copied in between,
// and an idle connection holds no buffers.
struct StreamBio {
  static int Read(BIO* bio, char* to, std::size_t size, std::size_t* read) {
    auto* stream = static_cast<TlsStream*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    *read = std::min(size, stream->in_.size());
    if (*read == 0) {
      BIO_set_retry_read(bio);
      return 0;
    }
    std::memcpy(to, stream->in_.data(), *read);
    stream->in_.remove_prefix(*read);
    return 1;
  }

  static int Write(BIO* bio, const char* from, std::size_t size, std::size_t* written) {
    auto* stream = static_cast<TlsStream*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    if (stream->out_ != nullptr) stream->out_->append(from, size);
    *written = size;
    return 1;
  }

  static long Control(BIO* /*bio*/, int command, long /*number*/, void* /*pointer*/) {
    return command == BIO_CTRL_FLUSH || command == BIO_CTRL_DUP ? 1 : 0;
  }

  static BIO_METHOD* Method() {
    static BIO_METHOD* const method = [] {
      BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "texts");
      PC_CHECK(made != nullptr);
      BIO_meth_set_read_ex(made, Read);
      BIO_meth_set_write_ex(made, Write);
      BIO_meth_set_ctrl(made, Control);
      return made;
    }();
    return method;
  }
};

namespace {

// Whether a text has no more certificates or keys.
bool IsEndOfPem() {
  const unsigned long last = ERR_peek_last_error();
  return ERR_GET_LIB(last) == ERR_LIB_PEM && ERR_GET_REASON(last) == PEM_R_NO_START_LINE;
}

const char* LastProblem() {
  if (IsEndOfPem()) return "no PEM data found";
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  return reason == nullptr ? "unknown error" : reason;
}

base::Error Unusable(const char* what) {
  return {base::ErrorCode::kInvalid, std::string(what) + ": " + LastProblem()};
}

int ChooseProtocol(SSL* /*ssl*/, const unsigned char** out, unsigned char* out_size,
                   const unsigned char* in, unsigned int in_size, void* /*data*/) {
  static constexpr unsigned char kHttp[] = "\x08http/1.1";
  unsigned char* chosen = nullptr;
  const int found = SSL_select_next_proto(&chosen, out_size, kHttp, sizeof kHttp - 1, in, in_size);
  *out = chosen;
  return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

struct BioFree {
  void operator()(BIO* bio) const { BIO_free(bio); }
};
using Bio = std::unique_ptr<BIO, BioFree>;

Bio OpenText(std::string_view text) {
  return Bio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

std::int64_t EndOf(const X509* certificate) {
  std::tm time{};
  if (ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &time) != 1) return 0;
  return ::timegm(&time);
}

// Takes the server's certificate and those that lead to its root. False: see LastProblem().
bool UseCertificates(SSL_CTX* context, std::string_view text) {
  const Bio bio = OpenText(text);
  X509* own = PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr);
  if (own == nullptr) return false;
  const bool used = SSL_CTX_use_certificate(context, own) == 1;
  X509_free(own);
  if (!used) return false;
  while (X509* next = PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr)) {
    if (SSL_CTX_add0_chain_cert(context, next) != 1) {
      X509_free(next);
      return false;
    }
  }
  return IsEndOfPem();
}

bool UseKey(SSL_CTX* context, std::string_view text) {
  const Bio bio = OpenText(text);
  // Keys with a password are refused, not asked about on a terminal.
  const auto no_password = [](char*, int, int, void*) { return 0; };
  EVP_PKEY* key = PEM_read_bio_PrivateKey(bio.get(), nullptr, no_password, nullptr);
  if (key == nullptr) return false;
  const bool used = SSL_CTX_use_PrivateKey(context, key) == 1;
  EVP_PKEY_free(key);
  return used && SSL_CTX_check_private_key(context) == 1;
}

// Returns how many CAs it has added. The text may go on with one that cannot be read.
int AddAuthorities(X509_STORE* store, std::string_view text) {
  const Bio bio = OpenText(text);
  // Whoever is named here is trusted, also one that others vouch for.
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  int count = 0;
  while (X509* next = PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr)) {
    count += X509_STORE_add_cert(store, next);
    X509_free(next);
  }
  return count;
}

// Empty unless the subject has exactly one common name.
std::string CommonNameOf(const X509* certificate) {
  const X509_NAME* subject = X509_get_subject_name(certificate);
  const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0 || X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0) return {};
  unsigned char* text = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
  if (size < 0) return {};
  std::string out(reinterpret_cast<const char*>(text), static_cast<std::size_t>(size));
  OPENSSL_free(text);
  return out;
}

}  // namespace

base::Result<std::shared_ptr<const TlsIdentity>> TlsIdentity::FromPem(std::string_view certificates,
                                                                      std::string_view key) {
  // The machine's configuration may name modules, which a static executable must not load.
  InitializeTls();
  ERR_clear_error();
  SSL_CTX* context = SSL_CTX_new(TLS_server_method());
  if (context == nullptr) return Unusable("TLS cannot be used");
  std::shared_ptr<TlsIdentity> out(new TlsIdentity(context));
  constexpr const char* kCiphers =
      "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:"
      "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305";
  if (SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) != 1 ||
      SSL_CTX_set_cipher_list(context, kCiphers) != 1) {
    return Unusable("TLS cannot be used");
  }
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION |
                                   SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_PRIORITIZE_CHACHA);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_alpn_select_cb(context, ChooseProtocol, nullptr);
  if (!UseCertificates(context, certificates)) return Unusable("the certificate cannot be used");
  ERR_clear_error();
  if (!UseKey(context, key)) return Unusable("the key cannot be used");
  out->expires_ = EndOf(SSL_CTX_get0_certificate(context));
  return std::shared_ptr<const TlsIdentity>(std::move(out));
}

void InitializeTls() { OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr); }

TlsIdentity::~TlsIdentity() { SSL_CTX_free(context_); }

base::Result<std::shared_ptr<const TlsTrust>> TlsTrust::FromPem(std::string_view authorities,
                                                                std::string_view certificate,
                                                                std::string_view key) {
  InitializeTls();
  ERR_clear_error();
  SSL_CTX* context = SSL_CTX_new(TLS_client_method());
  if (context == nullptr) return Unusable("TLS cannot be used");
  std::shared_ptr<const TlsTrust> out(new TlsTrust(context));
  if (SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) != 1) {
    return Unusable("TLS cannot be used");
  }
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  if (!authorities.empty()) {
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
    if (AddAuthorities(SSL_CTX_get_cert_store(context), authorities) == 0)
      return Unusable("the CA certificate cannot be used");
    ERR_clear_error();
  }
  if (!certificate.empty()) {
    if (!UseCertificates(context, certificate)) return Unusable("the certificate cannot be used");
    ERR_clear_error();
    if (!UseKey(context, key)) return Unusable("the key cannot be used");
  }
  return out;
}

TlsTrust::~TlsTrust() { SSL_CTX_free(context_); }

base::Result<std::shared_ptr<const ClientTrust>> ClientTrust::FromPem(std::string_view authorities,
                                                                      std::string name) {
  InitializeTls();
  ERR_clear_error();
  X509_STORE* store = X509_STORE_new();
  if (store == nullptr) return Unusable("TLS cannot be used");
  std::shared_ptr<const ClientTrust> out(new ClientTrust(store, std::move(name)));
  if (AddAuthorities(store, authorities) == 0 || !IsEndOfPem())
    return Unusable("the CA certificate cannot be used");
  return out;
}

ClientTrust::~ClientTrust() { X509_STORE_free(store_); }

TlsStream::TlsStream(const TlsIdentity& identity) : TlsStream(identity.context_) {
  SSL_set_accept_state(ssl_);
}

TlsStream::TlsStream(const TlsTrust& trust, const std::string& host) : TlsStream(trust.context_) {
  SSL_set_connect_state(ssl_);
  if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl_), host.c_str()) == 1) return;
  PC_CHECK(SSL_set1_host(ssl_, host.c_str()) == 1);
  // What SSL_set_tlsext_host_name does, which is a macro with a C cast.
  SSL_ctrl(ssl_, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
           const_cast<char*>(host.c_str()));
}

TlsStream::TlsStream(ssl_ctx_st* context) : ssl_(SSL_new(context)) {
  BIO* bio = BIO_new(StreamBio::Method());
  PC_CHECK(ssl_ != nullptr && bio != nullptr);
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_, bio, bio);
}

TlsStream::~TlsStream() { SSL_free(ssl_); }

void TlsStream::AskForCertificate() {
  SSL_set_verify(ssl_, SSL_VERIFY_PEER, [](int /*is_valid*/, X509_STORE_CTX*) { return 1; });
}

// The handshake has shown that the client has the key of its certificate.
std::string TlsStream::WhyUntrusted(const ClientTrust& trust) const {
  X509* certificate = SSL_get0_peer_certificate(ssl_);
  if (certificate == nullptr) return "the client shows no certificate";
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  PC_CHECK(check != nullptr && X509_STORE_CTX_init(check.get(), trust.store_, certificate,
                                                   SSL_get_peer_cert_chain(ssl_)) == 1);
  PC_CHECK(X509_STORE_CTX_set_default(check.get(), "ssl_client") == 1);
  constexpr int kRefusesSha1 = 1;
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(check.get()), kRefusesSha1);
  if (X509_verify_cert(check.get()) != 1)
    return std::string("the client's certificate is not accepted: ") +
           X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()));
  const std::string name = CommonNameOf(certificate);
  if (!name.empty() && name == trust.name_) return {};
  return "the client's certificate is for \"" + name + "\", which is not the expected name";
}

void TlsStream::Note(int result) {
  switch (SSL_get_error(ssl_, result)) {
    case SSL_ERROR_NONE:
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE:
      if (state_ == State::kHandshake && SSL_is_init_finished(ssl_) == 1) state_ = State::kOpen;
      break;
    case SSL_ERROR_ZERO_RETURN:
      state_ = State::kClosed;
      break;
    default:
      state_ = State::kBroken;
      problem_ = LastProblem();
      break;
  }
}

std::size_t TlsStream::Read(char* buffer, std::size_t size, std::string* out) {
  if (state_ == State::kClosed || state_ == State::kBroken) return 0;
  out_ = out;
  std::size_t total = 0;
  // One call gives at most one record.
  while (total < size) {
    // OpenSSL would allocate a buffer only to find that nothing has arrived.
    if (state_ == State::kOpen && in_.empty() && SSL_has_pending(ssl_) == 0) break;
    ERR_clear_error();
    std::size_t got = 0;
    const int result = SSL_read_ex(ssl_, buffer + total, size - total, &got);
    total += got;
    if (result == 1) continue;
    Note(result);
    break;
  }
  out_ = nullptr;
  return total;
}

bool TlsStream::Write(std::string_view text, std::string* out) {
  if (state_ == State::kBroken) return false;
  if (text.empty()) return true;
  out_ = out;
  ERR_clear_error();
  std::size_t written = 0;
  const int result = SSL_write_ex(ssl_, text.data(), text.size(), &written);
  if (result != 1) Note(result);
  out_ = nullptr;
  return result == 1;
}

void TlsStream::Close(std::string* out) {
  if (state_ == State::kBroken || state_ == State::kHandshake) return;
  out_ = out;
  ERR_clear_error();
  SSL_shutdown(ssl_);
  out_ = nullptr;
}

std::string RefusalOf(const TlsIdentity& identity, const TlsTrust& trust, const std::string& host) {
  TlsStream server(identity);
  TlsStream client(trust, host);
  std::string to_server;
  std::string to_client;
  // One talks after the other until both agree or one breaks off.
  constexpr int kMostTurns = 10;
  const auto turn = [](TlsStream& stream, std::string& from, std::string& to) {
    char buffer[256];
    const std::string bytes = std::exchange(from, {});
    stream.Feed(bytes);
    while (stream.Read(buffer, sizeof buffer, &to) != 0) {
    }
  };
  for (int i = 0; i < kMostTurns && client.state() == TlsStream::State::kHandshake; ++i) {
    turn(client, to_client, to_server);
    turn(server, to_server, to_client);
  }
  if (client.state() == TlsStream::State::kOpen) return {};
  const char* problem = client.problem();
  return *problem != '\0' ? problem : "the TLS handshake failed";
}

}  // namespace portcullis::transport
