#include "pipeline/inputs/ordered_work.h"

#include <gtest/gtest.h>

#include <atomic>
#include <string>

namespace portcullis::pipeline {
namespace {

struct NumberJob {
  int number = 0;
  std::string text;
};

// The texts of so many jobs in the order in which they were taken; every third job takes long.
std::string TextsOf(int jobs, std::size_t threads, std::size_t alone, std::size_t bytes) {
  std::string out;
  std::vector<int> last(threads, -1);
  {
    OrderedWork<NumberJob> work(
        threads, alone,
        [&](NumberJob& job, std::size_t worker) {
          EXPECT_LT(last[worker], job.number) << "a worker gets its jobs in their order";
          last[worker] = job.number;
          if (job.number % 3 == 0) std::this_thread::sleep_for(std::chrono::microseconds(200));
          job.text = std::to_string(job.number) + ' ';
        },
        [&out](NumberJob& job) { out += job.text; });
    for (int i = 0; i < jobs; ++i) {
      std::unique_ptr<NumberJob> job = work.Spare();
      job->number = i;
      work.Give(std::move(job), bytes);
    }
    work.Finish();
  }
  return out;
}

TEST(OrderedWorkTest, ResultsComeInTheOrderOfTheJobs) {
  const std::string one = TextsOf(500, 1, 0, 0);
  EXPECT_TRUE(one.starts_with("0 1 2 3 "));
  EXPECT_TRUE(one.ends_with(" 499 "));
  EXPECT_EQ(TextsOf(500, 2, 16, 0), one);
  EXPECT_EQ(TextsOf(500, 7, 0, 0), one);
  EXPECT_EQ(TextsOf(500, 3, 0, std::size_t{100} << 20), one) << "each job fills the memory";
  EXPECT_EQ(TextsOf(0, 3, 0, 0), "");
}

TEST(OrderedWorkTest, FewJobsAreUnderWay) {
  std::atomic<int> given = 0;
  int taken = 0;
  int most = 0;
  std::size_t made = 0;
  OrderedWork<NumberJob> work(
      3, 0, [](NumberJob&, std::size_t) {},
      [&](NumberJob& job) {
        EXPECT_EQ(job.number, taken++);
        most = std::max(most, given - taken);
      });
  for (int i = 0; i < 5000; ++i) {
    std::unique_ptr<NumberJob> job = work.Spare();
    if (job->text.empty()) ++made;
    job->text = "used";
    job->number = i;
    ++given;
    work.Give(std::move(job), 1);
  }
  work.Finish();
  EXPECT_EQ(taken, 5000);
  EXPECT_LE(most, 50);
  EXPECT_LE(made, 50U) << "memory of jobs is used again";
}

TEST(OrderedWorkTest, EndsWithoutFinish) {
  std::atomic<int> done = 0;
  {
    OrderedWork<NumberJob> work(4, 0, [&](NumberJob&, std::size_t) { ++done; }, [](NumberJob&) {});
    for (int i = 0; i < 10; ++i) work.Give(work.Spare(), 0);
  }
  EXPECT_EQ(done, 10);
}

}  // namespace
}  // namespace portcullis::pipeline
