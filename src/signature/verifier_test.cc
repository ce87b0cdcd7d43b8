// Tests the verification of cosign signatures, attestations and bundles, against a private Sigstore
// instance (CA, logs and timestamp authority) that the tests generate.

#include "signature/verifier.h"

#include <gtest/gtest.h>

#include <bit>

#include "signature/attestor_document.h"
#include "signature/signing_fixture.h"

namespace portcullis::signature {
namespace {

using go::Base64Encode;
using std::to_string;

// Returns the hash of a Merkle tree, and appends the inclusion path of `leaf` to `path`. It follows
// the recursive definitions in RFC 9162, sections 2.1.1 and 2.1.3.1.
std::string TreeHash(std::span<const std::string> leaves, const std::string* leaf,
                     std::vector<std::string>& path) {
  if (leaves.size() == 1) return Digest('\0' + leaves[0]);
  const std::size_t split = std::bit_floor(leaves.size() - 1);
  const std::string left = TreeHash(leaves.first(split), leaf, path);
  const std::string right = TreeHash(leaves.subspan(split), leaf, path);
  if (leaf >= &leaves.front() && leaf <= &leaves.back()) {
    path.push_back(leaf < &leaves[split] ? right : left);
  }
  return Digest('\1' + left + right);
}

// A private Sigstore instance. Tests change its fields before they sign or verify.
struct Sigstore : testing::Test {
  Party root = IssueCa("root");
  Party fulcio = IssueCa("fulcio", &root);
  Party tsa = IssueTsa(root);
  Key rekor = NewKey();
  Key rekor2 = NewKey("ED25519");
  Key ctlog = NewKey();
  StringMap extensions = {{"subjectAltName", "email:dev@example.com"},
                          {"extendedKeyUsage", "codeSigning"},
                          {"1.3.6.1.4.1.57264.1.8", "ASN1:UTF8:https://issuer"},
                          {"1.3.6.1.4.1.57264.1.2", "DER:" + ToHex("push")}};
  Party signer = IssueSigner(fulcio, ctlog);
  std::string hex = ToHex(Digest("image"));
  std::string digest = "sha256:" + hex;
  std::string claim = Fill(
      "{'critical':{'image':{'docker-manifest-digest':'$'}},'optional':{'env':'prod'}}", {digest});
  std::string statement = Fill(
      "{'predicateType':'scan','subject':[{'digest':{'sha256':'00'},'annotations':{'env':'test'}},"
      "{'digest':{'sha256':'$'},'annotations':{'env':'prod'}}]}",
      {hex});
  Attestor attestor = {.identities = {{.subject = "dev@example.com", .issuer = "https://issuer"}}};
  const EVP_MD* statement_hash = EVP_sha256();
  std::int64_t time = kSignedAt;
  std::size_t tree_size = 5;
  std::size_t index = 2;
  std::shared_ptr<const TrustedRoot> trusted = Trust();
  Environment environment = {.now = kSignedAt + kDay, .trusted_root = [this] { return trusted; }};
  std::string damage;  // The name of the part that Part() corrupts after signing.
  std::mt19937 random{1};

  std::string Part(std::string_view name, const std::string& bytes) {
    return name == damage ? Damaged(bytes, random) : bytes;
  }
  std::string Encoded(std::string_view name, const std::string& bytes) {
    return Base64Encode(Part(name, bytes));
  }

  Party IssueSigner(const Party& issuer, const Key& sct_key, char sct_version = 0) const {
    Party party = Issue("signer", &issuer, extensions, 600);
    const auto sized = [](const std::string& bytes, int width) {
      std::string out;
      AppendBigEndian(out, bytes.size(), width);
      return out + bytes;
    };
    std::string when;
    AppendBigEndian(when, kSignedAt * 1000, 8);
    X509* certificate = party.certificate.get();
    const std::string signature =
        Sign(sct_key, FromHex("0000") + when + FromHex("0001") + Digest(DerOf(issuer.key)) +
                          sized(ToDer(certificate, i2d_re_X509_tbs), 3) + FromHex("0000"));
    const std::string sct =
        sct_version + Digest(DerOf(ctlog)) + when + FromHex("00000403") + sized(signature, 2);
    X509_add_ext(
        certificate,
        NewExtension("ct_precert_scts", "DER:04" + ToHex(sized(sized(sized(sct, 2), 2), 1))).get(),
        -1);
    X509_sign(certificate, issuer.key.get(), EVP_sha256());
    return party;
  }

