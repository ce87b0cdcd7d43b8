#include "signature/rekor.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "go/encoding.h"
#include "signature/decode.h"
#include "signature/signing_fixture.h"

namespace portcullis::signature {
namespace {

struct RekorEntry : testing::Test {
  Party signer = Issue("signer", nullptr, {});
  Party other = Issue("signer", nullptr, {});
  LogEntry entry;

  // Compares an entry that records `verifier` with a signature by the signer's plain key.
  base::Result<void> CheckBody(const std::string& verifier, const std::string& hash = "SHA2_256",
                               const std::string& version = "0.0.2") {
    Material material;
    material.message = "message";
    entry.body = Fill(
        "{'kind':'hashedrekord','apiVersion':'$','spec':{'hashedRekordV002':{'data':"
        "{'algorithm':'$','digest':'$'},'signature':{'content':'$','verifier':$}}}}",
        {version, hash, go::Base64Encode(Digest("message")), go::Base64Encode("signature"),
         verifier});
    return CheckEntryBody(entry, material, {"signature", signer.key.get(), nullptr});
  }
  static std::string Raw(const std::string& field, const std::string& der) {
    return Fill("{'$':{'rawBytes':'$'}}", {field, go::Base64Encode(der)});
  }

  // Gives the entry an inclusion proof for a tree in which it is the only leaf. The checkpoint is
  // signed with `key`, and has `hint` as its key hint.
  InclusionProof& Prove(const Key& key, const std::string& hint,
                        const std::string& dash = "\u2014") {
    InclusionProof& proof = entry.proof.emplace();
    proof.tree_size = 1;
    proof.root_hash = Digest('\0' + entry.body);
    const std::string note = Fill("log\n1\n$\n", {go::Base64Encode(proof.root_hash)});
    proof.checkpoint = Fill("$\n$ log $\n", {note, dash, go::Base64Encode(hint + Sign(key, note))});
    return proof;
  }
};

TEST_F(RekorEntry, AKeyMayBeLoggedAloneOrInACertificate) {
  const std::pair<const char*, std::string> cases[] = {
      {"accepted", Raw("publicKey", DerOf(signer.key))},
      {"accepted", Raw("x509Certificate", signer.der())},
      {"different signature or signer", Raw("publicKey", DerOf(other.key))},
      {"different signature or signer", Raw("x509Certificate", other.der())},
      {"different signature or signer", Quoted(go::Base64Encode("not PEM"))},
      {"different signature or signer", "{}"},
  };
  for (const auto& [outcome, verifier] : cases)
    EXPECT_OUTCOME(CheckBody(verifier), outcome) << verifier;
}

TEST_F(RekorEntry, KindAndHashMustBeKnownAndAsDeclared) {
  const std::string key = Raw("publicKey", DerOf(signer.key));
  EXPECT_OUTCOME(CheckBody(key, "sha1"), "different content");
  EXPECT_OUTCOME(CheckBody(key, "SHA2_256", "0.0.3"), "unsupported kind");
  entry.kind = "hashedrekord/0.0.2";
  EXPECT_OUTCOME(CheckBody(key), "accepted");
  for (const char* kind : {"hashedrekord/0.0.1", "dsse/0.0.2", "/"}) {
    entry.kind = kind;
    EXPECT_OUTCOME(CheckBody(key), "kindVersion does not match") << kind;
  }
}

TEST_F(RekorEntry, ACheckpointIdReplacesTheLogIdAsKeyHint) {
  const Log log = {.key = NewKey(), .id = "main", .checkpoint_id = "note"};
  for (const char* id : {"main", "note"}) {
    entry.log_id = id;
    EXPECT_TRUE(IsFromLog(entry, log));
    Prove(log.key, "note");
    EXPECT_OUTCOME(VerifyLogged(entry, log), "accepted");
    Prove(log.key, "main");
    EXPECT_OUTCOME(VerifyLogged(entry, log), "not signed by the log");
    Prove(other.key, "note");
    EXPECT_OUTCOME(VerifyLogged(entry, log), "not signed by the log");
    Prove(log.key, "note", "-");
    EXPECT_OUTCOME(VerifyLogged(entry, log), "malformed checkpoint signature");
  }
}

TEST_F(RekorEntry, AMissingLogIdDoesNotMatchAMissingCheckpointId) {
  EXPECT_FALSE(IsFromLog(entry, {.key = NewKey(), .id = "main"}));
}

TEST_F(RekorEntry, TheIndexMustBeWithinTheTree) {
  const Log log = {.key = NewKey(), .id = "main"};
  entry.log_id = log.id;
  InclusionProof& proof = Prove(log.key, log.id);
  EXPECT_OUTCOME(VerifyLogged(entry, log), "accepted");
  entry.index = proof.index = 1;
  EXPECT_OUTCOME(VerifyLogged(entry, log), "invalid inclusion proof");
}

}  // namespace
}  // namespace portcullis::signature
