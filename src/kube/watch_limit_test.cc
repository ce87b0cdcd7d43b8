#include "kube/watch_limit.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <random>
#include <string>
#include <utility>

namespace portcullis::kube {
namespace {

// A fake reflector whose lists end when the test says so.
struct LimitedResource final : WatchLimit::Member {
  LimitedResource(WatchLimit& the_limit, int the_rank, std::string the_group)
      : limit(the_limit), own_rank(the_rank), group(std::move(the_group)) {
    limit.Poll(*this, /*is_due=*/true);
  }
  ~LimitedResource() { limit.Remove(*this); }

  int rank() const override { return own_rank; }
  std::string api_group() const override { return group; }
  void YieldWatch() override {
    is_watched = false;
    limit.Poll(*this, /*is_due=*/false);
  }
  void StartList() override { is_listing = true; }

  void EndList() {
    is_listing = false;
    ++lists;
    is_watched = limit.Claim(*this);
    if (!is_watched) YieldWatch();
  }

  WatchLimit& limit;
  int own_rank;
  std::string group;
  bool is_watched = false;
  bool is_listing = false;
  int lists = 0;
};

class WatchLimitTest : public testing::Test {
 protected:
  WatchLimitTest() { uv_loop_init(&loop_); }
  ~WatchLimitTest() override {
    all_.clear();
    limit_.reset();
    uv_run(&loop_, UV_RUN_DEFAULT);
    uv_loop_close(&loop_);
  }

  std::size_t Count(bool LimitedResource::* state) const {
    return static_cast<std::size_t>(std::ranges::count(all_, true, state));
  }

  uv_loop_t loop_{};
  std::optional<WatchLimit> limit_;
  std::deque<LimitedResource> all_;
};

TEST_F(WatchLimitTest, ConnectionsAreBoundedAndEveryResourceIsRead) {
  constexpr std::size_t kWatches = 20;
  std::mt19937 random(1);
  limit_.emplace(&loop_, kWatches, 60'000);
  for (int i = 0; i < 300; ++i) {
    all_.emplace_back(*limit_, static_cast<int>(random() % 4), std::to_string(random() % 20));
    if (random() % 10 == 0) all_.pop_front();
  }
  const auto is_read = [](const LimitedResource& one) { return one.lists != 0; };
  for (int step = 0; step < 1000 && !std::ranges::all_of(all_, is_read); ++step) {
    uv_run(&loop_, UV_RUN_NOWAIT);
    ASSERT_LE(Count(&LimitedResource::is_watched), kWatches);
    ASSERT_LE(Count(&LimitedResource::is_listing), WatchLimit::kListsAtOnce);
    const auto read = static_cast<std::size_t>(std::ranges::count_if(all_, is_read));
    ASSERT_EQ(limit_->polled(), read - Count(&LimitedResource::is_watched));
    for (LimitedResource& one : all_) {
      if (one.is_listing && random() % 2 == 0) one.EndList();
    }
  }
  EXPECT_TRUE(std::ranges::all_of(all_, is_read));
  EXPECT_EQ(Count(&LimitedResource::is_watched), kWatches);
  for (const LimitedResource& one : all_) EXPECT_TRUE(!one.is_watched || one.own_rank == 3);
}

TEST_F(WatchLimitTest, AGroupThatHangsHoldsUpNoOther) {
  limit_.emplace(&loop_, 0, 1);
  for (int i = 0; i < 100; ++i) all_.emplace_back(*limit_, 1, "a");
  LimitedResource& healthy = all_.emplace_back(*limit_, 1, "b");
  // The healthy resource's second list comes from polling.
  for (int step = 0; step < 100 && healthy.lists < 2; ++step) {
    uv_run(&loop_, UV_RUN_ONCE);
    if (healthy.is_listing) healthy.EndList();
  }
  EXPECT_EQ(healthy.lists, 2);
  EXPECT_EQ(Count(&LimitedResource::is_listing), WatchLimit::kListsOfGroup);
}

TEST_F(WatchLimitTest, LeavesOpenFilesForTheWebhook) {
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit few{200, before.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &few), 0);
  limit_.emplace(&loop_, 512, 1);
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
  EXPECT_EQ(limit_->watches(), 50U);
}

}  // namespace
}  // namespace portcullis::kube
