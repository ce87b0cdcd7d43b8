#include "server/client_authority.h"

#include <utility>

#include "base/small_file.h"

namespace portcullis::server {

base::Result<bool> ClientAuthority::Load(const std::string& file, const std::string& name) {
  PC_ASSIGN(std::string text, base::ReadSmallFile(file));
  if (Get() != nullptr && text == text_) return false;
  auto trust = transport::ClientTrust::FromPem(text, name);
  if (!trust.ok()) return base::Error(trust.error().code, file + ": " + trust.error().message);
  text_ = std::move(text);
  const std::lock_guard lock(mutex_);
  trust_ = std::move(trust).value();
  return true;
}

std::shared_ptr<const transport::ClientTrust> ClientAuthority::Get() const {
  const std::lock_guard lock(mutex_);
  return trust_;
}

}  // namespace portcullis::server
