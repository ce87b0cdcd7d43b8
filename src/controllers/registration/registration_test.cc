#include <gtest/gtest.h>

#include <chrono>
#include <random>
#include <string>
#include <vector>

#include "base/arena.h"
#include "controllers/registration/authority_claims.h"
#include "controllers/registration/certificate_gate.h"
#include "controllers/registration/own_webhooks.h"
#include "controllers/registration/shared_certificates.h"
#include "doc/path.h"
#include "functions/x509.h"
#include "json/json.h"
#include "kube/lease.h"
#include "transport/tls.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

// ---- certificates -------------------------------------------------------------------------------

constexpr std::chrono::seconds kLife(3000);
const std::string kNames[] = {"hook.shop.svc", "hook.shop", "hook"};

SharedCertificates Next(const SharedCertificates& found, std::int64_t now, bool trusted) {
  auto next = NextCertificates(found, {kNames, kLife, now, false, trusted});
  EXPECT_TRUE(next.ok());
  return std::move(next).value();
}

std::size_t Authorities(const SharedCertificates& certificates) {
  return functions::CertificatesOf(certificates.authorities).size();
}

TEST(SharedCertificates, ChangeOverWithoutAMomentOfDistrust) {
  const std::int64_t begin = std::time(nullptr);
  const SharedCertificates first = Next({}, begin, false);
  EXPECT_TRUE(transport::TlsIdentity::FromPem(first.shown.certificate, first.shown.key).ok());
  EXPECT_EQ(Authorities(first), 1U);
  EXPECT_TRUE(first.next.certificate.empty());
  EXPECT_EQ(Next(first, begin + kLife.count() / 2, true), first);

  // The next authority is known before its certificate is shown.
  const std::int64_t late = begin + kLife.count() * 7 / 10;
  const SharedCertificates second = Next(first, late, true);
  EXPECT_EQ(second.shown, first.shown);
  EXPECT_FALSE(second.next.certificate.empty());
  EXPECT_EQ(Authorities(second), 2U);
  EXPECT_EQ(Next(second, late, false), second);

  const SharedCertificates third = Next(second, late, true);
  EXPECT_EQ(third.shown, second.next);
  EXPECT_TRUE(third.next.certificate.empty());
  EXPECT_EQ(Authorities(third), 2U);
}

TEST(SharedCertificates, AuthoritiesLeaveWhenTheyHaveEnded) {
  const std::int64_t begin = std::time(nullptr);
  SharedCertificates old = Next({}, begin, false);
  const auto younger = functions::MakeVouchedFor(kNames, 2 * kLife);
  ASSERT_TRUE(younger.ok());
  old.authorities = younger->authority + old.authorities;
  old.shown = younger->pair;
  const SharedCertificates now = Next(old, begin + kLife.count() + 10, false);
  EXPECT_EQ(now.authorities, younger->authority);
  EXPECT_EQ(now.shown, younger->pair);
}

TEST(SharedCertificates, OneThatHasNotBegunIsNeverShown) {
  const std::int64_t begin = std::time(nullptr);
  const SharedCertificates future =
      Next(Next({}, begin, false), begin + kLife.count() * 7 / 10, true);
  const SharedCertificates replaced = Next(future, begin - kLife.count(), true);
  EXPECT_NE(replaced.shown, future.shown);
  EXPECT_NE(replaced.shown, future.next);
  EXPECT_TRUE(replaced.next.certificate.empty());
}

TEST(SharedCertificates, WithoutAGoodOneTheNextIsShownAtOnce) {
  const std::int64_t begin = std::time(nullptr);
  const SharedCertificates first = Next({}, begin, false);
  const SharedCertificates second = Next(first, begin + kLife.count() * 7 / 10, false);
  // The API server would not take the configurations until the old certificate ended.
  auto waiting = second;
  waiting.shown = {};
  EXPECT_EQ(Next(waiting, begin, false).shown, second.next);
  EXPECT_FALSE(Next({"rubbish", {"rubbish", "x"}, {}}, begin, false).shown.certificate.empty());
}

TEST(SharedCertificates, SurviveASecret) {
  const SharedCertificates first = Next({}, std::time(nullptr), false);
  base::Arena arena;
  const doc::MapEntry members[] = {{Value::String("data"), SecretData(first, arena)}};
  EXPECT_EQ(CertificatesIn(doc::MakeMap(arena, members)), first);
}

struct Issued {
  Issued() {
    const auto made = functions::MakeVouchedFor(kNames, 100 * kLife);
    authority = made->authority;
    identity = *transport::TlsIdentity::FromPem(made->pair.certificate, made->pair.key);
  }
  std::string authority;
  std::shared_ptr<const transport::TlsIdentity> identity;
};

struct TestReplica {
  explicit TestReplica(const Issued& issued) : files(&issued) { holder.Set(issued.identity); }

