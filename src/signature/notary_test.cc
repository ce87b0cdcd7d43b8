// Tests the verification of Notary Project signatures, with envelopes, certificates and revocation
// responses that the tests generate.

#include "signature/notary.h"

#include <gtest/gtest.h>
#include <openssl/ocsp.h>

#include <tuple>

#include "signature/cbor.h"
#include "signature/notary_envelope.h"
#include "signature/revocation.h"
#include "signature/signing_fixture.h"

namespace portcullis::signature {
namespace {

Owned<ASN1_TIME> AsnTime(std::int64_t seconds) {
  return {ASN1_TIME_set(nullptr, seconds), ASN1_TIME_free};
}

// Each test runs with a COSE envelope (the parameter is true) and with a JWS envelope (false).
struct Notary : testing::TestWithParam<bool> {
  Party root = IssueCa("root");
  Party ca = IssueCa("ca", &root);
  std::vector<Party> chain = {Leaf(), ca, root};
  std::string trusted = root.pem();
  std::string trusted_tsa;
  std::pair<std::string, unsigned> algorithm = {"ES256", 7};
  std::string scheme = "notary.x509";
  std::vector<std::string> critical = {"io.cncf.notary.signingScheme", "io.cncf.notary.expiry"};
  std::int64_t expiry = kSignedAt + 50 * kDay;
  std::int64_t now = kSignedAt;
  Descriptor target = {"manifest", "sha256:ab", 7};
  std::function<std::string(const std::string&)> stamp = [](const std::string&) { return ""; };
  StringMap extra_headers;             // added to the protected header
  std::vector<Party> protected_chain;  // used only in COSE envelopes
  StringMap served;
  std::string damage;
  std::mt19937 random{2};

  Party Leaf(StringMap extensions = {}, const std::string& kind = "P-256") const {
    extensions.emplace("keyUsage", "critical,digitalSignature");
    return Issue("leaf", &ca, extensions, kDay, NewKey(kind));
  }
  // Returns the bytes of one part of the envelope, corrupted if `damage` names that part.
  std::string Part(std::string_view name, const std::string& bytes) {
    return name == damage ? Damaged(bytes, random) : bytes;
  }

  std::string Signature(const std::string& message) const {
    const Key& key = chain[0].key;
    const EVP_MD* hash = HashNamed("sha" + algorithm.first.substr(2));
    if (EVP_PKEY_get_base_id(key.get()) == EVP_PKEY_RSA) {
      return Sign(key, message, hash, RsaPadding::kPss);
    }
    const auto pair = FromDer(Sign(key, message, hash), d2i_ECDSA_SIG, ECDSA_SIG_free);
    const int width = (EVP_PKEY_get_bits(key.get()) + 7) / 8;
    unsigned char bytes[132];
    BN_bn2binpad(ECDSA_SIG_get0_r(pair.get()), bytes, width);
    BN_bn2binpad(ECDSA_SIG_get0_s(pair.get()), bytes + width, width);
    return std::string(View(bytes, 2 * static_cast<std::size_t>(width)));
  }

  std::string Jws(const std::string& payload) {
    const auto url = [](const std::string& bytes) {
      return go::Base64Encode(bytes, go::Base64::kRawUrl);
    };
    std::string names, certificates, extra;
    for (const auto& [name, value] : extra_headers) extra += Fill(",'$':'$'", {name, value});
    for (const std::string& name : critical) names += "," + Quoted(name);
    for (const Party& party : chain) {
      certificates += "," + Quoted(go::Base64Encode(Part("chain", party.der())));
    }
    const std::string header = Fill(
        "{'alg':'$','crit':[$],'cty':'application/vnd.cncf.notary.payload.v1+json',"
        "'io.cncf.notary.signingScheme':'$','io.cncf.notary.signingTime':'$',"
        "'io.cncf.notary.expiry':'$'$}",
        {algorithm.first, names.substr(1), scheme, TimeText(kSignedAt), TimeText(expiry), extra});
    const std::string signature = Signature(url(header) + "." + url(payload));
    return Fill(
        "{'protected':'$','payload':'$','signature':'$',"
        "'header':{'x5c':[$],'io.cncf.notary.timestampSignature':'$'}}",
        {url(Part("header", header)), url(Part("payload", payload)),
         url(Part("signature", signature)), certificates.substr(1),
         go::Base64Encode(stamp(signature))});
  }

