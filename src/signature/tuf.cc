// Downloads Sigstore's trusted root from a mirror and verifies it, following the client workflow in
// section 5 of the specification of The Update Framework (TUF).

#include "signature/tuf.h"

#include <algorithm>
#include <initializer_list>
#include <vector>

#include "go/text.h"
#include "go/url.h"
#include "signature/decode.h"
#include "signature/keys.h"
#include "signature/tuf_metadata.h"

namespace portcullis::signature {
namespace {

constexpr int kMostRootRotations = 256;
constexpr std::size_t kLargestTufFile = std::size_t{5} << 20;

// Returns the entry for the file `name` in the map `field` of the metadata `parent`.
base::Result<doc::Value> ListedFile(const TufMetadata& parent, std::string_view field,
                                    std::string_view name) {
  const doc::Value* listing = At(parent.fields, field).Find(name);
  if (listing == nullptr) return Invalid(parent.role + ".json does not list " + Printable(name));
  return *listing;
}

base::Result<void> CheckLengthAndHashes(const std::string& content, const doc::Value& listing) {
  PC_ASSIGN(const std::int64_t length, CountAt(listing, "length"));
  if (!At(listing, "length").is_null() && length != std::ssize(content)) {
    return Invalid("wrong length");
  }
  const doc::Value hashes = At(listing, "hashes");
  if (hashes.is_null()) return {};
  if (!hashes.is_map()) return Invalid("hashes must be an object");
  for (const doc::MapEntry& entry : hashes.as_map()) {
    const EVP_MD* hash = HashNamed(entry.key.as_string());
    if (hash == nullptr) return Invalid("unsupported hash " + Printable(entry.key.as_string()));
    if (FromHex(TextAt(entry.value, "")) != Digest(content, hash)) return Invalid("wrong hash");
  }
  return {};
}

class TufUpdate {
 public:
  TufUpdate(std::string_view mirror, std::int64_t now, const Fetch& fetch)
      : mirror_(mirror), now_(now), fetch_(fetch) {
    if (!mirror_.ends_with('/')) mirror_ += '/';
  }

  base::Result<TufTarget> Run(const TufState& trusted, std::string_view name) {
    PC_ASSIGN(root_, ParseTufMetadata(trusted.root, "root", arena_));
    PC_TRY(CheckThreshold(root_, root_));
    PC_TRY(RotateRoot());
    PC_TRY(CheckFresh(root_));
    PC_ASSIGN(const TufMetadata timestamp, Load("timestamp", "timestamp.json", {}));
    PC_ASSIGN(const TufMetadata snapshot, LoadListed("snapshot", timestamp));
    // The stored metadata is used to detect rollbacks only while the current root still trusts its
    // keys. So a repository can recover by revoking keys after an attacker has published very high
    // versions.
    const auto old_timestamp = Authentic(trusted.timestamp, "timestamp");
    const auto old_snapshot = Authentic(trusted.snapshot, "snapshot");
    if (old_timestamp.ok() && old_snapshot.ok()) {
      PC_TRY(CheckNoRollback(*old_timestamp, timestamp));
      PC_TRY(CheckNoRollback(*old_snapshot, snapshot));
    }
    PC_ASSIGN(const TufMetadata targets, LoadListed("targets", snapshot));
    TufTarget out{
        {},
        std::min({root_.expires_unix_seconds, timestamp.expires_unix_seconds,
                  snapshot.expires_unix_seconds, targets.expires_unix_seconds}),
        {std::string(root_.text), std::string(timestamp.text), std::string(snapshot.text)}};
    if (name != kTrustedRootTarget || ListedFile(targets, "targets", name).ok()) {
      PC_ASSIGN(out.content, DownloadTarget(targets, name));
      return out;
    }
    PemTargets& pem = out.pem.emplace();
    PC_ASSIGN(pem.certificate_authorities, DownloadPem(targets, "fulcio",
                                                       {"fulcio.crt.pem", "fulcio_v1.crt.pem",
                                                        "fulcio_intermediate_v1.crt.pem"}));
    PC_ASSIGN(pem.rekor_logs, DownloadPem(targets, "rekor", {"rekor.pub"}));
    PC_ASSIGN(pem.ct_logs, DownloadPem(targets, "ctfe", {"ctfe.pub"}));
    return out;
  }

 private:
  // Downloads a file from the mirror and checks it against `listing`. Status 403 counts as "not
  // found", because object stores send it for a missing file.
  base::Result<std::string> Download(const std::string& path, const doc::Value& listing) const {
    auto response = Within(path, fetch_({.url = mirror_ + path, .max_bytes = kLargestTufFile}));
    if (!response.ok()) {
      const bool is_blocked = response.error().code == base::ErrorCode::kForbidden;
      return is_blocked ? response.TakeError() : Unavailable(response.error().message);
    }
    if (const int status = response->status; status != 200) {
      return base::Error(
          status == 404 || status == 403 ? base::ErrorCode::kNotFound : base::ErrorCode::kIo,
          path + ": status " + std::to_string(status));
    }
    PC_TRY(Within(path, CheckLengthAndHashes(response->body, listing)));
    return std::move(response->body);
  }

  // Parses the metadata of `role`, and checks its signatures against the current root.
  base::Result<TufMetadata> Authentic(std::string_view text, const std::string& role) {
    PC_ASSIGN(TufMetadata metadata, ParseTufMetadata(text, role, arena_));
    PC_TRY(CheckThreshold(metadata, root_));
    return metadata;
  }

