#include "signature/tuf.h"

#include <gtest/gtest.h>

#include <set>

#include "signature/signing_fixture.h"
#include "signature/trust.h"
#include "signature/trusted_root.h"

namespace portcullis::signature {
namespace {

struct Tuf : testing::Test {
  Key a = NewKey();
  Key b = NewKey("ED25519");
  Key online = NewKey("ED25519");
  std::string expired;  // a role
  StringMap files;
  StringMap contents = {{"trusted_root.json", "content"}};  // of the targets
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
          SignTuf(Fields(role, version, rest), {{"online", online}});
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
  EXPECT_EQ(Update()->expires, kSignedAt + kDay);
}

TEST_F(Tuf, TheMirrorCannotCutOffThePath) {
  EXPECT_OUTCOME(FetchTufTarget("/admin?", state, kTrustedRootTarget, kSignedAt, fetch),
                 "query or fragment");
}

TEST_F(Tuf, TheBuiltInRootSignsItself) {
  state.root = SigstoreTufRoot();
  EXPECT_OUTCOME(Update(), "timestamp.json has 0 of the 1");
}

}  // namespace
}  // namespace portcullis::signature
