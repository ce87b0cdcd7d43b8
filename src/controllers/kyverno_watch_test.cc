// Tests whose clock decides whether a Lease of Kyverno is held, using scripted responses.

#include "controllers/kyverno_watch.h"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace portcullis::controllers {
namespace {

// A fake transport whose calls stay open until the test answers them.
struct OpenCalls final : net::HttpTransport {
  CallId Start(net::HttpRequest request, net::HttpCallbacks callbacks) override {
    by_url[request.url] = std::move(callbacks);
    return 1;
  }
  void Cancel(CallId) override {}

  std::map<std::string, net::HttpCallbacks> by_url;
};

// The API server's clock is years behind this machine's.
class KyvernoLeases : public testing::Test {
 protected:
  void SetUp() override {
    uv_loop_init(&loop_);
    auto transport = std::make_unique<OpenCalls>();
    calls_ = transport.get();
    client_.emplace(&loop_, kube::ApiServer(), kube::ApiClient::kDefaultListBytes,
                    std::move(transport));
  }
  void TearDown() override {
    watch_.reset();
    client_.reset();
    uv_run(&loop_, UV_RUN_DEFAULT);
    uv_loop_close(&loop_);
  }

  static net::HttpResponse Response(int status, std::string body) {
    net::HttpResponse response{status, 0, std::move(body), {}};
    response.date = "Wed, 01 Jan 2020 12:00:00 GMT";
    return response;
  }
  static std::string LeaseRenewedAt(const std::string& time, const std::string& version) {
    return R"({"metadata":{"name":"kyverno","namespace":"kyverno","resourceVersion":")" + version +
           R"("},"spec":{"leaseDurationSeconds":15,"renewTime":"2020-01-01T)" + time + R"(Z"}})";
  }
  std::map<std::string, net::HttpCallbacks> TakeCalls(std::size_t count) {
    while (calls_->by_url.size() < count) uv_run(&loop_, UV_RUN_NOWAIT);
    return std::exchange(calls_->by_url, {});
  }
  // Starts the watch, and answers the list of each of its four Leases with this one.
  void List(const std::string& lease) {
    watch_.emplace(*client_, log_, [] {});
    for (const auto& [url, callbacks] : TakeCalls(4)) {
      auto response =
          Response(200, R"({"metadata":{"resourceVersion":"1"},"items":[)" + lease + "]}");
      callbacks.on_end(response);
    }
  }
  void Modify(const std::string& lease) {
    auto response = Response(200, R"({"type":"MODIFIED","object":)" + lease + "}\n");
    TakeCalls(4).begin()->second.on_data(response);
  }
  bool IsRunning() const { return watch_ && watch_->is_running(); }
  // Returns true if the response to this call corrects the client's clock.
  bool CorrectsClock(const kube::ApiRequest& request, int status) {
    constexpr std::int64_t kYear2021 = 1'609'459'200;
    if (!client_) return false;
    client_->Send(request, [](const kube::ApiAnswer&) {});
    auto response = Response(status, "{}");
    TakeCalls(1).begin()->second.on_end(response);
    return client_->clock().NowSeconds() < kYear2021;
  }

 private:
  uv_loop_t loop_{};
  telemetry::Log log_{open("/dev/null", O_WRONLY), telemetry::LogFormat::kText};
  OpenCalls* calls_ = nullptr;
  std::optional<kube::ApiClient> client_;
  std::optional<KyvernoWatch> watch_;
};

TEST_F(KyvernoLeases, TheApiServersClockDecidesWhetherALeaseIsOld) {
  List(LeaseRenewedAt("11:59:58", "1"));
  EXPECT_TRUE(IsRunning());
}

TEST_F(KyvernoLeases, ARenewalCountsWhateverItsTime) {
  List(LeaseRenewedAt("11:00:00", "1"));
  EXPECT_FALSE(IsRunning());
  Modify(LeaseRenewedAt("11:00:02", "2"));
  EXPECT_TRUE(IsRunning());
}

TEST_F(KyvernoLeases, OnlyTheApiServersOwnResponsesSetTheClock) {
  EXPECT_FALSE(CorrectsClock({.target = "/api/v1/namespaces/shop/services/web/proxy"}, 200));
  EXPECT_FALSE(CorrectsClock({.target = "/api", .sets_clock = true}, 502));
  EXPECT_TRUE(CorrectsClock({.target = "/api", .sets_clock = true}, 200));
}

}  // namespace
}  // namespace portcullis::controllers