  base::Result<void> RotateRoot() {
    for (int i = 0; i < kMostRootRotations; ++i) {
      const std::string path = std::to_string(root_.version + 1) + ".root.json";
      const auto text = Download(path, {});
      if (!text.ok() && text.error().code == base::ErrorCode::kNotFound) return {};
      if (!text.ok()) return text.error();
      PC_ASSIGN(const TufMetadata next, Authentic(*text, "root"));
      PC_TRY(CheckThreshold(next, next));
      if (next.version != root_.version + 1) return Invalid(path + " has the wrong version");
      root_ = next;
    }
    return Invalid("too many new versions of root.json");
  }

  base::Result<void> CheckFresh(const TufMetadata& metadata) const {
    if (now_ < metadata.expires_unix_seconds) return {};
    // An expired root is a definite error and not an outage: a root that the mirror cannot update
    // usually belongs to another repository.
    return (metadata.role == "root" ? Invalid : Unavailable)(
        metadata.role + ".json expired on " + TimeText(metadata.expires_unix_seconds));
  }

  static base::Result<void> CheckNoRollback(const TufMetadata& old, const TufMetadata& current) {
    if (current.version < old.version) return Invalid(current.role + ".json was rolled back");
    const doc::Value files = At(old.fields, "meta");
    if (!files.is_map()) return {};
    for (const doc::MapEntry& file : files.as_map()) {
      PC_ASSIGN(const doc::Value listing, ListedFile(current, "meta", file.key.as_string()));
      if (CountAt(listing, "version").value_or(0) < CountAt(file.value, "version").value_or(0)) {
        return Invalid(Printable(file.key.as_string()) + " was rolled back");
      }
    }
    return {};
  }

  // Returns the prefix for a file name. If the repository uses consistent snapshots, each name
  // starts with a version or a hash and a dot.
  std::string Prefix(const std::string& prefix) const {
    const doc::Value consistent = At(root_.fields, "consistent_snapshot");
    return consistent.is_bool() && consistent.as_bool() ? prefix + "." : "";
  }

  base::Result<TufMetadata> Load(const std::string& role, const std::string& path,
                                 const doc::Value& listing) {
    PC_ASSIGN(const std::string text, Download(path, listing));
    PC_ASSIGN(TufMetadata metadata, Authentic(text, role));
    PC_TRY(CheckFresh(metadata));
    return metadata;
  }

  base::Result<TufMetadata> LoadListed(const std::string& role, const TufMetadata& parent) {
    const std::string name = role + ".json";
    PC_ASSIGN(const doc::Value listing, ListedFile(parent, "meta", name));
    PC_ASSIGN(const std::int64_t version, CountAt(listing, "version"));
    PC_ASSIGN(TufMetadata metadata, Load(role, Prefix(std::to_string(version)) + name, listing));
    if (metadata.version != version) return Invalid(name + " has the wrong version");
    return metadata;
  }

  base::Result<std::string> DownloadTarget(const TufMetadata& targets,
                                           std::string_view name) const {
    PC_ASSIGN(const doc::Value listing, ListedFile(targets, "targets", name));
    std::string_view hash = TextAt(listing, "hashes.sha256");
    if (hash.empty()) hash = TextAt(listing, "hashes.sha512");
    if (FromHex(hash).empty() || At(listing, "length").is_null()) {
      return Invalid("targets.json lacks the length or hash of " + std::string(name));
    }
    std::string path = "targets/" + go::UrlEscape(name, go::UrlPart::kPath);
    return Download(path.insert(path.rfind('/') + 1, Prefix(std::string(hash))), listing);
  }

  // Downloads and concatenates the targets whose `custom.sigstore.usage` is `usage`. If there are
  // none, it takes the targets whose names are in `usual`.
  base::Result<std::string> DownloadPem(const TufMetadata& targets, std::string_view usage,
                                        std::initializer_list<std::string_view> usual) const {
    const doc::Value listed = At(targets.fields, "targets");
    if (!listed.is_map()) return std::string();
    std::vector<std::string_view> marked;
    std::vector<std::string_view> named;
    for (const auto& [name, listing] : listed.as_map()) {
      if (go::ToLower(TextAt(listing, "custom.sigstore.usage")) == usage)
        marked.push_back(name.as_string());
      if (std::ranges::count(usual, name.as_string()) != 0) named.push_back(name.as_string());
    }
    std::string out;
    for (const std::string_view name : marked.empty() ? named : marked) {
      PC_ASSIGN(const std::string content, DownloadTarget(targets, name));
      out.append(content).append("\n");
    }
    return out;
  }

  std::string mirror_;
  const std::int64_t now_;
  const Fetch& fetch_;
  base::Arena arena_;
  TufMetadata root_;
};

}  // namespace

std::string_view SigstoreTufRoot() {
  return
#include "signature/sigstore_root.inc"
      ;
}

base::Result<TufTarget> FetchTufTarget(std::string_view mirror, const TufState& trusted,
                                       std::string_view name, std::int64_t now,
                                       const Fetch& fetch) {
  if (mirror.find_first_of("?#") != std::string_view::npos) {
    return Invalid("the TUF mirror's URL must not have a query or fragment");
  }
  const ErrorQueueGuard guard;
  return Within("TUF", TufUpdate(mirror, now, fetch).Run(trusted, name));
}

}  // namespace portcullis::signature
