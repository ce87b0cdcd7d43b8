#include "registry/kms_keys.h"

#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <future>
#include <random>
#include <vector>

#include "net/loopback_fixture.h"
#include "registry/client.h"

namespace portcullis::registry {
namespace {

using namespace std::chrono_literals;

// The test moves the clock, and decides what the KMS answers: a key, "down" or "refused".
struct KmsCache : testing::Test {
  const std::string address = "hashivault://ci";
  KmsKeys::Time now;
  std::string answer = "first";
  cloud::KmsKey::State state = cloud::KmsKey::State::kEnabled;
  std::string state_error;
  // If `gate` is set, the fake KMS answers only once the future is ready.
  std::shared_future<void> gate;
  std::atomic<int> calls = 0;
  std::vector<std::string> reported;
  KmsKeys keys{[this](const auto&, auto&) { return Fetch(); }, [this] { return now; }};

  void SetUp() override {
    ASSERT_TRUE(keys.Allow(address).ok());
    keys.Observe([this](const auto& before, const auto& after) {
      if (after.problem != before.problem) reported.push_back(after.problem);
    });
  }

  KmsKeys::Answer Fetch() {
    ++calls;
    if (gate.valid()) gate.wait();
    if (answer == "down") return base::Error(base::ErrorCode::kIo, answer);
    if (answer == "refused") return base::Error(base::ErrorCode::kForbidden, answer);
    return cloud::KmsKey{.pem = answer, .state = state, .state_error = state_error};
  }

  std::string Peek() {
    const auto found = keys.Find(address);
    if (!found) return "waiting";
    if (found->ok()) return found->value().pem + found->value().state_error;
    return found->error().code == base::ErrorCode::kIo ? "down" : "refused";
  }

  void Settle() {
    EXPECT_TRUE(net::TaskPool(0).Run(keys.Wait(address), net::Deadline::clock::now() + 1h).ok());
  }

  // Looks up the key as a request does, waiting for a fetch if necessary. It also lets any
  // background refresh finish.
  std::string Ask() {
    const std::string seen = Peek();
    Settle();
    return seen == "waiting" ? Peek() : seen;
  }

  // Advances the clock and refreshes the keys, as a server does while it gets no requests.
  void Idle(std::chrono::seconds time) {
    for (const auto end = now + time; now < end;) {
      now += KmsKeys::kRefreshTick;
      keys.RefreshDue();
      Settle();
    }
  }
};

TEST_F(KmsCache, FetchesOnlyListedKeys) {
  for (const char* other : {"hashivault://c", "hashivault://ci2", "hashivault://ci/../x", ""})
    EXPECT_NE(keys.Find(other).value().error().code, base::ErrorCode::kIo);
  EXPECT_EQ(calls, 0);
}

TEST_F(KmsCache, AnIdleServerHasTheKeyWhenTheOutageComes) {
  EXPECT_TRUE(keys.HealthOfAll().at(0).is_pending);
  Idle(2h);
  EXPECT_FALSE(keys.HealthOfAll().at(0).is_pending);
  answer = "down";
  Idle(50min);
  EXPECT_EQ(Peek(), "first");
}

TEST_F(KmsCache, TheFirstRequestDoesNotInheritAnOutageAtTheStart) {
  answer = "down";
  Idle(30s);
  answer = "first";
  EXPECT_EQ(Ask(), "first");
}

TEST_F(KmsCache, AnUnknownStateDoesNotReviveADisabledKey) {
  using enum cloud::KmsKey::State;
  const auto after = [this](const char* next, cloud::KmsKey::State next_state) {
    answer = next;
    state = next_state;
    Idle(5min);
    return Ask();
  };
  EXPECT_EQ(after("first", kUnknown), "first");
  EXPECT_NE(keys.HealthOfAll().at(0).advice, "");
  EXPECT_EQ(after("first", kDisabled), "refused");
  for (const char* next : {"first", "down", "first", "refused", "first"})
    EXPECT_EQ(after(next, kUnknown), "refused") << next;
  // The address is an alias that moves to a second key, and then back to the disabled key.
  EXPECT_EQ(after("second", kUnknown), "second");
  EXPECT_EQ(after("first", kUnknown), "refused");
  EXPECT_EQ(after("first", kEnabled), "first");
  EXPECT_EQ(keys.HealthOfAll().at(0).advice, "");
  EXPECT_EQ(after("first", kUnknown), "first");
}

TEST_F(KmsCache, AnOutageOfTheStateKeepsOnlyTheSameKey) {
  EXPECT_EQ(Ask(), "first");
  state = cloud::KmsKey::State::kUnknown;
  state_error = " without a state";
  Idle(30min);
  EXPECT_EQ(Peek(), "first");
  EXPECT_EQ(keys.HealthOfAll().at(0).problem, state_error);
  answer = "second";
  Idle(1min);
  EXPECT_EQ(Peek(), "second without a state");
}

TEST_F(KmsCache, RequestsShareAFetchAndDoNotWaitForARefresh) {
  for (const char* meanwhile : {"waiting", "first"}) {
    std::promise<void> open;
    gate = open.get_future();
    for (int i = 0; i < 1000; ++i) EXPECT_EQ(Peek(), meanwhile);
    // A request that gives up does not end the fetch.
    EXPECT_FALSE(net::TaskPool(0).Run(keys.Wait(address), {}).ok());
    open.set_value();
    Settle();
    EXPECT_EQ(calls.exchange(0), 1);
    now += 299s;
  }
  EXPECT_TRUE(reported.empty());
}

TEST_F(KmsCache, AnOutageKeepsTheKeyForAnHour) {
  EXPECT_EQ(Ask(), "first");
  answer = "down";
  Idle(59min);
  EXPECT_EQ(Peek(), "first");
  EXPECT_EQ(keys.HealthOfAll().at(0).problem, "down");
  Idle(1min);
  EXPECT_EQ(Peek(), "down");
  answer = "second";
  Idle(30s);
  EXPECT_EQ(Peek(), "second");
  EXPECT_EQ(reported, (std::vector<std::string>{"down", ""}));
}

TEST_F(KmsCache, AnOutageDoesNotReviveARefusedKey) {
  EXPECT_EQ(Ask(), "first");
  for (const char* next : {"refused", "down"}) {
    answer = next;
    Idle(5min);
    EXPECT_EQ(Peek(), "refused");
  }
  Idle(2h);
  EXPECT_EQ(Peek(), "refused");
  answer = "first";
  Idle(30s);
  EXPECT_EQ(Peek(), "first");
}

TEST_F(KmsCache, AnyHistoryKeepsTheLimits) {
  std::mt19937 random(1);
  const std::vector<std::string> answers = {"first", "second", "down", "refused"};
  const std::vector<std::chrono::seconds> pauses = {1s, 19s, 60s, 239s, 300s, 3000s};
  // For each answer, the last time at which the KMS would have given it.
  std::map<std::string, KmsKeys::Time> last_true;
  for (int step = 0; step < 3000; ++step) {
    if (random() % 3 == 0) answer = answers[random() % answers.size()];
    now += pauses[random() % pauses.size()];
    last_true[answer] = now;
    const std::string seen = Ask();
    const bool was_down = last_true.contains("down") && now - last_true["down"] < 5min;
    if (seen != "refused") {
      ASSERT_LT(now - last_true.at(seen), was_down ? 60min : 5min) << step;
    }
    const int before = calls;
    Ask();
    ASSERT_EQ(calls, before) << step;
  }
}

// Tests KmsKeys with real HTTP requests to a fake Vault on loopback.
struct KmsOverHttp : testing::Test {
  const std::string address = "hashivault://ci";
  KmsKeys::Time now;
  net::GuardedClient http{nullptr, [](const std::string&) { return net::Addresses(); }};
  KmsKeys keys{std::bind_front(DownloadKmsKey, std::ref(http), std::vector<std::string>()),
               [this] { return now; }};

