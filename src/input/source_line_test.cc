// Which part of a text a message shows.

#include "input/source_line.h"

#include <gtest/gtest.h>

#include "input/document_stream.h"

namespace portcullis::input {
namespace {

// The parts of the line of `path` in the Pod of `text`, with bars between them.
std::string Parts(const std::string& text, std::string_view path) {
  DocumentStream stream({TextInput("a.yaml", text)}, {.keep_limit = kKeepAll});
  Document document;
  while (stream.Next(&document) && document.kind != "Pod") continue;
  const SourceLine line = LineOfMember(document, path);
  if (line.empty()) return "nothing";
  return std::to_string(line.line) + ":" + (line.cut_before ? "..." : "") + line.before + "|" +
         line.key + "|" + line.value + "|" + line.after + (line.cut_after ? "..." : "");
}

TEST(SourceLineTest, MembersStandInTheirLine) {
  const std::string text =
      "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web  # for now\n  labels: {app: a, team: 'x "
      "y'}\n"
      "spec:\n  containers:\n    - image: nginx:1\n      ports: [80]\n";
  EXPECT_EQ(Parts(text, "metadata.name"), "4:|name: |web|  # for now");
  EXPECT_EQ(Parts(text, "metadata.labels.team"), "5:labels: {app: a, |team: |'x y'|}");
  EXPECT_EQ(Parts(text, "spec.containers[0].image"), "8:- |image: |nginx:1|");
  EXPECT_EQ(Parts(text, "spec.containers[0].ports"), "9:|ports||: [80]");
  EXPECT_EQ(Parts(text, "spec.containers[0].ports[0]"), "9:ports: [||80|]");
  EXPECT_EQ(Parts(text, "spec.containers[0].tty"), "8:- |image||: nginx:1");
  EXPECT_EQ(Parts(text, "metadata.annotations.a"), "3:|metadata||:");
  EXPECT_EQ(Parts(text, "data"), "nothing");
  EXPECT_EQ(Parts(text, ""), "nothing");
}

TEST(SourceLineTest, OtherObjectsOfTheLineAreNotShown) {
  const std::string text =
      R"([{"kind":"Secret","apiVersion":"v1","data":{"a":"MTI="}},{"kind":"Pod","apiVersion":"v1",)"
      R"("metadata":{"name":"b"}},{"kind":"Secret","apiVersion":"v1","data":{"a":"MTI="}}])";
  EXPECT_EQ(Parts(text, "metadata.name"),
            R"(1:{"kind":"Pod","apiVersion":"v1","metadata":{|"name":|"b"|}})");
}

TEST(SourceLineTest, LongLinesAreCut) {
  const std::string filler(5000, 'x');
  const std::string line = Parts("{\"apiVersion\": \"v1\", \"kind\": \"Pod\", \"a\": \"" + filler +
                                     "\", \"b\": 1, \"c\": \"" + filler + "\"}",
                                 "b");
  EXPECT_LT(line.size(), 1000U);
  EXPECT_NE(line.find("|\"b\": |1|"), std::string::npos) << line;
  EXPECT_TRUE(line.starts_with("1:...x")) << line;
  EXPECT_TRUE(line.ends_with("x...")) << line;
}

}  // namespace
}  // namespace portcullis::input
