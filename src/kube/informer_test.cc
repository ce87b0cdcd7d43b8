// Tests what an informer caches and reports to its observer during a list, using scripted
// responses.

#include "kube/informer.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <memory>
#include <optional>
#include <string>

#include "json/json.h"

namespace portcullis::kube {
namespace {

// A fake transport that remembers only the last call, since an informer makes one call at a time.
struct LastCall final : net::HttpTransport {
  CallId Start(net::HttpRequest request, net::HttpCallbacks given) override {
    url = request.url;
    callbacks = std::move(given);
    return 1;
  }
  void Cancel(CallId) override { callbacks = {}; }

  std::string url;
  net::HttpCallbacks callbacks;
};

class InformerTest : public testing::Test {
 protected:
  struct Kept {
    std::string data;
    std::shared_ptr<int> counter;
    bool operator==(const Kept&) const = default;
  };

  void SetUp() override {
    uv_loop_init(&loop_);
    auto transport = std::make_unique<LastCall>();
    call_ = transport.get();
    client_.emplace(&loop_, ApiServer(), ApiClient::kDefaultListBytes, std::move(transport));
    const auto keep = [this](const doc::Value& object, const Kept*) {
      return Kept{std::string(object.StringAt("data")), counter_};
    };
    informer_.emplace(*client_, complaints_, WatchTarget{"/things"}, keep, [] {});
    informer_->Observe([this](const auto& key, const Kept* before, const Kept* after) {
      told_ += (before == nullptr ? "+" : after == nullptr ? "-" : "~") + key.second;
    });
    Page(Item("a", 1) + "," + Item("b", 2) + "," + Item("c", 3), 10);
    ASSERT_EQ(std::exchange(told_, ""), "+a+b+c");
    informer_->Relist();
  }
  void TearDown() override {
    informer_.reset();
    client_.reset();
    uv_run(&loop_, UV_RUN_DEFAULT);
    uv_loop_close(&loop_);
  }

  static std::string Item(const std::string& name, int version, const std::string& data = "old") {
    return R"({"metadata":{"name":")" + name + R"(","resourceVersion":")" +
           std::to_string(version) + R"("},"data":")" + data + "\"}";
  }
  const std::string& NextUrl() {
    while (!call_->callbacks.on_end) uv_run(&loop_, UV_RUN_NOWAIT);
    return call_->url;
  }
  void Answer(int status, const std::string& body) {
    NextUrl();
    net::HttpResponse response{status, 0, body, {}};
    std::exchange(call_->callbacks, {}).on_end(response);
  }
  void Page(const std::string& items, int version, const std::string& next = "") {
    Answer(200, R"({"metadata":{"resourceVersion":")" + std::to_string(version) +
                    R"(","continue":")" + next + R"("},"items":[)" + items + "]}");
  }
  void Event(const std::string& type, const std::string& object) {
    net::HttpResponse response{
        200, 0, R"({"type":")" + type + R"(","object":)" + object + "}\n", {}};
    call_->callbacks.on_data(response);
  }
  std::string Data(const std::string& name) const {
    return informer_->entries().at({"", name}).stored.data;
  }
  long copies() const { return counter_.use_count() - 1; }

  uv_loop_t loop_{};
  telemetry::Log log_{STDERR_FILENO, telemetry::LogFormat::kText};
  telemetry::Troubles troubles_;
  telemetry::Complaints complaints_{log_, troubles_, "failed", "recovered"};
  std::shared_ptr<int> counter_ = std::make_shared<int>();
  LastCall* call_ = nullptr;
  std::optional<ApiClient> client_;
  std::optional<Informer<Kept>> informer_;
  std::string told_;
};

TEST_F(InformerTest, HoldsOnlyDifferencesAsideUntilTheListEnds) {
  Page(Item("a", 1) + "," + Item("b", 11, "new"), 20, "next");
  EXPECT_EQ(copies(), 4);
  EXPECT_EQ(Data("b"), "old");
  EXPECT_EQ(told_, "");
  Page(Item("d", 12), 20);
  EXPECT_EQ(copies(), 3);
  EXPECT_EQ(Data("b"), "new");
  EXPECT_EQ(told_, "-c~b+d");
}

TEST_F(InformerTest, ForgetsAListThatFailed) {
  Page(Item("a", 1) + "," + Item("aa", 11), 20, "next");
  Answer(410, "{}");
  EXPECT_EQ(NextUrl().find("continue="), std::string::npos);
  EXPECT_EQ(informer_->entries().size(), 3U);
  Page(Item("b", 2) + "," + Item("c", 3), 30);
  EXPECT_EQ(told_, "-a");
}

TEST_F(InformerTest, SeesOtherContentUnderTheSameVersionAfterARestore) {
  Page(Item("a", 1) + "," + Item("b", 2, "new") + "," + Item("c", 3), 10);
  EXPECT_EQ(told_, "~b");
  EXPECT_EQ(Data("b"), "new");
}

TEST_F(InformerTest, KeepsAnObjectThatIsWrittenDuringTheList) {
  Page(Item("a", 1), 20, "next");
  base::Arena arena;
  informer_->Apply(*json::Parse(Item("a", 21, "new"), arena), false);
  Page(Item("b", 2) + "," + Item("c", 3), 20);
  EXPECT_EQ(told_, "~a");
  EXPECT_EQ(Data("a"), "new");
}

TEST_F(InformerTest, FinishesAListWhoseTokenExpiresAndMissesNoChange) {
  Page(Item("a", 1), 20, "expiring");
  Answer(410, R"({"kind":"Status","metadata":{"continue":"fresh"}})");
  EXPECT_TRUE(NextUrl().ends_with("continue=fresh")) << NextUrl();
  Page(Item("b", 28, "newest") + "," + Item("c", 3), 30);
  EXPECT_EQ(told_, "~b");
  EXPECT_NE(NextUrl().find("resourceVersion=20&"), std::string::npos) << NextUrl();
  Event("MODIFIED", Item("a", 22, "new"));
  Event("MODIFIED", Item("b", 25, "new"));
  EXPECT_EQ(Data("a"), "new");
  EXPECT_EQ(Data("b"), "newest");
  EXPECT_FALSE(informer_->is_consistent());
  Event("BOOKMARK", Item("", 30));
  EXPECT_TRUE(informer_->is_consistent());
}

}  // namespace
}  // namespace portcullis::kube
