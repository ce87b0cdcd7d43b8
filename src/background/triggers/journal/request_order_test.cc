#include "background/triggers/journal/request_order.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <deque>
#include <string_view>
#include <vector>

#include "background/cluster/objects.h"

namespace portcullis::background {
namespace {

class RequestOrder : public testing::Test {
 protected:
  using Indices = std::vector<std::size_t>;

  doc::Value Object(std::string_view uid, std::string_view version) {
    const doc::Value metadata =
        MapWithoutUnset(arena_, {{"uid", uid}, {"resourceVersion", version}});
    return MapWithoutUnset(arena_, {{"metadata", metadata}});
  }
  const match::AdmissionRequest* Creation(std::string_view uid, std::string_view subresource = {}) {
    match::AdmissionRequest& request = requests_.emplace_back();
    request.operation = match::Operation::kCreate;
    request.sub_resource = subresource;
    request.object = Object(uid, {});
    return &request;
  }
  const match::AdmissionRequest* Change(std::string_view uid, std::string_view version) {
    match::AdmissionRequest& request = requests_.emplace_back();
    request.operation = match::Operation::kUpdate;
    request.old_object = Object(uid, version);
    return &request;
  }
  static Indices Order(const std::vector<const match::AdmissionRequest*>& requests,
                       const doc::Value& stored = {}) {
    return OrderByVersions(requests, stored);
  }

 private:
  base::Arena arena_;
  std::deque<match::AdmissionRequest> requests_;
};

TEST_F(RequestOrder, VersionsDecideAndTiesKeepTheirOrder) {
  EXPECT_EQ(Order({Change("a", "100"), Change("a", "99"), Change("a", "100"), Creation("a")}),
            (Indices{3, 1, 0, 2}));
}

TEST_F(RequestOrder, ANewObjectFollowsItsPredecessor) {
  EXPECT_EQ(Order({Creation("b"), Change("a", "7")}, Object("b", "9")), (Indices{1, 0}));
  EXPECT_EQ(Order({Change("b", "9"), Creation("b"), Change("a", "7"), Creation("a")}),
            (Indices{3, 2, 1, 0}));
}

TEST_F(RequestOrder, ARequestWithoutAVersionKeepsItsPlace) {
  EXPECT_EQ(Order({Change("a", "9"), Creation("a", "eviction"), nullptr, Creation("rejected"),
                   Change("a", "7")}),
            (Indices{4, 1, 2, 3, 0}));
  EXPECT_EQ(Order({Change("a", "9f"), Change("a", "7c"), Change("a", "")}), (Indices{0, 1, 2}));
}

}  // namespace
}  // namespace portcullis::background
