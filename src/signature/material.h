#ifndef PORTCULLIS_SIGNATURE_MATERIAL_H_
#define PORTCULLIS_SIGNATURE_MATERIAL_H_

// A signature and its evidence, read from a cosign layer or a Sigstore bundle. None of it has been
// verified.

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
  std::int64_t index = 0;  // in the tree, which is one shard of a Rekor 1 log
  std::int64_t tree_size = 0;
  std::string root_hash;
  std::vector<std::string> hashes;
  std::string checkpoint;
};

struct LogEntry {
  std::string body;
  std::string kind;  // "hashedrekord/0.0.1", as a bundle declares it; otherwise empty
  std::string log_id;
  std::int64_t index = 0;
  std::int64_t time = 0;  // covered by `promise`, but not by `proof`
  std::string promise;    // the signed entry timestamp
  std::optional<InclusionProof> proof;
};

struct Material {
  bool is_bundle = false;
  bool is_dsse = false;
  // What was signed: `message`, or if `digest_hash` is set, something whose digest that is.
  std::string message;
  const EVP_MD* digest_hash = nullptr;
  std::string payload;        // of a DSSE envelope
  std::string_view envelope;  // the bytes of an attestation layer
  std::vector<std::string> signatures;
  Certificate certificate;
  Certificates intermediates;
  std::vector<LogEntry> entries;
  std::vector<std::string> timestamps;
};

base::Result<Material> ReadSignatureLayer(const CosignLayer& layer);
base::Result<Material> ReadAttestationLayer(const CosignLayer& layer);
// `digest` is that of the artifact, "sha256:HEX".
base::Result<Material> ReadBundle(std::string_view json, std::string_view digest);

// The fields that a signed entry timestamp covers, as Rekor's API writes them.
base::Result<LogEntry> ReadRekorEntry(const doc::Value& fields);
// `decode` reads the hashes: hexadecimal in Rekor's API, base64 in a bundle.
base::Result<InclusionProof> ReadProof(const doc::Value& proof, std::string_view checkpoint_path,
                                       std::string (*decode)(std::string_view));

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_MATERIAL_H_
