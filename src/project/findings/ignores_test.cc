#include "project/findings/excuses.h"

#include <gtest/gtest.h>
#include <deque>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "input/document_stream.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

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

TEST(BaselineTest, KnowsFindingsByMemberNotByLine) {
  std::string name = (fs::temp_directory_path() / "portcullis-baseline-XXXXXX").string();
  const fs::path folder = ::mkdtemp(name.data());
  const std::string path = (folder / "baseline.yaml").string();
  const std::string head = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n";
  const Manifest before(head + "  - {name: web, image: i}\n  - {name: db, image: i}\n");
  const Manifest after("# moved\n" + head +
                       "  - {name: db, image: i}\n  - {name: web, image: i}\n");
  input::Diagnostics problems;
  base::ErrorList notes;
  {
    Excuses excuses({.baseline = path, .update_baseline = true});
    excuses.Load(problems);
    excuses.Have("tag");
    excuses.Start(before.at(0), "Pod/default/a");
    EXPECT_NE(excuses.ReasonFor("tag", "", "spec.containers[1].image"), "");
    EXPECT_NE(excuses.ReasonFor("tag", "r", ""), "");
    EXPECT_NE(excuses.ReasonFor("tag", "r", ""), "");
    excuses.Finish(problems, notes);
  }
  const auto text = input::ReadWhole({.path = path});
  EXPECT_EQ(text.value_or("").substr(text.value_or("").find('\n') + 1),
            "findings:\n"
            "- {policy: tag, resource: Pod/default/a, path: \"spec.containers[db].image\", "
            "source: (stdin)}\n"
            "- {policy: tag, rule: r, resource: Pod/default/a, count: 2, source: (stdin)}\n");
  {
    Excuses excuses({.baseline = path, .lists = true});
    excuses.Load(problems);
    excuses.Have("tag");
    excuses.Start(after.at(0), "Pod/default/a");
    EXPECT_EQ(excuses.ReasonFor("tag", "", "spec.containers[0].image"), "in " + path);
    EXPECT_EQ(excuses.ReasonFor("tag", "", "spec.containers[1].image"), "");
    EXPECT_NE(excuses.ReasonFor("tag", "r", ""), "");
    notes.clear();
    excuses.Finish(problems, notes);
    ASSERT_EQ(notes.size(), 1U);
    EXPECT_EQ(notes[0].hint, "tag/r on Pod/default/a in (stdin)");
  }
  EXPECT_TRUE(problems.empty()) << Texts(problems);
  std::ofstream(path) << "findings:\n- {policy: a, resorce: b}\n";
  Excuses excuses({.baseline = path});
  excuses.Load(problems);
  excuses.Have("tag");
  EXPECT_EQ(Texts(problems), "2:15 unknown key\n2:3 Required value\n");
  fs::remove_all(folder);
}

}  // namespace
}  // namespace portcullis::project