  const Issued* files;
  transport::IdentityHolder holder;
  CertificateGate gate{holder, kNames[0]};
  AuthorityClaims claims;
  bool is_ready = false;
};

// Replicas are replaced and get new files in any order, and any of them leads.
TEST(CertificateGate, NoReadyReplicaShowsWhatTheWebhooksDoNotTrust) {
  const std::vector<Issued> issued(3);
  for (unsigned seed = 0; seed < 2; ++seed) {
    std::mt19937 random(seed);
    std::vector<std::unique_ptr<TestReplica>> replicas;
    for (int i = 0; i < 3; ++i) replicas.push_back(std::make_unique<TestReplica>(issued[0]));
    std::string annotation;
    std::string bundle = issued[0].authority;
    std::uint64_t now = 0;
    const std::int64_t begin = std::time(nullptr);
    const auto beat = [&] {
      now += 9'000;
      for (const auto& replica : replicas) {
        replica->gate.Update(replica->files->authority, {bundle}, now);
        annotation = replica->claims.Update(annotation, replica->gate.Needed(),
                                            begin + static_cast<std::int64_t>(now / 1000));
        replica->is_ready = replica->is_ready || replica->gate.is_open();
      }
      const TestReplica& leader = *replicas[random() % 3];
      bundle = leader.claims.Bundle(leader.files->authority);
      for (const auto& replica : replicas) {
        if (!replica->is_ready) continue;
        ASSERT_EQ(RefusalBy(bundle, *replica->holder.Get(), kNames[0]), "") << seed << " " << now;
      }
    };
    const auto change = [&](std::size_t number, const Issued& to) {
      if (random() % 2 == 0) {
        replicas[number] = std::make_unique<TestReplica>(to);
      } else {
        replicas[number]->files = &to;
        replicas[number]->holder.Offer(to.identity);
      }
    };
    for (int step = 0; step < 30; ++step, beat()) {
      if (random() % 3 == 0) change(random() % 3, issued[random() % 3]);
    }
    for (std::size_t i = 0; i < 3; ++i) change(i, issued[2]);
    for (int step = 0; step < 5; ++step) beat();
    now += AuthorityClaims::kLife * 1000 / 3;
    beat();
    now += AuthorityClaims::kLife * 1000 * 2 / 3;
    beat();
    EXPECT_EQ(bundle, issued[2].authority) << seed;
    for (const auto& replica : replicas)
      EXPECT_TRUE(replica->is_ready && replica->holder.Get() == issued[2].identity) << seed;
  }
}

