#include "registry/kms_keys.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <random>
#include <vector>

namespace portcullis::registry {
namespace {

using namespace std::chrono_literals;

// The test moves the clock, and decides what the KMS answers: a key, "down" or "refused".
struct KmsCache : testing::Test {
  const std::string address = "hashivault://ci";
  KmsKeys::Time now;
  std::string answer = "first";
  std::shared_future<void> gate;  // if valid, the KMS answers only once it is ready
  std::atomic<int> calls = 0;
  std::vector<std::string> reported;
  KmsKeys keys{[this](const auto&, auto&) { return Fetch(); }, [this] { return now; }};

  void SetUp() override {
    ASSERT_TRUE(keys.Allow(address).ok());
    keys.Observe([this](const auto&, const std::string& problem) { reported.push_back(problem); });
  }

  KmsKeys::Answer Fetch() {
    ++calls;
    if (gate.valid()) gate.wait();
    if (answer == "down") return base::Error(base::ErrorCode::kIo, answer);
    if (answer == "refused") return base::Error(base::ErrorCode::kForbidden, answer);
    return cloud::KmsKey{answer};
  }

  std::string Peek() {
    const auto found = keys.Find(address);
    if (!found) return "waiting";
    if (found->ok()) return found->value().pem;
    return found->error().code == base::ErrorCode::kIo ? "down" : "refused";
  }

  void Settle() {
    EXPECT_TRUE(net::TaskPool(0).Run(keys.Wait(address), net::Deadline::clock::now() + 1h).ok());
  }

  // As a request does. It also lets a refresh finish that the request has not waited for.
  std::string Ask() {
    const std::string seen = Peek();
    Settle();
    return seen == "waiting" ? Peek() : seen;
  }

  // As a server without requests does.
  void Idle(std::chrono::seconds time) {
    for (const auto end = now + time; now < end;) {
      now += KmsKeys::kRefreshTick;
      keys.RefreshDue();
      Settle();
    }
  }
};

TEST_F(KmsCache, FetchesOnlyListedKeysThatAreUsed) {
  for (const char* other : {"hashivault://c", "hashivault://ci2", "hashivault://ci/../x", ""})
    EXPECT_NE(keys.Find(other).value().error().code, base::ErrorCode::kIo);
  Idle(1h);
  EXPECT_EQ(calls, 0);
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
  EXPECT_EQ(keys.Problems().at(address), "down");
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
  std::map<std::string, KmsKeys::Time> last_true;  // when the KMS would last have given an answer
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

}  // namespace
}  // namespace portcullis::registry