  std::string LogId(const Key& key) const {
    return Digest(key == rekor2 ? "log\n\1" + DerOf(key).substr(12) : DerOf(key));
  }

  // Builds the trusted root. The log or authority named `limited` is trusted only during `limit`.
  std::shared_ptr<const TrustedRoot> Trust(std::string_view limited = "", Period limit = {}) const {
    const auto period = [&](std::string_view name) {
      const Period p = name == limited ? limit : Period();
      return Fill("'validFor':{'start':'$','end':'$'}", {TimeText(p.start), TimeText(p.end)});
    };
    const auto log = [&](std::string_view name, const Key& key) {
      return Fill("{'publicKey':{'rawBytes':'$',$},'logId':{'keyId':'$'}}",
                  {Base64Encode(DerOf(key)), period(name), Base64Encode(LogId(key))});
    };
    const auto authority = [&](std::string_view name, const Party& party) {
      return Fill("{'certChain':{'certificates':[{'rawBytes':'$'},{'rawBytes':'$'}]},$}",
                  {Base64Encode(party.der()), Base64Encode(root.der()), period(name)});
    };
    return ParseTrustedRoot(
               Fill("{'mediaType':'application/vnd.dev.sigstore.trustedroot+json;version=0.1',"
                    "'tlogs':[$,$],'ctlogs':[$],'certificateAuthorities':[$],'timestampAuthorities'"
                    ":[$]}",
                    {log("rekor", rekor), log("rekor2", rekor2), log("ctlog", ctlog),
                     authority("fulcio", fulcio), authority("tsa", tsa)}))
        .value();
  }

  std::string Receipt(const std::string& body) const {
    return Fill("{'body':'$','integratedTime':$,'logID':'$','logIndex':$}",
                {Base64Encode(body), to_string(time), ToHex(LogId(rekor)), to_string(index)});
  }
  std::string StoredReceipt(const std::string& body) {
    return Fill("{'Payload':$,'SignedEntryTimestamp':'$'}",
                {Receipt(Part("body", body)), Encoded("promise", Sign(rekor, Receipt(body)))});
  }
  std::string Checkpoint(const Key& log, std::size_t size, const std::string& hash) {
    const std::string note = Fill("log\n$\n$\n", {to_string(size), Base64Encode(hash)});
    return Quoted(Part("note", note) + "\n\u2014 log " +
                  Encoded("note signature", LogId(log).substr(0, 4) + Sign(log, note)) + "\n");
  }
  std::string Proof(const Key& log, const std::string& body) {
    std::vector<std::string> leaves, path;
    for (std::size_t i = 0; i < tree_size; ++i) leaves.push_back(i == index ? body : to_string(i));
    const std::string hash = TreeHash(leaves, &leaves[index], path);
    std::string hashes;
    for (const std::string& step : path) {
      hashes += (hashes.empty() ? "" : ",") + Quoted(Encoded("path", step));
    }
    return Fill(
        "{'logIndex':'$','treeSize':'$','rootHash':'$','hashes':[$],'checkpoint':{'envelope':$}}",
        {to_string(index + (damage == "index")), to_string(tree_size + (damage == "size")),
         Encoded("root hash", hash), hashes, Checkpoint(log, tree_size, hash)});
  }
  std::string SearchResult(const std::string& logged) {
    const std::string hash = Digest('\0' + logged);
    return Fill(
        "{'uuid':{'verification':{'signedEntryTimestamp':'$','inclusionProof':"
        "{'treeSize':1,'rootHash':'$','checkpoint':$}},$}",
        {Encoded("promise", Sign(rekor, Receipt(logged))), ToHex(hash), Checkpoint(rekor, 1, hash),
         Receipt(logged).substr(1)});
  }
  std::string SignStatement() const {
    return Sign(signer.key,
                Fill("DSSEv1 28 application/vnd.in-toto+json $ $",
                     {to_string(statement.size()), statement}),
                statement_hash);
  }
  std::string Envelope(const std::string& signature) {
    return Fill("{'payloadType':$,'payload':'$','signatures':[{'sig':'$'}]}",
                {Quoted(Part("type", "application/vnd.in-toto+json")),
                 Encoded("payload", statement), Encoded("signature", signature)});
  }
  std::string HashedRekord(const std::string& signature, const std::string& pem) {
    return Fill(
        "{'apiVersion':'0.0.1','kind':'hashedrekord','spec':{'data':{'hash':{'algorithm':'sha256',"
        "'value':'$'}},'signature':{'content':'$','publicKey':{'content':'$'}}}}",
        {ToHex(Part("logged hash", Digest(claim))), Encoded("logged signature", signature),
         Base64Encode(pem)});
  }
  std::string SignerPem(std::string_view part) {
    return WritePem({"CERTIFICATE", Part(part, signer.der())});
  }
  Verifier verifier() const { return Verifier::Create(attestor).value(); }

