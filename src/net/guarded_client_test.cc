// Tests the HTTP client that checks hosts and addresses against an allowlist, and the DNS cache,
// task pool and expiring cache that go with it.

#include "net/guarded_client.h"

#include <gtest/gtest.h>

#include <atomic>
#include <cstring>
#include <latch>
#include <string>
#include <thread>

#include "net/expiring_cache.h"
#include "net/loopback_fixture.h"

namespace portcullis::net {
namespace {

Deadline InAMinute() { return Deadline::clock::now() + std::chrono::minutes(1); }

class Guarded : public testing::Test {
 protected:
  // Sends a GET, and returns the HTTP status as text, or the error message.
  std::string Get(const std::string& url, const std::string& allowed,
                  const std::string& origin = "") {
    const HostList hosts = *HostList::Parse({allowed});
    base::ByteBudget memory(1 << 20);
    TaskBudget budget(InAMinute(), memory);
    HttpRequest request;
    request.url = url;
    const auto response = client_.Send(request, {&hosts, "--flag", origin}, budget);
    return response.ok() ? std::to_string(response->status) : response.error().message;
  }

  LoopbackServer server_{"200 OK"};
  const std::string url_ = "http://inner.test:" + server_.port;
  int resolutions_ = 0;
  GuardedClient client_{nullptr, [this](const std::string&) {
                          ++resolutions_;
                          return std::vector{*go::ParseIpAddress("127.0.0.1")};
                        }};
};

TEST_F(Guarded, DoesNotResolveForbiddenNames) {
  for (const char* allowed : {"test", "ner.test", "*.inner.test", "inner.test:1"}) {
    EXPECT_NE(Get(url_, allowed).find("--flag does not allow"), std::string::npos) << allowed;
  }
  EXPECT_EQ(resolutions_, 0);
}

TEST_F(Guarded, ChecksTheResolvedAddress) {
  EXPECT_TRUE(Get(url_, "inner.test").ends_with("blocked address 127.0.0.1"));
  EXPECT_TRUE(Get("http://2130706433:" + server_.port, "*").ends_with("blocked address 127.0.0.1"));
  EXPECT_NE(Get(url_, "10.0.0.0/8").find("does not allow"), std::string::npos);
  EXPECT_EQ(server_.connections, 0);
  EXPECT_EQ(Get(url_, "127.0.0.0/8"), "200");
}

TEST_F(Guarded, ChecksEveryRedirect) {
  const LoopbackServer registry("302 Found\r\nLocation: " + url_);
  const std::string url = "http://registry.test:" + registry.port;
  EXPECT_TRUE(
      Get(url, "*", "registry.test").ends_with("inner.test has the blocked address 127.0.0.1"));
  EXPECT_EQ(server_.connections, 0);
  EXPECT_EQ(Get(url, "127.0.0.1/32"), "200");
}

TEST_F(Guarded, LimitsTheSizeAfterDecompression) {
  constexpr char kThousandBlanks[] =
      "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\x53\x50\x18\x05\xa3\x60\x14\x0c\x77\x00\x00\x82\xe3"
      "\x93\xcd\xe8\x03\x00\x00";
  const LoopbackServer server("200 OK\r\nContent-Encoding: gzip",
                              {kThousandBlanks, sizeof kThousandBlanks - 1});
  base::ByteBudget memory(1 << 20);
  TaskBudget budget(InAMinute(), memory);
  HttpRequest request;
  request.url = "http://127.0.0.1:" + server.port;
  request.accepts_gzip = true;
  request.max_buffered = 1000;
  EXPECT_EQ(client_.Send(request, {}, budget)->body, std::string(1000, ' '));
  request.max_buffered = 999;
  EXPECT_TRUE(client_.Send(request, {}, budget).error().message.ends_with("is too large"));
}

TEST(NameCache, SilentNamesTakeOnlyTheThreadsOfTheirLane) {
  const auto answered = std::make_shared<std::latch>(1);
  NameCache names([answered](const std::string& host) {
    if (host.starts_with("silent")) answered->wait();
    return LiteralAddresses("192.0.2.1");
  });
  constexpr std::chrono::minutes kPatience(1);
  for (int i = 0; i < 200; ++i) EXPECT_FALSE(names.Find("silent.test", "tenant", {}));
  EXPECT_TRUE(names.Find("a.test", "tenant", kPatience));
  for (int i = 0; i < 200; ++i)
    EXPECT_FALSE(names.Find("silent" + std::to_string(i), "tenant", {}));
  EXPECT_FALSE(names.Find("b.test", "tenant", std::chrono::milliseconds(20)));
  EXPECT_TRUE(names.Find("b.test", "other", kPatience));
  answered->count_down();
  EXPECT_TRUE(names.Find("silent199", "tenant", kPatience));
}

// This test only classifies addresses, and makes no connection.
TEST(Destinations, ReservedAddressesCannotBeAllowed) {
  const HostList all = *HostList::Parse({"*", "0.0.0.0/0", "::/0"});
  const auto allows = [&](const char* address) {
    return Guard{&all, "", "a.test"}
        .CheckAddress(*ParseEndpoint("http://a.test"), *go::ParseIpAddress(address))
        .ok();
  };
  for (const char* address :
       {"169.254.0.1", "::ffff:169.254.0.1", "64:ff9b::a9fe:1", "::169.254.0.1", "2002:a9fe:1::1",
        "fe80::1", "0.0.0.0", "::", "224.0.0.1"}) {
    EXPECT_FALSE(allows(address)) << address;
  }
  EXPECT_TRUE(allows("192.0.2.1"));
}

TEST(Destinations, AmbiguousUrlsAreRejected) {
  for (const char* url : {"file:///a", "http://a@b", "http://a\\b", "http:a", "http://",
                          "http://a:99999", "http://[::1%25lo]"}) {
    EXPECT_FALSE(ParseEndpoint(url).ok()) << url;
  }
}

TEST(TaskPool, SharesOnlyTasksWithOneKey) {
  std::atomic<int> runs = 0;
  std::latch submitted(1);
  std::latch answered(5);
  TaskPool pool(1);
  const auto run = [&](TaskBudget&) -> TaskResult {
    submitted.wait();
    return std::to_string(++runs);
  };
  for (const char* key : {"a", "a", "b", "", ""}) {
    pool.Submit({key, "host", run}, InAMinute(), [&](const TaskResult&) { answered.count_down(); });
  }
  submitted.count_down();
  answered.wait();
  EXPECT_EQ(runs, 4);
}

TEST(ExpiringCache, EvictsTheLeastRecentlyUsed) {
  ExpiringCache<int> cache(25'000);
  for (const char* key : {"a", "b", "c"}) {
    cache.Put(key, 1, std::chrono::hours(1), 10'000);
    EXPECT_TRUE(cache.Find("a"));
  }
  EXPECT_FALSE(cache.Find("b"));
}

}  // namespace

}  // namespace portcullis::net
