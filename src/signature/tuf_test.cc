// Tests the client for The Update Framework (TUF), which downloads Sigstore's trusted root, against
// a repository that the tests sign and serve from memory.

#include "signature/tuf.h"

#include <gtest/gtest.h>

#include <set>
#include <tuple>

#include "signature/signing_fixture.h"
#include "signature/trust.h"
#include "signature/trusted_root.h"
#include "signature/tuf_metadata.h"

namespace portcullis::signature {
namespace {

struct Tuf : testing::Test {
  Key a = NewKey();
  Key b = NewKey("ED25519");
  Key online = NewKey("ED25519");
  std::string expired;  // the role whose metadata has expired
  StringMap files;
  // The content of each target, by file name.
  StringMap contents = {{"trusted_root.json", "content"}};
  StringMap usages;
  TufState state = {.root = SignTuf(Root(1), {{"a", a}, {"b", b}})};
  Fetch fetch = [this](const FetchRequest& request) {
    const auto file = files.find(request.url.substr(1));
    return file == files.end() ? FetchResponse{404} : FetchResponse{200, file->second};
  };

  Tuf() { Publish(5, 5, 5); }

  std::string Fields(const std::string& role, int version, const std::string& rest) const {
    return Fill(
        "{'_type':'$','spec_version':'1.0','version':$,'expires':'$',$}",
        {role, std::to_string(version), TimeText(kSignedAt + (role == expired ? 0 : kDay)), rest});
  }
  std::string Root(int version) const {
    const std::string role = Fill("{'keyids':['online'],'threshold':1}");
    return Fields("root", version,
                  Fill("'consistent_snapshot':true,'keys':{'a':$,'b':$,'online':$},'roles':{'root':"
                       "{'keyids':['a','b'],'threshold':2},'timestamp':$,'snapshot':$,'targets':$}",
                       {TufKey(a), TufKey(b), TufKey(online), role, role, role}));
  }
  void Publish(int timestamp, int snapshot, int targets) {
    const auto add = [&](const std::string& role, int version, const std::string& rest) {
      files[(role == "timestamp" ? "" : std::to_string(version) + ".") + role + ".json"] =
          SignOnline(role, version, rest);
    };
    std::string listed;
    for (const auto& [name, content] : contents) {
      const std::string hash = ToHex(Digest(content));
      files[Fill("targets/$.$", {hash, name})] = content;
      listed += Fill(
          "$'$':{'length':$,'hashes':{'sha256':'$'},'custom':{'sigstore':{'usage':'$'}}}",
          {listed.empty() ? "" : ",", name, std::to_string(content.size()), hash, usages[name]});
    }
    add("targets", targets, Fill("'targets':{$}", {listed}));
    add("snapshot", snapshot,
        Fill("'meta':{'targets.json':{'version':$}}", {std::to_string(targets)}));
    add("timestamp", timestamp,
        Fill("'meta':{'snapshot.json':{'version':$}}", {std::to_string(snapshot)}));
  }
  std::string SignOnline(const std::string& role, int version, const std::string& rest) const {
    return SignTuf(Fields(role, version, rest), {{"online", online}});
  }
  base::Result<TufTarget> Update() const {
    return FetchTufTarget("/", state, kTrustedRootTarget, kSignedAt, fetch);
  }
};

TEST_F(Tuf, AnyDamageToSignedBytesIsRejected) {
  files["2.root.json"] = SignTuf(Root(2), {{"a", a}, {"b", b}});
  EXPECT_EQ(Update()->content, "content");
  std::mt19937 random(3);
  for (auto& [name, text] : files) {
    const std::string original = text;
    const std::size_t start = name.starts_with("targets/") ? 0 : text.find("\"signed\"");
    for (int i = 0; i < 20; ++i) {
      char& byte = text[start + random() % (text.size() - start)];
      byte = static_cast<char>(byte ^ (1 << random() % 8));
      EXPECT_OUTCOME(Update(), "rejected") << text;
      text = original;
    }
  }
}

TEST_F(Tuf, PemTargetsStandInForAMissingTrustedRoot) {
  const Party root = IssueCa("root");
  const Party intermediate = IssueCa("intermediate", &root);
  contents.insert({{"fulcio_v1.crt.pem", root.pem()},
                   {"fulcio_intermediate_v1.crt.pem", intermediate.pem()},
                   {"rekor.pub", PemOf(b)},
                   {"rekor-2.pub", PemOf(a)},
                   {"artifact.pub", PemOf(b)}});
  usages["rekor-2.pub"] = "Rekor";
  Publish(5, 5, 5);
  EXPECT_FALSE(Update()->pem.has_value());

  contents.erase("trusted_root.json");
  Publish(5, 5, 5);
  const auto trusted = *TrustedRootFromPem(Update()->pem.value_or(PemTargets()));
  ASSERT_EQ(trusted->certificate_authorities.size(), 1U);
  const Party leaf = Issue("leaf", &intermediate, {});
  EXPECT_OUTCOME(
      VerifyChain(leaf.certificate, {}, trusted->certificate_authorities[0], kSignedAt, 0),
      "accepted");
  ASSERT_EQ(trusted->rekor_logs.size(), 1U);
  EXPECT_EQ(trusted->rekor_logs[0].id, Digest(DerOf(a)));
  EXPECT_TRUE(trusted->ct_logs.empty());

  files["targets/" + ToHex(Digest(root.pem())) + ".fulcio_v1.crt.pem"] = IssueCa("other").pem();
  EXPECT_OUTCOME(Update(), "rejected");
}

TEST_F(Tuf, ANewRootNeedsBothThresholds) {
  const auto rotate = [&](const std::string& root,
                          const std::vector<std::pair<std::string, Key>>& signers) {
    files["2.root.json"] = SignTuf(root, signers);
    return Update();
  };
  EXPECT_OUTCOME(rotate(Root(3), {{"a", a}, {"b", b}}), "wrong version");
  EXPECT_OUTCOME(rotate(Root(2), {{"a", a}, {"a", a}, {"online", online}}), "1 of the 2");
  const Key old = std::exchange(b, NewKey());
  EXPECT_OUTCOME(rotate(Root(2), {{"a", a}, {"b", b}}), "root version 1 requires");
  EXPECT_OUTCOME(rotate(Root(2), {{"a", a}, {"b", old}}), "root version 2 requires");
  b = a;
  state.root = SignTuf(Root(2), {{"a", a}, {"b", a}});
  EXPECT_OUTCOME(Update(), "1 of the 2");
}

TEST_F(Tuf, ExpiredMetadataIsRejected) {
  for (const char* role : {"root", "timestamp", "snapshot", "targets"}) {
    expired = role;
    files["2.root.json"] = SignTuf(Root(2), {{"a", a}, {"b", b}});
    Publish(5, 5, 5);
    EXPECT_OUTCOME(Update(), expired + ".json expired");
  }
}

TEST_F(Tuf, VersionsDecreaseOnlyAfterAKeyRotation) {
  state = Update()->state;
  EXPECT_OUTCOME(Update(), "accepted");
  Publish(4, 5, 5);
  EXPECT_OUTCOME(Update(), "timestamp.json was rolled back");
  Publish(6, 4, 5);
  EXPECT_OUTCOME(Update(), "snapshot.json was rolled back");
  Publish(6, 6, 4);
  EXPECT_OUTCOME(Update(), "targets.json was rolled back");
  Publish(6, 6, 6);
  files["6.targets.json"] = files["5.targets.json"];
  EXPECT_OUTCOME(Update(), "wrong version");
  online = NewKey();
  files["2.root.json"] = SignTuf(Root(2), {{"a", a}, {"b", b}});
  EXPECT_OUTCOME(Update(), "timestamp.json has 0 of the 1");
  Publish(1, 1, 1);
  EXPECT_OUTCOME(Update(), "accepted");
}

TEST_F(Tuf, ResumesWhenEachResponseArrivesLater) {
  std::set<std::string> asked;
  fetch = [&asked, ready = fetch](const FetchRequest& request) -> base::Result<FetchResponse> {
    if (asked.insert(request.url).second) return base::Error(base::ErrorCode::kNotFound, "not yet");
    return ready(request);
  };
  for (int i = 0; i < 5; ++i) EXPECT_OUTCOME(Update(), "undecided");
  EXPECT_EQ(Update()->expires_unix_seconds, kSignedAt + kDay);
}

TEST_F(Tuf, TheMirrorCannotCutOffThePath) {
  EXPECT_OUTCOME(FetchTufTarget("/admin?", state, kTrustedRootTarget, kSignedAt, fetch),
                 "query or fragment");
}

TEST_F(Tuf, TheBuiltInRootSignsItself) {
  state.root = SigstoreTufRoot();
  EXPECT_OUTCOME(Update(), "timestamp.json has 0 of the 1");
}

TEST_F(Tuf, ATargetMustMatchItsLengthAndEveryHash) {
  const std::string sha256 = ToHex(Digest("content"));
  const std::string sha512 = ToHex(Digest("content", EVP_sha512()));
  const std::string wrong = ToHex(Digest("altered", EVP_sha512()));
  for (const std::string& hash : {sha512, wrong})
    files[Fill("targets/$.trusted_root.json", {hash})] = "content";
  const std::tuple<const char*, const char*, std::string> cases[] = {
      {"accepted", "7", Fill("'sha512':'$'", {sha512})},
      {"wrong hash", "7", Fill("'sha512':'$'", {wrong})},
      {"wrong hash", "7", Fill("'sha256':'$','sha512':'$'", {sha256, wrong})},
      {"unsupported hash", "7", Fill("'sha256':'$','md5':'00'", {sha256})},
      {"wrong length", "0", Fill("'sha256':'$'", {sha256})},
      {"wrong length", "8", Fill("'sha256':'$'", {sha256})},
      {"lacks the length or hash", "null", Fill("'sha256':'$'", {sha256})},
      {"lacks the length or hash", "7", ""},
  };
  for (const auto& [outcome, length, hashes] : cases) {
    files["5.targets.json"] = SignOnline(
        "targets", 5,
        Fill("'targets':{'trusted_root.json':{'length':$,'hashes':{$}}}", {length, hashes}));
    EXPECT_OUTCOME(Update(), outcome) << length << " " << hashes;
  }
  files["timestamp.json"] =
      SignOnline("timestamp", 5, Fill("'meta':{'snapshot.json':{'version':5,'hashes':[]}}"));
  EXPECT_OUTCOME(Update(), "hashes must be an object");
}

TEST_F(Tuf, WithoutTargetsNothingIsTrusted) {
  files["5.targets.json"] = SignOnline("targets", 5, Fill("'targets':null"));
  const PemTargets pem = Update()->pem.value_or(PemTargets{"no PEM targets"});
  EXPECT_EQ(pem.certificate_authorities + pem.rekor_logs + pem.ct_logs, "");
}

TEST_F(Tuf, AStoredSnapshotWithoutFilesStillPreventsARollback) {
  state = Update()->state;
  for (const int version : {5, 6}) {
    state.snapshot = SignOnline("snapshot", version, Fill("'meta':null"));
    EXPECT_OUTCOME(Update(), version == 5 ? "accepted" : "snapshot.json was rolled back");
  }
}

TEST_F(Tuf, TheSchemeAndThresholdDecideWhetherASignatureSuffices) {
  using enum RsaPadding;
  const Key key = NewRsaKey(2048);
  const std::tuple<const char*, const char*, const char*, RsaPadding, int> cases[] = {
      {"accepted", "rsassa-pss-sha256", "sha256", kPss, 1},
      {"accepted", "rsassa-pss-sha512", "sha512", kPss, 1},
      {"accepted", "rsa-pkcs1v15-sha384", "sha384", kPkcs1, 1},
      {"0 of the 1", "rsassa-pss-sha256", "sha256", kPkcs1, 1},
      {"0 of the 1", "rsassa-pss-sha512", "sha256", kPss, 1},
      {"0 of the 1", "rsa-pkcs1v15-sha384", "sha384", kPss, 1},
      {"0 of the 1", "rsa-pkcs1v15-sha1", "sha1", kPkcs1, 1},
      {"0 of the 1", "ed25519", "sha256", kPkcs1, 1},
      {"0 of the 1", "unknown", "sha256", kPkcs1, 1},
      {"sets no threshold", "unknown", "sha256", kPkcs1, 0},
      {"non-negative integer", "unknown", "sha256", kPkcs1, -1},
  };
  for (const auto& [outcome, scheme, hash, padding, threshold] : cases) {
    const std::string fields =
        Fields("root", 1,
               Fill("'keys':{'a':{'scheme':'$','keyval':{'public':$}}},"
                    "'roles':{'root':{'keyids':['a'],'threshold':$}}",
                    {scheme, Quoted(PemOf(key)), std::to_string(threshold)}));
    base::Arena arena;
    std::string message;
    ASSERT_TRUE(AppendCanonicalJson(*ParseObject(fields, "", arena), message).ok());
    const std::string signature = ToHex(Sign(key, message, EVP_get_digestbyname(hash), padding));
    const TufMetadata root = *ParseTufMetadata(
        Fill("{'signatures':[{'keyid':'a','sig':'$'}],'signed':$}", {signature, fields}), "root",
        arena);
    EXPECT_OUTCOME(CheckThreshold(root, root), outcome) << scheme << " " << hash;
  }
}

TEST(CanonicalJson, EscapesOnlyQuotesAndBackslashesAndHasNoFractions) {
  base::Arena arena;
  std::string out;
  EXPECT_OUTCOME(AppendCanonicalJson(doc::Value::String("a\"b\\c\n"), out), "accepted");
  EXPECT_EQ(out, "\"a\\\"b\\\\c\n\"");
  EXPECT_OUTCOME(AppendCanonicalJson(*ParseObject(R"({"a":1.5})", "", arena), out),
                 "not an integer");
}

}  // namespace
}  // namespace portcullis::signature