TEST(CertificateGate, ACertificateThatNobodyVouchesForIsNeverShown) {
  const Issued good;
  const Issued bad;
  TestReplica running(good);
  TestReplica started(bad);
  running.holder.Offer(bad.identity);
  for (const std::uint64_t now : {0U, 60'000U}) {
    running.gate.Update(good.authority, {good.authority}, now);
    started.gate.Update(good.authority, {good.authority}, now);
  }
  EXPECT_EQ(running.holder.Get(), good.identity);
  EXPECT_NE(running.gate.problem(), "");
  EXPECT_FALSE(started.gate.is_open());
}

TEST(CertificateGate, ClaimsOnlyTheAuthorityThatVouches) {
  const std::vector<Issued> issued(3);
  TestReplica replica(issued[1]);
  replica.gate.Update(issued[0].authority + issued[1].authority + issued[2].authority, {}, 0);
  EXPECT_EQ(replica.gate.Needed(), std::vector{issued[1].authority});
}

TEST(AuthorityClaims, OutliveAReplacedLeaseAndIgnoreRubbish) {
  const std::string needed[] = {Issued().authority};
  const std::int64_t now = std::time(nullptr);
  const std::string annotation = AuthorityClaims().Update("", needed, now);
  AuthorityClaims leader;
  EXPECT_EQ(leader.Update(annotation, {}, now), annotation);
  for (const std::string& other :
       {std::string(), std::string("[1"), R"({"no certificate":)" + std::to_string(now + 9) + "}"})
    EXPECT_EQ(leader.Update(other, {}, now + 1), annotation);
  EXPECT_EQ(leader.Update(annotation, {}, now + AuthorityClaims::kLife), "{}");
}

// ---- the Lease ----------------------------------------------------------------------------------

void Give(const std::string& text, std::uint64_t now, kube::Lease& to) {
  base::Arena arena;
  to.See(*json::Parse(text, arena), now);
}

TEST(Lease, OneAfterTheOther) {
  kube::Lease a("shop", "hook", "a");
  kube::Lease b("shop", "hook", "b");
  EXPECT_TRUE(a.IsFree(0));
  const std::string first = a.Claimed(1'500'000);
  EXPECT_NE(first.find(R"("renewTime":"1970-01-01T00:00:01.500000Z")"), std::string::npos) << first;
  Give(first, 0, a);
  Give(first, 0, b);
  EXPECT_TRUE(a.is_mine());
  EXPECT_FALSE(b.IsFree(14'999));
  EXPECT_TRUE(b.IsFree(15'000));

  // A renewal counts from when it is seen.
  Give(a.Claimed(9'000'000), 9'000, b);
  EXPECT_FALSE(b.IsFree(23'000));
  const std::string taken = b.Claimed(30'000'000);
  EXPECT_NE(taken.find(R"("leaseTransitions":1)"), std::string::npos) << taken;
  Give(taken, 30'000, a);
  EXPECT_FALSE(a.is_mine());
  Give(taken, 30'000, b);
  Give(b.GivenBack(31'000'000), 31'000, a);
  EXPECT_TRUE(a.IsFree(31'000));
}

TEST(Lease, SwitchOutlivesRenewals) {
  kube::Lease lease("shop", "hook", "a");
  Give(lease.Claimed(1), 0, lease);
  EXPECT_FALSE(lease.is_off());
  Give(lease.SwitchedOff(), 0, lease);
  EXPECT_TRUE(lease.is_off());
  Give(lease.Claimed(2), 0, lease);
  EXPECT_TRUE(lease.is_off());
  lease.SeeNone();
  EXPECT_TRUE(lease.is_off());
}

// ---- configurations -----------------------------------------------------------------------------

using Deed = WebhookChange::Deed;

constexpr const char* kWanted = R"({
  "apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingWebhookConfiguration",
  "metadata":{"name":"hook","labels":{"app.kubernetes.io/part-of":"portcullis"}},
  "webhooks":[{"name":"validate-fail.hook.svc","sideEffects":"None","admissionReviewVersions":["v1"],
    "clientConfig":{"service":{"namespace":"shop","name":"hook","path":"/admit/validate/fail"}},
    "rules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["pods"]}]}]})";

std::string Replaced(std::string text, const std::string& old, const std::string& now) {
  const std::size_t at = text.find(old);
  EXPECT_NE(at, std::string::npos) << old;
  return text.replace(at, old.size(), now);
}

TEST(OwnWebhooks, WrittenOnlyWhenSomethingDiffers) {
  const WebhookChange made = ChangeOf(kWanted, "", "shop/hook", "authority");
  EXPECT_EQ(made.deed, Deed::kCreate);
  EXPECT_NE(made.body.find(R"("caBundle":"YXV0aG9yaXR5")"), std::string::npos) << made.body;
  // As an API server answers: with a version and with defaults.
  std::string stored = Replaced(made.body, R"("sideEffects")",
                                R"("matchPolicy":"Equivalent","timeoutSeconds":10,"sideEffects")");
  stored = Replaced(stored, R"("metadata":{)", R"("metadata":{"resourceVersion":"7",)");
  EXPECT_EQ(ChangeOf(kWanted, stored, "shop/hook", "authority").deed, Deed::kNone);

  const std::string edited = Replaced(stored, R"("pods")", R"("secrets")");
  const WebhookChange repaired = ChangeOf(kWanted, edited, "shop/hook", "authority");
  EXPECT_EQ(repaired.deed, Deed::kReplace);
  EXPECT_NE(repaired.body.find(R"("resourceVersion":"7")"), std::string::npos) << repaired.body;
  EXPECT_NE(repaired.body.find(R"("pods")"), std::string::npos) << repaired.body;

  EXPECT_EQ(ChangeOf(kWanted, stored, "shop/hook", "another").deed, Deed::kReplace);
  // Somebody else fills the bundle in.
  EXPECT_EQ(ChangeOf(kWanted, stored, "shop/hook", "").deed, Deed::kNone);
  EXPECT_EQ(ChangeOf("", stored, "shop/hook", "").deed, Deed::kDelete);
  EXPECT_EQ(ChangeOf("", "", "shop/hook", "").deed, Deed::kNone);
}

TEST(OwnWebhooks, LeaveOthersAlone) {
  const std::string stored = ChangeOf(kWanted, "", "shop/hook", "authority").body;
  EXPECT_EQ(ChangeOf(kWanted, stored, "other/hook", "authority").deed, Deed::kForeign);
  EXPECT_EQ(ChangeOf("", stored, "other/hook", "authority").deed, Deed::kNone);
  // Applied by hand, without the annotation.
  EXPECT_EQ(ChangeOf("", kWanted, "shop/hook", "authority").deed, Deed::kDelete);
  EXPECT_EQ(ChangeOf("", kWanted, "other/hook", "authority").deed, Deed::kNone);
  const std::string unlabelled = Replaced(stored, R"("portcullis"})", R"("kyverno"})");
  EXPECT_EQ(ChangeOf(kWanted, unlabelled, "shop/hook", "authority").deed, Deed::kForeign);
}

}  // namespace
}  // namespace portcullis::controllers
