// The entry point of each pc_<library>_test. Such a program can also hold the tests of the
// libraries that are compiled with its own, and leaves those to their programs.

#include <gtest/gtest.h>

#include <string>
#include <string_view>

// For example "src/json/". CMake writes it for each program.
const char* TestedFolder();

namespace {

bool HasTestIn(const testing::TestSuite& suite, std::string_view folder) {
  for (int i = 0; i < suite.total_test_count(); ++i) {
    if (std::string_view(suite.GetTestInfo(i)->file()).find(folder) != std::string::npos)
      return true;
  }
  return false;
}

}  // namespace

int main(int count, char** words) {
  testing::InitGoogleTest(&count, words);
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  std::string filter = GTEST_FLAG_GET(filter);
  if (filter.find('-') == std::string::npos) filter += '-';  // what follows it is left out
  for (int i = 0; i < all.total_test_suite_count(); ++i) {
    const testing::TestSuite& suite = *all.GetTestSuite(i);
    if (!HasTestIn(suite, TestedFolder())) filter.append(":").append(suite.name()).append(".*");
  }
  GTEST_FLAG_SET(filter, filter);
  return RUN_ALL_TESTS();
}
