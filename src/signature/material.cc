// Reads a signature and its evidence (certificates, transparency log entries and timestamps) from a
// cosign layer or a Sigstore bundle, without verifying anything. DSSE is the signed envelope around
// an attestation, and Rekor is Sigstore's transparency log.

#include "signature/material.h"

#include "signature/decode.h"

namespace portcullis::signature {
namespace {

// Returns the list at `path`, which may be absent. Fails if it is not a list or has more than
// kMostItems items.
base::Result<std::span<const doc::Value>> BoundedItems(const doc::Value& owner,
                                                       const std::string& path) {
  const doc::Value list = At(owner, path);
  if (list.is_null()) return std::span<const doc::Value>();
  if (!list.is_list() || list.size() > kMostItems) {
    return Invalid(path + " must be a list of at most " + std::to_string(kMostItems) + " items");
  }
  return list.as_list();
}

base::Result<void> ReadDsse(const doc::Value& envelope, Material& material) {
  const std::string type(TextAt(envelope, "payloadType"));
  if (type != "application/vnd.in-toto+json") {
    return Invalid("invalid payloadType \"" + Printable(type) + "\" on envelope");
  }
  material.is_dsse = true;
  PC_ASSIGN(material.payload, BytesAt(envelope, "payload"));
  material.message = "DSSEv1 " + std::to_string(type.size()) + " " + type + " " +
                     std::to_string(material.payload.size()) + " " + material.payload;
  PC_ASSIGN(const auto signatures, BoundedItems(envelope, "signatures"));
  for (const doc::Value& signature : signatures) {
    PC_ASSIGN(material.signatures.emplace_back(), BytesAt(signature, "sig"));
  }
  return {};
}

// Reads the certificate, chain, log entry and timestamp that come with a cosign layer.
base::Result<void> ReadLayerEvidence(const CosignLayer& layer, Material& material) {
  base::Arena arena;
  if (!layer.certificate.empty()) {
    PC_ASSIGN(const Certificates leaf,
              Within("certificate", CertificatesFromPem(layer.certificate, kLongestChain)));
    material.certificate = leaf.front();
  }
  if (!layer.chain.empty()) {
    PC_ASSIGN(material.intermediates,
              Within("chain", CertificatesFromPem(layer.chain, kLongestChain)));
  }
  if (!layer.bundle.empty()) {
    PC_ASSIGN(const doc::Value receipt, ParseObject(layer.bundle, "the Rekor bundle", arena));
    PC_ASSIGN(material.entries.emplace_back(), ReadRekorEntry(At(receipt, "Payload")));
    PC_ASSIGN(material.entries.back().promise, BytesAt(receipt, "SignedEntryTimestamp"));
  }
  if (!layer.timestamp.empty()) {
    PC_ASSIGN(const doc::Value timestamp, ParseObject(layer.timestamp, "the timestamp", arena));
    PC_ASSIGN(material.timestamps.emplace_back(), BytesAt(timestamp, "SignedRFC3161Timestamp"));
  }
  return {};
}

// Returns the minor version in a bundle's media type, such as 3 for v0.3.
base::Result<int> BundleVersion(std::string_view type) {
  if (type == "application/vnd.dev.sigstore.bundle.v0.3+json") return 3;
  for (const int version : {1, 2, 3}) {
    if (type == "application/vnd.dev.sigstore.bundle+json;version=0." + std::to_string(version)) {
      return version;
    }
  }
  return Invalid("unsupported bundle mediaType \"" + Printable(type) + "\"");
}

base::Result<LogEntry> ReadBundleEntry(const doc::Value& item, int version) {
  LogEntry entry;
  PC_ASSIGN(entry.body, BytesAt(item, "canonicalizedBody"));
  PC_ASSIGN(entry.log_id, BytesAt(item, "logId.keyId"));
  PC_ASSIGN(entry.index, CountAt(item, "logIndex"));
  PC_ASSIGN(entry.time, CountAt(item, "integratedTime"));
  entry.kind.append(TextAt(item, "kindVersion.kind"))
      .append("/")
      .append(TextAt(item, "kindVersion.version"));
  if (version == 1 || !At(item, "inclusionPromise").is_null()) {
    PC_ASSIGN(entry.promise, BytesAt(item, "inclusionPromise.signedEntryTimestamp"));
  }
  if (const doc::Value proof = At(item, "inclusionProof"); version > 1 || !proof.is_null()) {
    PC_ASSIGN(entry.proof, ReadProof(proof, "checkpoint.envelope", FromBase64));
  }
  return entry;
}

// Returns the bundle's leaf certificate, or null if it was signed with a plain key. The rest of the
// chain is dropped, because it must come from the trusted root.
base::Result<Certificate> ReadBundleCertificate(const doc::Value& evidence, int version) {
  const auto has = [&](std::string_view field) { return !At(evidence, field).is_null(); };
  if (has("publicKey") + has("certificate") + has("x509CertificateChain") != 1) {
    return Invalid(
        "verificationMaterial needs exactly one of publicKey, certificate and "
        "x509CertificateChain");
  }
  if (has("publicKey")) return Certificate();
  if (has("certificate")) {
    return CertificateFromDer(FromBase64(TextAt(evidence, "certificate.rawBytes")));
  }
  if (version >= 3) return Invalid("a bundle of version 0.3 must not have an x509CertificateChain");
  PC_ASSIGN(const auto chain, BoundedItems(evidence, "x509CertificateChain.certificates"));
  Certificate leaf;
  for (const doc::Value& item : chain) {
    PC_ASSIGN(const Certificate certificate,
              CertificateFromDer(FromBase64(TextAt(item, "rawBytes"))));
    if (IsCa(certificate) && IsSelfSigned(certificate)) {
      return Invalid("x509CertificateChain must not contain a root certificate");
    }
    if (!leaf) leaf = certificate;
  }
  if (!leaf) return Invalid("x509CertificateChain is empty");
  return leaf;
}

base::Result<void> ReadMessageSignature(const doc::Value& content, std::string_view digest,
                                        Material& material) {
  const std::size_t colon = digest.find(':');
  material.digest_hash = HashNamed(digest.substr(0, colon));
  material.message = FromHex(digest.substr(colon + 1));
  if (material.digest_hash == nullptr || material.message.empty()) {
    return Invalid("unsupported digest " + Printable(digest));
  }
  if (const doc::Value hint = At(content, "messageDigest");
      !hint.is_null() && (HashNamed(TextAt(hint, "algorithm")) != material.digest_hash ||
                          FromBase64(TextAt(hint, "digest")) != material.message)) {
    return Invalid("messageDigest does not match the artifact");
  }
  PC_ASSIGN(material.signatures.emplace_back(), BytesAt(content, "signature"));
  return {};
}

}  // namespace

base::Result<LogEntry> ReadRekorEntry(const doc::Value& fields) {
  LogEntry entry;
  PC_ASSIGN(entry.body, BytesAt(fields, "body"));
  PC_ASSIGN(entry.index, CountAt(fields, "logIndex"));
  PC_ASSIGN(entry.time, CountAt(fields, "integratedTime"));
  entry.log_id = FromHex(TextAt(fields, "logID"));
  return entry;
}

base::Result<InclusionProof> ReadProof(const doc::Value& proof, std::string_view checkpoint_path,
                                       std::string (*decode)(std::string_view)) {
  if (!proof.is_map()) return Invalid("inclusionProof is missing");
  InclusionProof out;
  PC_ASSIGN(out.index, CountAt(proof, "logIndex"));
  PC_ASSIGN(out.tree_size, CountAt(proof, "treeSize"));
  out.root_hash = decode(TextAt(proof, "rootHash"));
  out.checkpoint = TextAt(proof, checkpoint_path);
  const auto hashes = doc::Items(proof, "hashes");
  if (hashes.size() > 64) return Invalid("inclusionProof is too long");
  for (const doc::Value& hash : hashes) out.hashes.push_back(decode(TextAt(hash, "")));
  return out;
}

base::Result<Material> ReadSignatureLayer(const CosignLayer& layer) {
  Material material;
  material.message = layer.content;
  material.signatures.push_back(FromBase64(layer.signature));
  PC_TRY(ReadLayerEvidence(layer, material));
  return material;
}

base::Result<Material> ReadAttestationLayer(const CosignLayer& layer) {
  base::Arena arena;
  Material material;
  material.envelope = layer.content;
  PC_ASSIGN(const doc::Value envelope, ParseObject(layer.content, "the DSSE envelope", arena));
  PC_TRY(ReadDsse(envelope, material));
  PC_TRY(ReadLayerEvidence(layer, material));
  return material;
}

base::Result<Material> ReadBundle(std::string_view json, std::string_view digest) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value bundle, ParseObject(json, "the bundle", arena));
  PC_ASSIGN(const int version, BundleVersion(TextAt(bundle, "mediaType")));
  Material material;
  material.is_bundle = true;
  const doc::Value envelope = At(bundle, "dsseEnvelope");
  const doc::Value message = At(bundle, "messageSignature");
  if (envelope.is_null() == message.is_null()) {
    return Invalid("a bundle needs exactly one of dsseEnvelope and messageSignature");
  }
  PC_TRY(message.is_null() ? ReadDsse(envelope, material)
                           : ReadMessageSignature(message, digest, material));
  if (material.signatures.size() != 1) return Invalid("a bundle needs exactly one signature");

  const doc::Value evidence = At(bundle, "verificationMaterial");
  PC_ASSIGN(material.certificate, ReadBundleCertificate(evidence, version));
  PC_ASSIGN(const auto entries, BoundedItems(evidence, "tlogEntries"));
  for (const doc::Value& entry : entries) {
    PC_ASSIGN(material.entries.emplace_back(),
              Within("tlogEntries", ReadBundleEntry(entry, version)));
  }
  PC_ASSIGN(const auto timestamps,
            BoundedItems(evidence, "timestampVerificationData.rfc3161Timestamps"));
  for (const doc::Value& timestamp : timestamps) {
    PC_ASSIGN(material.timestamps.emplace_back(), BytesAt(timestamp, "signedTimestamp"));
  }
  return material;
}

}  // namespace portcullis::signature