  base::Result<Verified> Layer() {
    const std::string signature = Sign(signer.key, claim);
    return verifier().VerifySignature(
        {Part("payload", claim), Encoded("signature", signature), SignerPem("certificate"),
         fulcio.pem() + root.pem(),
         StoredReceipt(HashedRekord(signature, SignerPem("logged signer")))},
        Part("digest", digest), environment);
  }

  base::Result<Verified> Bundle(int rekor_version) {
    const bool old = rekor_version == 1;
    const std::string signature = SignStatement();
    const std::string hash = Part("logged hash", Digest(statement));
    const std::string logged = Encoded("logged signature", signature);
    const std::string body =
        old ? Fill(
                  "{'apiVersion':'0.0.1','kind':'dsse','spec':{'payloadHash':{'algorithm':'sha256',"
                  "'value':'$'},'signatures':[{'signature':'$','verifier':'$'}]}}",
                  {ToHex(hash), logged, Base64Encode(SignerPem("logged signer"))})
            : Fill(
                  "{'apiVersion':'0.0.2','kind':'dsse','spec':{'dsseV002':{'payloadHash':"
                  "{'algorithm':'SHA2_256','digest':'$'},'signatures':[{'content':'$',"
                  "'verifier':{'x509Certificate':{'rawBytes':'$'}}}]}}}",
                  {Base64Encode(hash), logged, Encoded("logged signer", signer.der())});
    const std::string promise = Fill(
        "'integratedTime':'$','inclusionPromise':{'signedEntryTimestamp':'$'},",
        {to_string(time + (damage == "time")), Encoded("promise", Sign(rekor, Receipt(body)))});
    const Key& log = old ? rekor : rekor2;
    const std::string entry = Fill(
        "{$'logIndex':'$','logId':{'keyId':'$'},'kindVersion':{'kind':'dsse','version':'0.0.$'},"
        "'canonicalizedBody':'$','inclusionProof':$}",
        {old ? promise : "", to_string(index), Encoded("log", LogId(log)), to_string(rekor_version),
         Encoded("body", body), damage == "proof" ? "null" : Proof(log, body)});
    std::string stamp = Stamp(tsa, Part("stamped", signature), time);
    if (damage == "time") stamp[stamp.find("20250615150640Z") + 13] = '1';
    if (damage == "stamp signature") stamp.back() ^= 1;
    if (damage == "stamp certificate") stamp[stamp.find(tsa.der()) + tsa.der().size() - 1] ^= 1;
    return verifier().VerifyBundle(
        Fill("{'mediaType':'application/vnd.dev.sigstore.bundle.v0.3+json','dsseEnvelope':$,"
             "'verificationMaterial':{'certificate':{'rawBytes':'$'},'tlogEntries':[$],"
             "'timestampVerificationData':{'rfc3161Timestamps':[$]}}}",
             {Envelope(signature), Encoded("certificate", signer.der()),
              damage == "entry" ? "" : entry,
              old ? "" : Fill("{'signedTimestamp':'$'}", {Base64Encode(stamp)})}),
        Part("digest", digest), environment);
  }

