#include "project/findings/ignores.h"

#include <gtest/gtest.h>
#include <deque>
#include <string>
#include <vector>

#include "input/document_stream.h"

namespace portcullis::project {
namespace {

// Objects of a text, and what becomes of findings about them.
class Manifest {
 public:
  explicit Manifest(std::string text)
      : text_(std::move(text)),
        stream_({input::TextInput("a.yaml", text_)}, {.keep_limit = input::kKeepAll}) {
    for (input::Document document; stream_.Next(&document);) documents_.push_back(document);
  }

  const input::Document& at(std::size_t i) const { return documents_[i]; }

 private:
  std::string text_;
  input::DocumentStream stream_;
  std::deque<input::Document> documents_;
};

std::string Texts(const input::Diagnostics& problems) {
  std::string out;
  for (const input::Diagnostic& problem : problems) {
    out += std::to_string(problem.error.span.line) + ":" +
           std::to_string(problem.error.span.column) + " " + problem.error.message + "\n";
  }
  return out;
}

TEST(IgnoresTest, StandsAtAMemberOrAboveIt) {
  const Manifest manifest(R"(# portcullis:ignore whole because it is a test
apiVersion: v1
kind: Pod
metadata:
  name: a
  annotations:
    portcullis/ignore: |
      noted because of the note
      noted/two
spec:
  containers:
    # portcullis:ignore one/*, two because the mirror
    # has no tags
    - name: a
      image: nginx  # portcullis:ignore tag because so
      args: ["# portcullis:ignore text because it is a text"]
)");
  Ignores ignores;
  ignores.Start(manifest.at(0));
  const auto reason = [&](const char* policy, const char* rule, const char* path) {
    const std::string* found = ignores.ReasonFor(policy, rule, path);
    return found == nullptr ? std::string("-") : *found;
  };
  EXPECT_EQ(reason("whole", "", ""), "it is a test");
  EXPECT_EQ(reason("whole", "rule", "spec.containers[0].image"), "it is a test");
  EXPECT_EQ(reason("noted", "", "spec"), "of the note");
  EXPECT_EQ(reason("tag", "", "spec.containers[0].image"), "so");
  EXPECT_EQ(reason("tag", "", "spec.containers[0].name"), "-");
  EXPECT_EQ(reason("tag", "", "spec.containers[0]"), "-");
  EXPECT_EQ(reason("tags", "", "spec.containers[0].image"), "-");
  EXPECT_EQ(reason("one", "x", "spec.containers[0].image"), "the mirror");
  EXPECT_EQ(reason("one", "", "spec.containers[0].image"), "-");
  EXPECT_EQ(reason("two", "", "spec.containers[0].securityContext.x"), "the mirror");
  EXPECT_EQ(reason("two", "", "spec"), "-");
  ignores.Finish();
  EXPECT_EQ(Texts(ignores.problems()), "7:5 this ignore has no reason and has no effect\n");
}

TEST(IgnoresTest, EveryObjectOfATextHasItsOwn) {
  const Manifest manifest(R"(apiVersion: v1
kind: Pod
metadata: {name: a}
---
# portcullis:ignore tag because b
apiVersion: v1
kind: Pod
metadata: {name: b}
--- # portcullis:ignore tag because of nothing
apiVersion: v1
kind: List
items:
- apiVersion: v1  # portcullis:ignore tag because c
  kind: Pod
- apiVersion: v1
  kind: Pod
# portcullis:ignore
)");
  Ignores ignores;
  std::vector<std::string> reasons;
  for (std::size_t i = 0; i < 4; ++i) {
    ignores.Start(manifest.at(i));
    const std::string* reason = ignores.ReasonFor("tag", "", "kind");
    reasons.push_back(reason == nullptr ? "-" : *reason);
  }
  EXPECT_EQ(reasons, (std::vector<std::string>{"-", "b", "c", "-"}));
  ignores.Finish();
  EXPECT_NE(Texts(ignores.problems()).find("names no policy"), std::string::npos);
}

}  // namespace
}  // namespace portcullis::project