  std::string Cose(const std::string& payload) {
    using enum Cbor::Type;
    const auto text = [](const std::string& s) { return CborHead(kText, s.size()) + s; };
    const auto bytes = [](const std::string& s) { return CborHead(kBytes, s.size()) + s; };
    const auto time = [](std::int64_t t) {
      return "\xc1" + CborHead(kUnsigned, static_cast<std::uint64_t>(t));
    };
    const std::size_t labels = (protected_chain.empty() ? 6U : 7U) + extra_headers.size();
    std::string header = CborHead(kMap, labels) + "\1" + CborHead(kNegative, algorithm.second - 1) +
                         "\2" + CborHead(kArray, critical.size());
    for (const std::string& name : critical) header += text(name);
    header += "\3" + text("application/vnd.cncf.notary.payload.v1+json") +
              text("io.cncf.notary.signingScheme") + text(scheme) +
              text("io.cncf.notary.signingTime") + time(kSignedAt) + text("io.cncf.notary.expiry") +
              time(expiry);
    for (const auto& [name, value] : extra_headers) header += text(name) + text(value);
    if (!protected_chain.empty()) header += "\x18\x21" + CborHead(kArray, protected_chain.size());
    for (const Party& party : protected_chain) header += bytes(party.der());
    const std::string signature =
        Signature("\x84" + text("Signature1") + bytes(header) + bytes("") + bytes(payload));
    std::string out = "\xd2\x84" + bytes(Part("header", header)) + "\xa2\x18\x21" +
                      CborHead(kArray, chain.size());
    for (const Party& party : chain) out += bytes(Part("chain", party.der()));
    return out + text("io.cncf.notary.timestampSignature") + bytes(stamp(signature)) +
           bytes(Part("payload", payload)) + bytes(Part("signature", signature));
  }

  base::Result<Verified> Verify() {
    const std::string payload =
        Fill("{'targetArtifact':{'mediaType':'manifest','digest':'sha256:ab','size':7}}");
    const Fetch fetch = [&](const FetchRequest& request) {
      const std::string& body = served[request.url.substr(request.url.rfind('/') + 1)];
      return FetchResponse{body.empty() ? 503 : 200, body};
    };
    return NotaryVerifier::Create(trusted, trusted_tsa)
        ->Verify(GetParam() ? Cose(payload) : Jws(payload),
                 GetParam() ? "application/cose" : "application/jose+json", target,
                 {.now = now, .fetch = fetch});
  }

  std::string Ocsp(const Party& responder, const Party& about, int status) const {
    const Owned<OCSP_BASICRESP> basic(OCSP_BASICRESP_new(), OCSP_BASICRESP_free);
    const Owned<OCSP_CERTID> id(
        OCSP_cert_to_id(nullptr, about.certificate.get(), ca.certificate.get()), OCSP_CERTID_free);
    OCSP_basic_add1_status(basic.get(), id.get(), status, 0, AsnTime(now).get(), AsnTime(now).get(),
                           AsnTime(now + 60).get());
    OCSP_basic_sign(basic.get(), responder.certificate.get(), responder.key.get(), EVP_sha256(),
                    nullptr, 0);
    const Owned<OCSP_RESPONSE> response(OCSP_response_create(0, basic.get()), OCSP_RESPONSE_free);
    return ToDer(response.get(), i2d_OCSP_RESPONSE);
  }

