#ifndef PORTCULLIS_SIGNATURE_MATERIAL_H_
#define PORTCULLIS_SIGNATURE_MATERIAL_H_

// Reads a signature, with its certificates, log entries and timestamps, from a cosign layer or a
// Sigstore bundle. Nothing is verified here.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "signature/chain.h"
#include "signature/verifier.h"

namespace portcullis::signature {

// The most signatures, log entries or timestamps in one document.
inline constexpr std::size_t kMostItems = 32;

struct InclusionProof {
  // The entry's index in the Merkle tree. In Rekor 1, the tree is only one shard of the log.
  std::int64_t index = 0;
  std::int64_t tree_size = 0;
  std::string root_hash;
  std::vector<std::string> hashes;
  std::string checkpoint;
};

struct LogEntry {
  std::string body;
  // The kind that a bundle declares for the entry, such as "hashedrekord/0.0.1". It is empty for
  // entries from other sources.
  std::string kind;
  std::string log_id;
  std::int64_t index = 0;
  // When the entry was logged, in seconds since 1970. `promise` signs this time, but `proof` does
  // not.
  std::int64_t time = 0;
  std::string promise;  // the signed entry timestamp
  std::optional<InclusionProof> proof;
};

struct Material {
  bool is_bundle = false;
  bool is_dsse = false;
  // `message` holds the signed bytes. If `digest_hash` is set, it holds only their digest under
  // that hash.
  std::string message;
  const EVP_MD* digest_hash = nullptr;
  std::string payload;        // the payload of a DSSE envelope
  std::string_view envelope;  // the bytes of an attestation layer
  std::vector<std::string> signatures;
  Certificate certificate;
  Certificates intermediates;
  std::vector<LogEntry> entries;
  std::vector<std::string> timestamps;
};

base::Result<Material> ReadSignatureLayer(const CosignLayer& layer);
base::Result<Material> ReadAttestationLayer(const CosignLayer& layer);
// Reads a Sigstore bundle. `digest` is the digest of the signed artifact, in the form "sha256:HEX".
base::Result<Material> ReadBundle(std::string_view json, std::string_view digest);

// Reads the fields of a log entry that a signed entry timestamp covers, in the format of Rekor's
// API.
base::Result<LogEntry> ReadRekorEntry(const doc::Value& fields);
// Reads an inclusion proof. `decode` decodes its hashes, which are hexadecimal in Rekor's API and
// base64 in a bundle.
base::Result<InclusionProof> ReadProof(const doc::Value& proof, std::string_view checkpoint_path,
                                       std::string (*decode)(std::string_view));

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_MATERIAL_H_
