#include "server/identity.h"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <vector>

#include "base/small_file.h"
#include "functions/self_signed.h"

namespace portcullis::server {

base::Result<void> IdentityFiles::Load() {
  if (certificate_file_.empty()) return {};
  PC_ASSIGN(const std::string certificate, base::ReadSmallFile(certificate_file_));
  PC_ASSIGN(const std::string key, base::ReadSmallFile(key_file_));
  std::string text = certificate + '\n' + key;
  if (text == seen_) return {};
  auto identity = transport::TlsIdentity::FromPem(certificate, key);
  if (!identity.ok()) {
    base::Error error = identity.TakeError();
    error.message = certificate_file_ + ", " + key_file_ + ": " + error.message;
    return error;
  }
  const bool is_first = seen_.empty();
  seen_ = std::move(text);
  if (state_.registration.wanted) {
    state_.identity.Offer(std::move(identity).value());
  } else {
    state_.identity.Set(std::move(identity).value());
  }
  if (!is_first) state_.log.Write(telemetry::Level::kInfo, "loaded the new certificate");
  return {};
}

base::Result<void> MakeOwnIdentity(const std::string& address, const std::string& file,
                                   ServerState& state) {
  constexpr std::chrono::hours kLife(24 * 365);
  std::vector<std::string> names = {"localhost", "127.0.0.1", "::1"};
  char host[256] = {};
  if (::gethostname(host, sizeof host - 1) == 0 && *host != '\0') names.emplace_back(host);
  names.push_back(address);
  PC_ASSIGN(const functions::KeyPair pair, functions::MakeSelfSigned(names, kLife));
  PC_ASSIGN(auto identity, transport::TlsIdentity::FromPem(pair.certificate, pair.key));
  state.identity.Set(std::move(identity));
  if (file.empty()) return {};
  std::FILE* out = std::fopen(file.c_str(), "wbe");
  if (out == nullptr) return base::FileError(file);
  const bool written = std::fwrite(pair.certificate.data(), 1, pair.certificate.size(), out) ==
                       pair.certificate.size();
  if (std::fclose(out) != 0 || !written) return base::FileError(file);
  return {};
}

}  // namespace portcullis::server