  std::string Crl(const Party& issuer, const Party& revoked,
                  const StringMap& extensions = {}) const {
    const Owned<X509_CRL> crl(X509_CRL_new(), X509_CRL_free);
    X509_CRL_set_version(crl.get(), X509_CRL_VERSION_2);
    X509_CRL_set_issuer_name(crl.get(), X509_get_subject_name(issuer.certificate.get()));
    X509_CRL_set1_lastUpdate(crl.get(), AsnTime(now).get());
    X509_CRL_set1_nextUpdate(crl.get(), AsnTime(now + 60).get());
    X509_REVOKED* entry = X509_REVOKED_new();
    X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(revoked.certificate.get()));
    X509_REVOKED_set_revocationDate(entry, AsnTime(now).get());
    X509_CRL_add0_revoked(crl.get(), entry);
    for (const auto& [name, value] : extensions) {
      X509_CRL_add_ext(crl.get(), NewExtension(name, value).get(), -1);
    }
    X509_CRL_sign(crl.get(), issuer.key.get(), EVP_sha256());
    return ToDer(crl.get(), i2d_X509_CRL);
  }
};

INSTANTIATE_TEST_SUITE_P(Envelopes, Notary, testing::Bool());

TEST_P(Notary, AnyDamageIsRejected) {
  EXPECT_OUTCOME(Verify(), "accepted");
  for (const char* part : {"header", "payload", "signature", "chain"}) {
    damage = part;
    for (int i = 0; i < 20; ++i) EXPECT_OUTCOME(Verify(), "rejected") << part;
  }
  damage = "";
  for (const Descriptor& other : {Descriptor{"index", "sha256:ab", 7},
                                  {"manifest", "sha256:ac", 7},
                                  {"manifest", "sha256:ab", 8}}) {
    target = other;
    EXPECT_OUTCOME(Verify(), "descriptor mismatch");
  }
}

TEST_P(Notary, TheKeyFixesTheAlgorithm) {
  const std::map<std::string, decltype(algorithm)> pairs = {{"P-256", {"ES256", 7}},
                                                            {"P-384", {"ES384", 35}},
                                                            {"P-521", {"ES512", 36}},
                                                            {"RSA", {"PS256", 37}}};
  for (const auto& [kind, right] : pairs) {
    chain[0] = Leaf({}, kind);
    for (const auto& pair : pairs) {
      algorithm = pair.second;
      EXPECT_OUTCOME(Verify(), algorithm == right ? "accepted" : "does not match the signing key");
    }
  }
}

TEST_P(Notary, Headers) {
  now = expiry = kSignedAt + 1;
  EXPECT_OUTCOME(Verify(), "signature has expired");
  critical.pop_back();
  EXPECT_OUTCOME(Verify(), "must be the critical headers");
  critical.emplace_back("unknown");
  EXPECT_OUTCOME(Verify(), "unsupported critical header");
  scheme = "notary.x509.signingAuthority";
  EXPECT_OUTCOME(Verify(), "unsupported signing scheme");
}

TEST_P(Notary, AttachingATrustedCertificateEarnsNoTrust) {
  const Party leaf = chain[0];
  const Party rogue = IssueCa("ca");
  const Party forged = Issue("leaf", &rogue, {{"keyUsage", "critical,digitalSignature"}});
  for (const auto& wrong : std::vector<std::vector<Party>>{{forged, rogue},
                                                           {forged, rogue, root},
                                                           {forged, root, rogue},
                                                           {forged, ca, root},
                                                           {leaf, root, ca},
                                                           {leaf, root},
                                                           {ca, root}}) {
    chain = wrong;
    EXPECT_OUTCOME(Verify(), "rejected");
  }
  chain = {leaf, ca, root};
  trusted = ca.pem();
  EXPECT_OUTCOME(Verify(), "accepted");
  for (const auto& usage :
       std::vector<StringMap>{{{"extendedKeyUsage", "codeSigning,serverAuth"}},
                              {{"keyUsage", "digitalSignature"}},
                              {{"keyUsage", "critical,digitalSignature,keyAgreement"}}}) {
    chain[0] = Leaf(usage);
    EXPECT_OUTCOME(Verify(), "key usage");
  }
}

TEST_P(Notary, ATrustedTimestampOutlivesTheCertificate) {
  now += 2 * kDay;
  trusted_tsa = root.pem();
  EXPECT_OUTCOME(Verify(), "no timestamp");
  // With its accuracy of one second, this timestamp reaches past the certificate's expiry.
  std::int64_t time = kSignedAt + kDay;
  stamp = [&](const std::string& signature) {
    return Stamp(IssueTsa(root), signature, time, true);
  };
  EXPECT_OUTCOME(Verify(), "certificate expired");
  --time;
  EXPECT_OUTCOME(Verify(), "accepted");
  trusted_tsa = IssueCa("other").pem();
  EXPECT_OUTCOME(Verify(), "unknown authority");
  trusted_tsa = "";
  EXPECT_OUTCOME(Verify(), "certificate expired");
}

TEST_P(Notary, Revocation) {
  const Party leaf = chain[0] = Leaf({{"authorityInfoAccess", "OCSP;URI:http://127.0.0.1/ocsp"},
                                      {"crlDistributionPoints", "URI:http://127.0.0.1/crl"}});
  const Party other = Leaf();
  const int good = V_OCSP_CERTSTATUS_GOOD;
  const std::string full =
      Crl(ca, other, {{"crlNumber", "DER:020101"}, {"freshestCRL", "URI:http://127.0.0.1/delta"}});
  const StringMap delta = {{"crlNumber", "DER:020102"}, {"deltaCRL", "critical,DER:020101"}};
  const std::pair<std::string, StringMap> cases[] = {
      {"undecided", {}},
      {"accepted", {{"ocsp", Ocsp(ca, leaf, good)}}},
      {"accepted", {{"ocsp", Ocsp(Leaf({{"extendedKeyUsage", "OCSPSigning"}}), leaf, good)}}},
      {"is revoked",
       {{"ocsp", Ocsp(ca, leaf, V_OCSP_CERTSTATUS_REVOKED)}, {"crl", Crl(ca, other)}}},
      {"undecided", {{"ocsp", Ocsp(leaf, leaf, good)}}},
      {"undecided", {{"ocsp", Ocsp(IssueCa("ca"), leaf, good)}}},
      {"undecided", {{"ocsp", Ocsp(ca, other, good)}}},
      {"accepted", {{"crl", Crl(ca, other)}}},
      {"is revoked", {{"crl", Crl(ca, leaf)}}},
      {"undecided", {{"crl", Crl(IssueCa("ca"), other)}}},
      {"undecided",
       {{"crl", Crl(ca, other, {{"issuingDistributionPoint", "critical,onlyCA:TRUE"}})}}},
      {"undecided", {{"crl", Crl(ca, other, delta)}}},
      {"undecided", {{"crl", full}}},
      {"undecided", {{"crl", full}, {"delta", full}}},
      {"accepted", {{"crl", full}, {"delta", Crl(ca, other, delta)}}},
      {"is revoked", {{"crl", full}, {"delta", Crl(ca, leaf, delta)}}},
  };
  for (const auto& test : cases) {
    served = test.second;
    now = kSignedAt;
    EXPECT_OUTCOME(Verify(), test.first) << "case " << &test - cases;
    now += 61;
    EXPECT_FALSE(Verify().ok()) << "stale case " << &test - cases;
  }
}

TEST_P(Notary, OnlyTheIssuerMayAnswerOcspAfterItHasExpired) {
  trusted_tsa = root.pem();
  stamp = [&](const std::string& signature) { return Stamp(IssueTsa(root), signature, kSignedAt); };
  now += 2 * kDay;
  const StringMap authority = {{"basicConstraints", "critical,CA:TRUE"},
                               {"keyUsage", "critical,keyCertSign,digitalSignature"}};
  const StringMap delegate = {{"extendedKeyUsage", "OCSPSigning"}};
  StringMap delegate_ca = authority;
  delegate_ca.insert(delegate.begin(), delegate.end());
  for (const bool is_root : {false, true}) {
    ca = Issue("ca", is_root ? nullptr : &root, authority, kDay);
    trusted = ca.pem();
    chain = {Leaf({{"authorityInfoAccess", "OCSP;URI:https://127.0.0.1/ocsp"}}), ca};
    if (!is_root) chain.push_back(root);
    const std::pair<const char*, Party> cases[] = {
        {"accepted", ca},
        {"accepted", Issue("current", &ca, delegate)},
        {"not signed for the issuer", Issue("expired", &ca, delegate, kDay)},
        {"not signed for the issuer", Issue("expired CA", &ca, delegate_ca, kDay)},
        {"not signed for the issuer", Issue("ca", nullptr, authority, kDay)},
    };
    for (const auto& [outcome, responder] : cases) {
      served["ocsp"] = Ocsp(responder, chain[0], V_OCSP_CERTSTATUS_GOOD);
      EXPECT_OUTCOME(Verify(), outcome) << SubjectOf(responder.certificate);
    }
    served["ocsp"] = Ocsp(ca, chain[0], V_OCSP_CERTSTATUS_REVOKED);
    EXPECT_OUTCOME(Verify(), "is revoked");
  }
}

TEST_P(Notary, AnUnusableRevocationSourceIsNoGoodAnswer) {
  chain[0] = Leaf({{"authorityInfoAccess", "OCSP;URI:http://127.0.0.1/ocsp"}});
  served["ocsp"] = FromHex("30030a0103");  // the OCSP status tryLater
  EXPECT_OUTCOME(Verify(), "unknown: the OCSP request was not successful");
  EXPECT_OUTCOME(CheckRevocation({chain[0].certificate, ca.certificate}, {}),
                 "unknown: network access is disabled");
  chain[0] = Leaf({{"crlDistributionPoints", "URI:ldap://127.0.0.1/crl"}});
  served["crl"] = Crl(ca, Leaf());
  EXPECT_OUTCOME(Verify(), "unknown: unsupported URL");
}

TEST_P(Notary, DistributionPointsWithoutAUrlAreSkipped) {
  const std::string only_issuer = "3005a203820178";
  const std::string relative_name = "300ea00ca10a300806035504030c0178";
  const std::string url = "301aa018a0168614" + ToHex("http://127.0.0.1/crl");
  chain[0] = Leaf({{"crlDistributionPoints", "DER:3033" + only_issuer + relative_name + url}});
  served["crl"] = Crl(ca, Leaf());
  EXPECT_OUTCOME(Verify(), "accepted");
  served["crl"] = Crl(ca, chain[0]);
  EXPECT_OUTCOME(Verify(), "is revoked");
  chain[0] = Leaf({{"crlDistributionPoints", "DER:3017" + only_issuer + relative_name}});
  EXPECT_OUTCOME(Verify(), "unknown: no CRL distribution point has a URL");
}

TEST_P(Notary, OnlyTheSpecifiedKeySizesAndCurvesMaySign) {
  static const std::tuple<const char*, Key, decltype(algorithm)> cases[] = {
      {"accepted", NewRsaKey(4096), {"PS512", 39}},
      {"the signing key must be", NewRsaKey(1024), {"PS256", 37}},
      {"the signing key must be", NewKey("P-224"), {"ES256", 7}},
      {"the signing key must be", NewKey("secp256k1"), {"ES256", 7}},
  };
  for (const auto& [outcome, key, declared] : cases) {
    chain[0] = Issue("leaf", &ca, {{"keyUsage", "critical,digitalSignature"}}, kDay, key);
    algorithm = declared;
    EXPECT_OUTCOME(Verify(), outcome) << EVP_PKEY_get_bits(key.get());
  }
}

TEST_P(Notary, AnUnknownHeaderIsIgnoredButAPluginIsNot) {
  extra_headers["#1"] = "differs from the COSE label 1";
  EXPECT_OUTCOME(Verify(), "accepted");
  extra_headers["io.cncf.notary.verificationPlugin"] = "plugin";
  EXPECT_OUTCOME(Verify(), "plugins are not supported");
}

TEST_P(Notary, TheExpiryMustFollowTheSigningTime) {
  now = kSignedAt - 1;
  expiry = kSignedAt;
  EXPECT_OUTCOME(Verify(), "not after the signing time");
  ++expiry;
  EXPECT_OUTCOME(Verify(), "accepted");
}

TEST_P(Notary, TheChainIsShortAndItsIssuersAreCas) {
  ca = Issue("ca", &root, {{"keyUsage", "critical,keyCertSign"}});
  chain = {Leaf(), ca, root};
  EXPECT_OUTCOME(Verify(), "must be a CA");
  chain.resize(kLongestChain + 1, root);
  EXPECT_OUTCOME(Verify(), "missing or too long");
}

TEST_P(Notary, ATimestampMustNameItsSigner) {
  trusted_tsa = root.pem();
  unsigned flags = CMS_CADES;
  stamp = [&](const std::string& signature) {
    return SignToken(IssueTsa(root), TokenInfo(signature), flags);
  };
  EXPECT_OUTCOME(Verify(), "accepted");
  flags = 0;
  EXPECT_OUTCOME(Verify(), "does not identify its signing certificate");
}

struct NotaryCose : Notary {};
INSTANTIATE_TEST_SUITE_P(Envelopes, NotaryCose, testing::Values(true));

TEST_P(NotaryCose, AProtectedChainOverridesAnUnprotectedOne) {
  protected_chain = chain;
  chain = {Issue("untrusted", nullptr, {}, kDay, chain[0].key)};
  EXPECT_OUTCOME(Verify(), "accepted");
  std::swap(chain, protected_chain);
  EXPECT_OUTCOME(Verify(), "does not contain any trusted certificate");
}

TEST(NotaryEnvelopes, MalformedCoseIsRejected) {
  const auto with_header = [](const std::string& hex) {
    return "d284" + ToHex(CborHead(Cbor::Type::kBytes, hex.size() / 2)) + hex + "a04040";
  };
  const std::string expiry = "a175" + ToHex("io.cncf.notary.expiry");
  const std::pair<const char*, std::string> cases[] = {
      {"malformed CBOR", "d2"},                       // a tag without content
      {"malformed CBOR", "e0"},                       // an unassigned simple value
      {"not a COSE_Sign1_Tagged", "8441a0a04040"},    // no tag
      {"not a COSE_Sign1_Tagged", "d18441a0a04040"},  // COSE_Mac0
      {"malformed COSE_Sign1", "d28341a0a040"},       // no signature
      {"malformed COSE_Sign1", "d28441a0a0f640"},     // a detached payload
      {"not a map", with_header("80")},
      {"duplicate label", with_header("a20126180126")},    // the label 1 twice, encoded differently
      {"duplicate label", with_header("a1410126")},        // bytes as a label
      {"epoch-based time", with_header(expiry + "01")},    // a time without a tag
      {"epoch-based time", with_header(expiry + "c120")},  // the time -1
      {"epoch-based time", with_header(expiry + "c11bffffffffffffffff")},
  };
  for (const auto& [outcome, hex] : cases) {
    EXPECT_OUTCOME(ReadNotaryEnvelope(FromHex(hex), "application/cose"), outcome) << hex;
  }
  EXPECT_OUTCOME(ReadNotaryEnvelope("{}", "application/json"), "unsupported envelope media type");
}

}  // namespace
}  // namespace portcullis::signature
