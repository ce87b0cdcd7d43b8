#include "signature/material.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <tuple>

#include "signature/signing_fixture.h"

namespace portcullis::signature {
namespace {

std::string JsonListOf(std::size_t count, const std::string& item) {
  std::string list = "[";
  for (std::size_t i = 0; i < count; ++i) list.append(i == 0 ? "" : ",").append(item);
  return list + "]";
}

TEST(SignatureMaterial, AmbiguousOrOversizedBundlesAreRejected) {
  const std::string message = "'messageSignature':{'signature':'eA=='}";
  const std::string key = "'publicKey':{}";
  const auto dsse = [](std::size_t signatures) {
    return Fill(
        "'dsseEnvelope':{'payloadType':'application/"
        "vnd.in-toto+json','payload':'eA==','signatures':$}",
        {JsonListOf(signatures, "{'sig':'eA=='}")});
  };
  const auto proof = [&](const std::string& fields) {
    return Fill(
        "$,'tlogEntries':[{'canonicalizedBody':'eA==','logId':{'keyId':'eA=='},'inclusionProof':{$}"
        "}]",
        {key, fields});
  };
  const auto bundle = [](const std::string& content, const std::string& evidence) {
    return Fill(
        "{'mediaType':'application/"
        "vnd.dev.sigstore.bundle.v0.3+json',$,'verificationMaterial':{$}}",
        {Fill(content), Fill(evidence)});
  };
  const std::tuple<const char*, std::string, std::string> cases[] = {
      {"accepted", message, key},
      {"accepted", dsse(1), key},
      {"exactly one signature", dsse(0), key},
      {"exactly one signature", dsse(2), key},
      {"at most 32 items", dsse(33), key},
      {"exactly one of dsseEnvelope", dsse(1) + "," + message, key},
      {"exactly one of dsseEnvelope", "'other':{}", key},
      {"exactly one of publicKey", message, ""},
      {"exactly one of publicKey", message, key + ",'certificate':{}"},
      {"must not have an x509CertificateChain", message, "'x509CertificateChain':{}"},
      {"must be a list", message, key + ",'tlogEntries':{}"},
      {"accepted", message, proof("'hashes':" + JsonListOf(64, "''"))},
      {"too long", message, proof("'hashes':" + JsonListOf(65, "''"))},
      {"non-negative integer", message, proof("'logIndex':-1")},
      {"non-negative integer", message, proof("'logIndex':'1x'")},
      {"non-negative integer", message, proof("'treeSize':'9223372036854775808'")},
  };
  for (const auto& [outcome, content, evidence] : cases) {
    EXPECT_OUTCOME(ReadBundle(bundle(content, evidence), "sha256:ab"), outcome)
        << content << evidence;
  }
  for (const char* digest : {"sha1:ab", "sha256:", "sha256:abc", "sha256:abxy"}) {
    EXPECT_OUTCOME(ReadBundle(bundle(message, key), digest), "unsupported digest") << digest;
  }
  EXPECT_OUTCOME(ReadBundle("[]", "sha256:ab"), "not a JSON object");
}

TEST(SignatureMaterial, AChainIsShortAndHoldsOnlyCertificates) {
  const Party ca = IssueCa("ca");
  std::string chain;
  for (std::size_t i = 0; i < kLongestChain; ++i) chain += ca.pem();
  EXPECT_OUTCOME(ReadSignatureLayer({.chain = chain}), "accepted");
  EXPECT_OUTCOME(ReadSignatureLayer({.chain = chain + ca.pem()}), "too many certificates");
  EXPECT_OUTCOME(ReadSignatureLayer({.chain = PemOf(ca.key)}), "expected a CERTIFICATE");
}

}  // namespace
}  // namespace portcullis::signature