  void SetUp() override {
    for (const char* name : {"VAULT_CACERT", "VAULT_KEY_PREFIX"}) ::unsetenv(name);
    ::setenv("VAULT_TOKEN_FILE", "/dev/null", 1);
    ASSERT_TRUE(keys.Allow(address).ok());
  }

  static std::string Key(const std::string& fields = R"("type": "ecdsa-p256")") {
    return R"({"data": {)" + fields +
           R"(, "keys": {"1": {"public_key": ")"
           R"(-----BEGIN PUBLIC KEY-----\n)"
           R"(MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEeQUb+4EOssB9QegMCSgUptPFXeju\n)"
           R"(WOZQTph8ydmgXkCDhGe4KjVXsMgCT30NQ4+X+eMP+wqsHBtxCBjpIaHdQg==\n)"
           R"(-----END PUBLIC KEY-----\n)"
           R"("}}}})";
  }

  // Refreshes the key ten minutes later from a Vault that sends the given response. Returns what a
  // request then finds: "key", "down" or "refused".
  std::string After(const std::string& status, const std::string& body = "",
                    const char* token = "token", const std::string& host = "127.0.0.1") {
    const net::LoopbackServer vault(status, body);
    ::setenv("VAULT_ADDR", ("http://" + host + ":" + vault.port).c_str(), 1);
    ::setenv("VAULT_TOKEN", token, 1);
    now += 10min;
    keys.RefreshDue();
    EXPECT_TRUE(net::TaskPool(0).Run(keys.Wait(address), net::Deadline::clock::now() + 1h).ok());
    const KmsKeys::Answer found = keys.Find(address).value();
    if (found.ok()) return "key";
    return found.error().code == base::ErrorCode::kIo ? "down" : "refused";
  }
};

TEST_F(KmsOverHttp, AVaultWithoutALeaderKeepsTheKeyForAnHour) {
  for (const char* status : {"307 Temporary Redirect", "412 Precondition Failed"}) {
    ASSERT_EQ(After("200 OK", Key()), "key");
    for (int i = 0; i < 5; ++i) EXPECT_EQ(After(status), "key") << status;
    EXPECT_EQ(After(status), "down") << status;
  }
}

TEST_F(KmsOverHttp, OtherFailuresDropTheKey) {
  const auto after_a_key = [this](const auto&... failure) {
    EXPECT_EQ(After("200 OK", Key()), "key");
    return After(failure...);
  };
  EXPECT_EQ(after_a_key("200 OK", Key(), ""), "refused");
  EXPECT_EQ(after_a_key("200 OK", Key(), "token", "unknown.test"), "refused");
  EXPECT_EQ(after_a_key("200 OK", Key(R"("type": "ed25519")")), "refused");
  EXPECT_EQ(after_a_key("200 OK", Key(R"("min_decryption_version": 2)")), "refused");
  for (const char* status : {"200 OK", "308 Moved", "403 Forbidden", "404 Not Found"})
    EXPECT_EQ(after_a_key(status, "<html></html>"), "refused") << status;
  EXPECT_EQ(After("307 Temporary Redirect"), "refused");
}

}  // namespace
}  // namespace portcullis::registry
