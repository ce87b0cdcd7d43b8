#include "controllers/work_queue.h"

#include <gtest/gtest.h>

#include <random>
#include <utility>

namespace portcullis::controllers {
namespace {

// In any order of changes, completions, failures and changes of leader, no key runs twice at a
// time, and each key is reconciled successfully after its last change.
TEST(WorkQueue, ConvergesUnderRandomSchedules) {
  for (unsigned seed = 0; seed < 4; ++seed) {
    std::mt19937 random(seed);
    uv_loop_t loop;
    uv_loop_init(&loop);
    {
      std::map<std::string, int> wanted, written;
      std::map<std::string, std::pair<int, WorkQueue::Done>> running;
      bool leads = true;
      WorkQueue queue(
          &loop, 3, [&] { return leads; },
          [&](const std::string& key, const WorkQueue::Done& done) {
            EXPECT_TRUE(leads);
            EXPECT_TRUE(running.try_emplace(key, wanted[key], done).second) << seed;
            EXPECT_LE(running.size(), 3U);
          });
      const auto finish = [&](const std::string& key, bool fails) {
        const auto item = running.extract(key);
        if (!item) return;
        if (!fails) written[key] = item.mapped().first;
        item.mapped().second({fails, 0});
      };
      for (int step = 0; step < 2000; ++step) {
        const std::string key = std::to_string(random() % 10);
        if (random() % 2 == 0) {
          wanted[key] = step;
          queue.Add(key);
        } else {
          finish(key, random() % 40 == 0);
        }
        leads = random() % 5 != 0;
        queue.Resume();
        uv_run(&loop, UV_RUN_NOWAIT);
        ASSERT_LE(queue.size(), 10U);
      }
      leads = true;
      queue.Resume();
      do {
        while (!running.empty()) finish(std::string(running.begin()->first), false);
        uv_run(&loop, UV_RUN_DEFAULT);
      } while (!running.empty());
      EXPECT_EQ(written, wanted) << seed;
      EXPECT_EQ(queue.size(), 0U);
    }
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_EQ(uv_loop_close(&loop), 0);
  }
}

TEST(WorkQueue, PreferredKeysGoFirstInTheirOwnOrder) {
  uv_loop_t loop;
  uv_loop_init(&loop);
  {
    std::string order;
    WorkQueue queue(
        &loop, 1, [] { return true; },
        [&](const std::string& key, const WorkQueue::Done& done) {
          order += key;
          done({});
        });
    for (const char* key : {"a", "b", "c"}) queue.Add(key);
    for (const char* key : {"x", "c", "y", "x"}) queue.Prefer(key);
    queue.Hurry("x");
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_EQ(order, "xcyab");
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

TEST(WorkQueue, RepairsTakeTurnsWithAllOtherWork) {
  uv_loop_t loop;
  uv_loop_init(&loop);
  {
    std::string order;
    WorkQueue queue(
        &loop, 1, [] { return true; },
        [&](const std::string& key, const WorkQueue::Done& done) {
          order += key.front();
          done({});
        });
    for (const char* key : {"b1", "b2", "b3", "b4"}) queue.Add(key);
    for (const char* key : {"r1", "r2", "r3", "r4"}) queue.Prefer(key, Urgency::kRepair);
    for (const char* key : {"c1", "c2", "c3", "c4", "c5", "c6"})
      queue.Prefer(key, Urgency::kChange);
    queue.Prefer("x", Urgency::kRevocation);
    queue.Prefer("x", Urgency::kRepair);
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_EQ(order, "xccccrccrbrbrbb");
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

TEST(WorkQueue, OtherWorkGetsFewerJobsBesideARevocation) {
  uv_loop_t loop;
  uv_loop_init(&loop);
  {
    std::map<std::string, WorkQueue::Done> running;
    WorkQueue queue(
        &loop, 10, [] { return true; },
        [&](const std::string& key, const WorkQueue::Done& done) { running[key] = done; });
    for (int key = 0; key < 20; ++key) queue.Add(std::to_string(key));
    queue.Prefer("urgent", Urgency::kRevocation);
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_EQ(running.size(), 1U + 2U);
    for (int key = 20; key < 40; ++key) queue.Prefer(std::to_string(key), Urgency::kChange);
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_EQ(running.size(), 1U + 2U + 5U);
    ASSERT_TRUE(running.contains("urgent"));
    running.extract("urgent").mapped()({});
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_EQ(running.size(), 10U);
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

TEST(WorkQueue, TenantsGetTwoOfTenJobs) {
  uv_loop_t loop;
  uv_loop_init(&loop);
  {
    std::string started;
    WorkQueue queue(
        &loop, 10, [] { return true; },
        [&](const std::string& key, const WorkQueue::Done&) {
          if (!queue.ClaimForTenant(key, key)) return queue.WaitForTenant(key, key);
          started += key;
        });
    for (const char* key : {"a", "b", "c", "d"}) queue.Add(key);
    uv_run(&loop, UV_RUN_DEFAULT);
    EXPECT_EQ(started, "ab");
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

// The first letter of a key is its tenant, and `-` stands for none.
TEST(WorkQueue, TenantsGetOneJobEachAndNeverTheLast) {
  uv_loop_t loop;
  uv_loop_init(&loop);
  {
    std::string order;
    std::map<std::string, WorkQueue::Done> running;
    WorkQueue queue(
        &loop, 3, [] { return true; },
        [&](const std::string& key, const WorkQueue::Done& done) {
          const std::string tenant = key.substr(0, 1);
          if (tenant != "-" && !queue.ClaimForTenant(key, tenant))
            return queue.WaitForTenant(key, tenant);
          order += key + " ";
          running[key] = done;
        });
    const auto finish = [&](const std::string& key) {
      running.extract(key).mapped()({});
      uv_run(&loop, UV_RUN_DEFAULT);
    };
    for (const char* key : {"a1", "a2", "b1", "c1", "a3", "c2", "-1"}) queue.Add(key);
    uv_run(&loop, UV_RUN_DEFAULT);
    ASSERT_EQ(order, "a1 b1 -1 ");
    EXPECT_EQ(queue.size(), 7U);
    finish("-1");
    queue.Hurry("a2");
    EXPECT_TRUE(queue.Remove("c1"));
    finish("b1");
    ASSERT_EQ(order, "a1 b1 -1 c2 ");
    for (const char* key : {"a1", "a2", "a3", "c2"}) finish(key);
    EXPECT_EQ(order, "a1 b1 -1 c2 a2 a3 ");
    EXPECT_EQ(queue.size(), 0U);
  }
  uv_run(&loop, UV_RUN_DEFAULT);
  EXPECT_EQ(uv_loop_close(&loop), 0);
}

}  // namespace

}  // namespace portcullis::controllers
