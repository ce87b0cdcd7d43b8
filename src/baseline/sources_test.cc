#include "baseline/sources.h"

#include <gtest/gtest.h>

namespace portcullis::baseline {
namespace {

TEST(Sources, NothingIsOutsideStandardInput) {
  Sources sources("baseline.yaml", {"-"});
  for (const char* resource : {"payload", "Pod/shop/web", "payload"})
    EXPECT_FALSE(sources.IsDefinedOutsideInputs(resource)) << resource;
}

}  // namespace
}  // namespace portcullis::baseline