  void ExpectInAllFormats(const std::string& outcome) {
    EXPECT_OUTCOME(Layer(), outcome);
    EXPECT_OUTCOME(Bundle(1), outcome);
    EXPECT_OUTCOME(Bundle(2), outcome);
    EXPECT_EQ(ERR_peek_error(), 0U);
  }
};

// To try more random seeds, run this test with --gtest_repeat=N --gtest_shuffle.
TEST_F(Sigstore, AnyDamageIsRejected) {
  if (GTEST_FLAG_GET(shuffle)) {
    random.seed(static_cast<unsigned>(testing::UnitTest::GetInstance()->random_seed()));
  }
  ExpectInAllFormats("accepted");
  const auto each = [&](std::initializer_list<const char*> parts, const auto& verify) {
    for (const char* part : parts) {
      damage = part;
      for (int i = 0; i < 5; ++i) EXPECT_OUTCOME(verify(), "rejected") << part;
    }
  };
  const auto common = {"payload", "signature",   "certificate",      "digest",
                       "body",    "logged hash", "logged signature", "logged signer"};
  each(common, [&] { return Layer(); });
  each({"promise"}, [&] { return Layer(); });
  for (const int version : {1, 2}) {
    each(common, [&] { return Bundle(version); });
    each({"type", "entry", "proof", "log", "path", "index", "size", "root hash", "note",
          "note signature", "time"},
         [&] { return Bundle(version); });
  }
  each({"promise"}, [&] { return Bundle(1); });
  each({"stamped", "stamp signature", "stamp certificate"}, [&] { return Bundle(2); });
}

TEST_F(Sigstore, EveryLeafOfEveryTreeShapeIsProved) {
  for (tree_size = 1; tree_size <= 11; ++tree_size) {
    for (index = 0; index < tree_size; ++index) {
      EXPECT_OUTCOME(Bundle(1), "accepted") << index << "/" << tree_size;
    }
  }
}

TEST_F(Sigstore, CertificateMustBeValidAtTheSignedTime) {
  for (const int offset : {-601, -600, 600, 601}) {
    time = kSignedAt + offset;
    ExpectInAllFormats(std::abs(offset) == 600 ? "accepted" : "observed time");
  }
  time = kSignedAt;
  environment.now = kSignedAt - 400;
  ExpectInAllFormats("in the future");
  attestor.ignore_tlog = true;
  ExpectInAllFormats("accepted");
  environment.now = kSignedAt + 601;
  EXPECT_OUTCOME(Layer(), "expected a signed timestamp");
  EXPECT_OUTCOME(Bundle(1), "expected a signed timestamp");
  EXPECT_OUTCOME(Bundle(2), "accepted");
}

TEST_F(Sigstore, TrustPeriodsIncludeBothEnds) {
  for (const std::string part : {"rekor", "rekor2", "ctlog", "fulcio", "tsa"}) {
    for (const int offset : {-1, 0, 1}) {
      trusted = Trust(part, {kSignedAt + offset, kSignedAt + offset});
      EXPECT_OUTCOME(Bundle(part == "rekor" ? 1 : 2), offset == 0 ? "accepted" : "not trusted at")
          << part;
    }
  }
  tsa = IssueTsa(root, 10);
  trusted = Trust();
  time += 11;
  EXPECT_OUTCOME(Bundle(2), "certificate has expired");
}

TEST_F(Sigstore, ChainAndSctMustBeGenuine) {
  signer = IssueSigner(fulcio, NewKey());
  ExpectInAllFormats("embedded SCT: invalid signature");
  signer = Issue("signer", &fulcio, extensions);
  ExpectInAllFormats("required embedded SCT");
  attestor.ignore_sct = true;
  ExpectInAllFormats("accepted");
  signer = Issue("signer", &fulcio, {{"extendedKeyUsage", "serverAuth"}});
  ExpectInAllFormats("incompatible key usage");

  attestor.roots = root.pem();
  fulcio = Issue("not a CA", &root, extensions);
  signer = IssueSigner(fulcio, ctlog);
  ExpectInAllFormats("cert verification failed");
  // This untrusted root has the same name as the trusted root, and gets attached to the layer.
  root = IssueCa("root");
  fulcio = IssueCa("fulcio", &root);
  signer = IssueSigner(fulcio, ctlog);
  ExpectInAllFormats("cert verification failed");
}

TEST_F(Sigstore, IdentityMustMatchOneRuleCompletely) {
  attestor.identities = {{.subject = "dev@example.com", .issuer = "other"},
                         {.subject = "other", .issuer = "https://issuer"}};
  ExpectInAllFormats("mismatch");
  attestor.identities.push_back({.subject_regexp = "@example", .issuer_regexp = "^https:"});
  EXPECT_EQ(Layer()->subject, "dev@example.com");
  attestor.identities = {{.subject = "*"}};
  ExpectInAllFormats("subject mismatch: expected *, received dev@example.com");
  attestor.wildcards = true;
  attestor.extensions = {{"githubWorkflowTrigger", "pu*"}};
  ExpectInAllFormats("accepted");
  attestor.extensions["githubWorkflowRef"] = "main";
  ExpectInAllFormats("extension mismatch");
  extensions.erase("subjectAltName");
  signer = IssueSigner(fulcio, ctlog);
  ExpectInAllFormats("subject mismatch");
}

TEST_F(Sigstore, AnnotationsMustBelongToThisImage) {
  attestor.annotations = {{"env", "prod"}};
  ExpectInAllFormats("accepted");
  attestor.annotations = {{"env", "test"}};
  ExpectInAllFormats("annotations mismatch");
  attestor.annotations = {{"absent", ""}};
  ExpectInAllFormats("annotations mismatch");
}

TEST_F(Sigstore, GivenMaterialNeedsNoTrustedRoot) {
  environment.trusted_root = [] { return Invalid("offline"); };
  ExpectInAllFormats("undecided");
  attestor.roots = fulcio.pem();
  attestor.rekor_keys = PemOf(rekor) + PemOf(rekor2);
  attestor.ctlog_keys = PemOf(ctlog);
  EXPECT_OUTCOME(Layer(), "accepted");
  EXPECT_OUTCOME(Bundle(1), "accepted");
  attestor.tsa_chain = root.pem();
  EXPECT_OUTCOME(Bundle(1), "has no timestamp");
  EXPECT_OUTCOME(Bundle(2), "accepted");
}

TEST_F(Sigstore, AttestationLayerIsLoggedAndStampedAsAWhole) {
  const std::string envelope = Envelope(SignStatement());
  const std::string receipt =
      StoredReceipt(Fill("{'apiVersion':'0.0.1','kind':'intoto','spec':{'content':{'hash':"
                         "{'algorithm':'sha256','value':'$'}},'publicKey':'$'}}",
                         {ToHex(Digest(envelope)), Base64Encode(signer.pem())}));
  const std::string stamp =
      Fill("{'SignedRFC3161Timestamp':'$'}", {Base64Encode(Stamp(tsa, envelope, time))});
  const auto verify = [&](const std::string& content) {
    return verifier().VerifyAttestation({content, "", signer.pem(), "", receipt, stamp}, digest,
                                        environment);
  };
  EXPECT_EQ(verify(envelope)->payload, statement);
  EXPECT_OUTCOME(verify(envelope + " "), "different content");
  attestor.ignore_tlog = true;
  EXPECT_EQ(verify(envelope)->predicate_type, "scan");
  EXPECT_OUTCOME(verify(envelope + " "), "not for this signature");
}

TEST_F(Sigstore, TheKeyOfACertificateMustBeStrongToo) {
  const auto verify = [&](const Key& key) {
    attestor = {.certificate = Issue("signer", &root, {}, kDay, key).pem(), .ignore_tlog = true};
    return verifier().VerifyBlob({claim, Base64Encode(Sign(key, claim))}, {});
  };
  EXPECT_OUTCOME(verify(NewRsaKey(1024)), "accepted");
  EXPECT_OUTCOME(verify(NewRsaKey(512)), "too short");
}

TEST_F(Sigstore, KeyTypesAndHashes) {
  for (const std::string kind : {"P-256", "P-384", "P-521", "RSA", "ED25519"}) {
    const Key key = NewKey(kind);
    for (const std::string hash : {"sha224", "sha256", "sha384", "sha512"}) {
      const std::string signature = Base64Encode(Sign(key, claim, HashNamed(hash)));
      attestor = {.key = PemOf(key), .hash = hash, .ignore_tlog = true};
      EXPECT_OUTCOME(verifier().VerifyBlob({claim, signature}, {}), "accepted");
      EXPECT_OUTCOME(verifier().VerifyBlob({Damaged(claim, random), signature}, {}), "rejected");
      EXPECT_OUTCOME(verifier().VerifyBlob({claim, ""}, {}), "rejected");
      attestor.hash = "";
      EXPECT_EQ(verifier().VerifyBlob({claim, signature}, {}).ok(),
                hash == "sha256" || kind == "ED25519");
    }
  }
}

TEST_F(Sigstore, SearchResultsAreVerifiedLikeStoredEntries) {
  attestor = {.key = PemOf(signer.key), .rekor_url = "http://127.0.0.1/"};
  const std::string signature = Sign(signer.key, claim);
  const std::string body = HashedRekord(signature, attestor.key);
  const auto found = [&](const std::string& logged) { return Fill("[$]", {SearchResult(logged)}); };
  const auto verify = [&](const FetchResponse& response) {
    environment.fetch = [&](const FetchRequest& request) {
      EXPECT_EQ(request.url, "http://127.0.0.1/api/v1/log/entries/retrieve");
      EXPECT_EQ(request.body, Fill("{'entries':[$]}", {body}));
      return response;
    };
    return verifier().VerifySignature({claim, Base64Encode(signature)}, digest, environment);
  };
  EXPECT_OUTCOME(verify({200, found(body)}), "accepted");
  EXPECT_OUTCOME(verify({200, found(HashedRekord(signature, PemOf(rekor)))}),
                 "different signature or signer");
  EXPECT_OUTCOME(verify({200, "[]"}), "rejected: signature not found");
  EXPECT_OUTCOME(verify({503}), "undecided");
  EXPECT_OUTCOME(verify({200, "{}"}), "undecided");
  EXPECT_OUTCOME(verify({200, "[null]"}), "rejected: signature not found");
  damage = "promise";
  EXPECT_OUTCOME(verify({200, found(body)}), "rejected");
  attestor.rekor_url += "admin#";
  EXPECT_OUTCOME(verify({200, "[]"}), "query or fragment");
}

TEST_F(Sigstore, TheEarliestSearchResultCounts) {
  attestor.rekor_url = "http://127.0.0.1";
  const std::string signature = Sign(signer.key, claim);
  const auto logged_after = [&](int seconds) {
    time = kSignedAt + seconds;
    return SearchResult(HashedRekord(signature, signer.pem()));
  };
  environment.fetch = [](const FetchRequest&) { return Unavailable("timeout"); };
  const auto verify = [&] {
    return verifier().VerifySignature({claim, Base64Encode(signature), signer.pem()}, digest,
                                      environment);
  };
  EXPECT_OUTCOME(verify(), "undecided");
  FetchResponse response;
  environment.fetch = [&](const FetchRequest&) { return response; };
  // The certificate expires after 600 seconds.
  response = FetchResponse{
      200, Fill("[$,null,$,$]", {logged_after(700), logged_after(5), logged_after(9)})};
  ASSERT_EQ(Outcome(verify()), "accepted");
  EXPECT_EQ(verify()->logged, kSignedAt + 5);
  response = FetchResponse{200, Fill("[$,$]", {logged_after(700), logged_after(601)})};
  EXPECT_OUTCOME(verify(), "certificate expired");
  const std::string genuine = logged_after(700);
  rekor = NewKey();
  response = FetchResponse{200, Fill("[$,$]", {genuine, logged_after(5)})};
  EXPECT_OUTCOME(verify(), "log public key not found");
}

TEST_F(Sigstore, AnAttestationIsSearchedAsDsseAndInToto) {
  attestor.rekor_url = "http://127.0.0.1";
  const std::string signature = SignStatement();
  const std::string envelope = Envelope(signature);
  const std::string pem = Base64Encode(signer.pem());
  const std::string query = Fill(
      "{'entries':[{'apiVersion':'0.0.1','kind':'dsse','spec':{'proposedContent':"
      "{'envelope':$,'verifiers':['$']}}},{'apiVersion':'0.0.1','kind':'intoto','spec':"
      "{'content':{'envelope':$},'publicKey':'$'}}]}",
      {Quoted(envelope), pem, Quoted(envelope), pem});
  for (const std::string& logged : {statement, claim}) {
    const std::string body = Fill(
        "{'apiVersion':'0.0.1','kind':'dsse','spec':{'payloadHash':{'algorithm':'sha256',"
        "'value':'$'},'signatures':[{'signature':'$','verifier':'$'}]}}",
        {ToHex(Digest(logged)), Base64Encode(signature), pem});
    environment.fetch = [&](const FetchRequest& request) {
      EXPECT_EQ(request.body, query);
      return FetchResponse{200, Fill("[$]", {SearchResult(body)})};
    };
    EXPECT_OUTCOME(verifier().VerifyAttestation({envelope, "", signer.pem()}, digest, environment),
                   logged == statement ? "accepted" : "different content");
  }
}

TEST_F(Sigstore, OnlyAKeylessBundleMayUseTheHashOfItsCurve) {
  attestor.ignore_sct = true;
  signer = Issue("signer", &fulcio, extensions, 600, NewKey("P-384"));
  statement_hash = EVP_sha512();
  EXPECT_OUTCOME(Bundle(1), "invalid signature");
  statement_hash = EVP_sha384();
  EXPECT_OUTCOME(Bundle(1), "accepted");
  EXPECT_OUTCOME(verifier().VerifyAttestation({Envelope(SignStatement()), "", signer.pem()}, digest,
                                              environment),
                 "invalid signature");
  attestor = {.key = PemOf(signer.key)};
  EXPECT_OUTCOME(Bundle(1), "invalid signature");
  attestor.hash = "sha384";
  EXPECT_OUTCOME(Bundle(1), "accepted");
}

TEST_F(Sigstore, PemTargetsSupplyTheCtLogs) {
  for (const Key& key : {ctlog, rekor}) {
    trusted = *TrustedRootFromPem({root.pem() + fulcio.pem(), PemOf(rekor), PemOf(key)});
    EXPECT_OUTCOME(Layer(), key == ctlog ? "accepted" : "ctfe public key not found");
  }
}

TEST_F(Sigstore, AnSctNeedsAKnownVersionAndAnIssuer) {
  signer = IssueSigner(fulcio, ctlog, 1);
  ExpectInAllFormats("ctfe public key not found");
  signer = IssueSigner(fulcio, ctlog);
  attestor.roots = signer.pem();
  EXPECT_OUTCOME(Bundle(1), "without the issuer's certificate");
}

TEST(AttestorDocument, MissingMaterialNeverMeansAnySigner) {
  const auto load = [](const std::string& text) -> base::Result<Verifier> {
    base::Arena arena;
    PC_ASSIGN(const Attestor attestor, ReadAttestor(*ParseObject(text, "", arena), false));
    return Verifier::Create(attestor);
  };
  EXPECT_OUTCOME(load(Fill("{'keyless':{'identities':[{'subject':'a','issuer':'b'}]}}")),
                 "accepted");
  EXPECT_OUTCOME(load(Fill("{'key':{'kms':'awskms://a'}}")), "awskms://a");
  for (const char* text :
       {"{}", "{'key':{}}", "{'key':{'data':' '}}", "{'key':{'data':1}}",
        "{'certificate':{'cert':{'value':''}}}", "{'certificate':{'certChain':{'value':' '}}}",
        "{'keyless':{}}", "{'keyless':{'identities':[{'issuer':'b'}]}}",
        "{'keyless':{'identities':[{'subjectRegExp':'('}]}}",
        "{'keyless':{'identities':[{'subject':'a'}],'additionalExtensions':{'typo':'b'}}}"}) {
    EXPECT_OUTCOME(load(Fill(text)), "rejected") << text;
  }
}

}  // namespace
}  // namespace portcullis::signature
