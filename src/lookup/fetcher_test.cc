// Tests how the list calls of policies are shared, parsed and kept within the memory limit.

#include "lookup/fetcher.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "doc/path.h"
#include "json/json.h"
#include "lookup/list_reader.h"

namespace portcullis::lookup {
namespace {

constexpr std::size_t kMegabyte = std::size_t{1} << 20;

// Returns a PodList whose items have about 1 kB each. Most of that text is the same in all items,
// unless `is_varied` is set.
std::string ListText(int count, bool is_varied) {
  std::string out = R"({"kind":"PodList","apiVersion":"v1","metadata":{},"items":[)";
  for (int i = 0; i < count; ++i) {
    const std::string number = std::to_string(i);
    out += (i == 0 ? R"({"name":")" : R"(, {"name":")") + number +
           R"(","odd":[1,1.5,"1",null,{},[],"],\"{",["a","b"],{"a":"b"}],"text":")" +
           std::string(1000, 'x') + (is_varied ? number : "") + "\"}";
  }
  return out + "]}";
}

// A fake transport that holds each call until the test answers it.
class HeldCalls final : public net::HttpTransport {
 public:
  CallId Start(net::HttpRequest /*request*/, net::HttpCallbacks callbacks) override {
    open_[++started] = std::move(callbacks);
    return started;
  }
  void Cancel(CallId id) override { open_.erase(id); }

  void Answer(CallId id, const std::string& body) {
    constexpr std::size_t kPacket = 9973;
    const net::HttpCallbacks callbacks = open_.at(id);
    net::HttpResponse response{200, 0, {}, {}};
    for (std::size_t at = 0; at < body.size() && open_.contains(id); at += kPacket) {
      response.body.append(body, at, kPacket);
      callbacks.on_data(response);
    }
    if (open_.erase(id) != 0) callbacks.on_end(response);
  }

  CallId started = 0;

 private:
  std::map<CallId, net::HttpCallbacks> open_;
};

class Fetching : public testing::Test {
 protected:
  Fetching() {
    uv_loop_init(&loop_);
    auto transport = std::make_unique<HeldCalls>();
    calls_ = transport.get();
    client_.emplace(&loop_, kube::ApiServer(), kMegabyte, std::move(transport));
    fetcher_.emplace(*client_, [] {});
  }
  ~Fetching() override {
    fetcher_.reset();
    client_.reset();
    uv_run(&loop_, UV_RUN_DEFAULT);
    uv_loop_close(&loop_);
  }

  std::shared_ptr<Fetch> List() {
    auto fetch = std::make_shared<Fetch>(memory_);
    fetch->target = "/api/v1/pods";
    fetch->deadline = std::chrono::steady_clock::now() + std::chrono::hours(1);
    fetcher_->Submit(fetch);
    uv_run(&loop_, UV_RUN_NOWAIT);
    return fetch;
  }
  // Waits until the call with this number has started, and answers it with `body`.
  void Answer(std::uint64_t call, const std::string& body) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (calls_->started < call && std::chrono::steady_clock::now() < end)
      uv_run(&loop_, UV_RUN_NOWAIT);
    ASSERT_EQ(calls_->started, call);
    calls_->Answer(call, body);
  }
  std::size_t CountOf(const Fetch& fetch) {
    return doc::Items(fetch.Read(arena_).object, "items").size();
  }

  base::Arena arena_;
  base::ByteBudget memory_{kMegabyte};
  uv_loop_t loop_{};
  HeldCalls* calls_ = nullptr;
  std::optional<kube::ApiClient> client_;
  std::optional<Fetcher> fetcher_;
};

TEST_F(Fetching, SharesOnlyACallThatIsSentLater) {
  const auto first = List();
  const auto later = {List(), List(), List()};
  Answer(1, ListText(1, false));
  EXPECT_EQ(CountOf(*first), 1U);
  for (const auto& fetch : later) EXPECT_FALSE(fetch->done);
  Answer(2, ListText(600, true));  // there is room for one copy
  for (const auto& fetch : later) EXPECT_EQ(CountOf(*fetch), 600U);
}

TEST_F(Fetching, WaitsForMemory) {
  const std::string text = ListText(500, true);
  auto first = List();
  Answer(1, text);
  const auto second = List();
  Answer(2, text);
  EXPECT_FALSE(second->done);
  first.reset();
  Answer(3, text);
  EXPECT_EQ(CountOf(*second), 500U);
}

TEST_F(Fetching, AListThatCanNeverFitIsOverload) {
  const auto fetch = List();
  Answer(1, ListText(2000, true));
  EXPECT_TRUE(fetch->done && IsOverloaded(fetch->response));
  EXPECT_EQ(memory_.available(), kMegabyte);
}

TEST_F(Fetching, AListMayHaveMoreTextThanThereIsMemory) {
  const std::string text = ListText(2000, false);
  const auto fetch = List();
  Answer(1, text);
  EXPECT_TRUE(json::ToString(fetch->Read(arena_).object) ==
              json::ToString(WithTypedItems(*json::Parse(text, arena_), arena_)));
}

TEST_F(Fetching, ADamagedListIsNotAShorterOne) {
  const std::string text = ListText(400, false);
  const std::string start = text.substr(0, text.rfind(", {"));
  std::uint64_t call = 0;
  for (const char* end : {"", ",", ",]}", ",?,{}]}"}) {
    const auto fetch = List();
    Answer(++call, start + end);
    EXPECT_TRUE(fetch->done && !fetch->Read(arena_).ok()) << end;
  }
}

}  // namespace
}  // namespace portcullis::lookup
