#include <gtest/gtest.h>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "base/strings.h"
#include "project/discovery/found_files.h"
#include "project/files/file_kind.h"
#include "project/files/ignore_rules.h"
#include "project/files/search.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;

// A folder that is removed at the end.
class Folder {
 public:
  Folder() {
    std::string name = (fs::temp_directory_path() / "portcullis-project-XXXXXX").string();
    root_ = fs::canonical(::mkdtemp(name.data()));
  }
  ~Folder() { fs::remove_all(root_); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  void Write(const std::string& path, const std::string& text) const {
    fs::create_directories((root_ / path).parent_path());
    std::ofstream(root_ / path) << text;
  }
  std::string path() const { return root_.string(); }

  // What a search finds, without the folder.
  std::vector<input::InputFile> Find(const SearchOptions& options = {}) const {
    const std::string paths[] = {path()};
    SearchFilter filter(options);
    input::Diagnostics problems;
    return input::ExpandPaths(paths, &problems, &filter);
  }
  Lines NamesOf(const std::vector<input::InputFile>& files) const {
    Lines out;
    for (const input::InputFile& file : files) out.push_back(file.path.substr(path().size() + 1));
    return out;
  }

 private:
  fs::path root_;
};

TEST(PathsTest, ResolvesEveryPathAsTheStandardLibraryDoes) {
  const Folder folder;
  folder.Write("a/b/file", "");
  fs::create_directory_symlink("a/b", folder.path() + "/link");
  fs::create_symlink("b/file", folder.path() + "/a/alias");
  const Lines steps = {"a", "b", "file", "link", "alias", "absent", ".", "..", ""};
  for (const std::string& root : {folder.path(), fs::proximate(folder.path()).string()}) {
    for (std::size_t i = 0; i < steps.size() * steps.size() * steps.size(); ++i) {
      const std::string path = root + "/" + steps[i % steps.size()] + "/" +
                               steps[i / steps.size() % steps.size()] + "/" +
                               steps[i / steps.size() / steps.size()];
      if (!fs::exists(path)) continue;
      EXPECT_EQ(AbsolutePath(path), fs::canonical(path).string()) << path;
    }
  }
  EXPECT_EQ(AbsolutePath(folder.path() + "/link/absent"), folder.path() + "/a/b/absent");
  EXPECT_EQ(AbsolutePath("/"), "/");
  EXPECT_EQ(AbsolutePath(""), fs::current_path().string());
}

TEST(IgnoreRulesTest, ReadsPatternsAsGitDoes) {
  struct Case {
    const char* rules;
    const char* path;
    bool is_folder;
    char verdict;  // i: ignored, k: kept, -: nothing said
  };
  constexpr Case kCases[] = {
      {"*.tmp", "a/b.tmp", false, 'i'},
      {"# *.tmp\n\n", "b.tmp", false, '-'},
      {"\\#a", "#a", false, 'i'},
      {"/a", "a", false, 'i'},
      {"/a", "b/a", false, '-'},
      {"a/b", "a/b", false, 'i'},
      {"a/b", "x/a/b", false, '-'},
      {"out/", "out", false, '-'},
      {"out/", "x/out", true, 'i'},
      {"out/\n!out", "out", true, 'k'},
      {"*.yaml\n!keep.yaml\n", "x/keep.yaml", false, 'k'},
      {"a/**", "a", true, '-'},
      {"a/**", "a/b/c", false, 'i'},
      {"a/**/c", "a/c", false, 'i'},
      {"a/**/c", "a/x/y/c", false, 'i'},
      {"**/a/b", "x/y/a/b", false, 'i'},
      {"a*c", "a/c", false, '-'},
      {"[!a].yaml", "b.yaml", false, 'i'},
      {"a.ya[mn]l\nb.y?\nc[de]", "x/ce", false, 'i'},
      {"b.y?", "b.yz", false, 'i'},
      {"a\\*", "a*", false, 'i'},
      {"trailing  ", "trailing", false, 'i'},
  };
  for (const Case& c : kCases) {
    IgnoreRules rules;
    for (const std::string_view line : base::SplitNonEmpty(c.rules, '\n')) rules.AddLine(line);
    const IgnoreRules::Verdict verdict = rules.Judge(c.path, c.is_folder);
    const char got = verdict == IgnoreRules::Verdict::kIgnored ? 'i'
                     : verdict == IgnoreRules::Verdict::kKept  ? 'k'
                                                               : '-';
    EXPECT_EQ(got, c.verdict) << c.rules << " on " << c.path;
  }
}

TEST(IgnoreRulesTest, ManyStarsTakeNoTime) {
  std::string pattern;
  std::string path;
  for (int i = 0; i < 200; ++i) pattern += "**/a/";
  for (int i = 0; i < 2000; ++i) path += "a/";
  IgnoreRules rules;
  rules.AddLine(pattern + "b");
  EXPECT_EQ(rules.Judge(path + "c", false), IgnoreRules::Verdict::kNone);
}

TEST(SearchTest, HonoursNestedFilesOfARepository) {
  const Folder folder;
  folder.Write("sub/.gitignore", "!keep.gen.yaml\nlocal/\n");
  folder.Write(".gitignore", "*.gen.yaml\n/build\n");
  for (const char* path : {"a.yaml", "a.gen.yaml", "build/b.yaml", "sub/keep.gen.yaml",
                           "sub/other.gen.yaml", "sub/local/c.yaml", "sub/build/d.yaml"}) {
    folder.Write(path, "");
  }
  ASSERT_TRUE(RunGit(folder.path(), {"init", "--quiet"}).ok());
  folder.Write(".git/info/exclude", "d.yaml\n");
  EXPECT_EQ(folder.NamesOf(folder.Find()), (Lines{"a.yaml", "sub/keep.gen.yaml"}));
  EXPECT_EQ(folder.Find({.gitignore = false}).size(), 7U);
  EXPECT_EQ(
      folder.NamesOf(folder.Find(
          {.excludes = {"./sub", "a.gen.*"}, .exclude_folder = folder.path(), .gitignore = false})),
      (Lines{"a.yaml", "build/b.yaml"}));
}

TEST(FileKindTest, FindsKeysInTextsThatNobodyAccepts) {
  EXPECT_EQ(OuterKeys("a: 1\nb:\n  c: 2\n'd e': 3\n"), (Lines{"a", "b", "d e"}));
  EXPECT_EQ(OuterKeys("- a: 1\n  b: 2\n- c: 3\n"), (Lines{"a", "b", "c"}));
  EXPECT_EQ(OuterKeys("// note\n{\"a\": {\"b\": 1}, /* x */ \"c\": [\"d\"],}"), (Lines{"a", "c"}));
  EXPECT_EQ(OuterKeys("[{\"a\": 1}, {\"b\": {\"c\": 1}}]"), (Lines{"a", "b"}));
  EXPECT_EQ(OuterKeys("{{- if .Values.on }}\nkind: Pod\n{{- end }}\n"), (Lines{"kind"}));
}

TEST(FileKindTest, TellsManifestsFromOtherFiles) {
  using Role = FileKind::Role;
  struct Case {
    const char* path;
    const char* text;
    Role role;
  };
  constexpr Case kCases[] = {
      {"a.yaml", "apiVersion: v1\nkind: Pod\nspec: [\n", Role::kManifest},
      {"a.yaml", "Kind: Pod\napiversion: v1\n", Role::kManifest},
      {"a.json", "{\"metadata\": {}, \"spec\": {}}", Role::kOther},
      {"a.json", "{\"apiVersion\": \"v1\", \"kind\": \"Pod\",, }", Role::kManifest},
      {"Chart.yaml", "apiVersion: v2\nname: a\nversion: 1.0.0\n", Role::kOther},
      {"rules.yaml", "- kind: x\n  spec: y\n  why: z\n", Role::kOther},
      {"a.yml", "kind: pipeline\nsteps: []\n", Role::kOther},
      {"tsconfig.json", "{ // strict\n \"compilerOptions\": {}, }", Role::kOther},
      {"a.yaml", "# apiVersion: v1\n# kind: Pod\n", Role::kOther},
      {"a.json", "[1, 2, 3]", Role::kOther},
      {"a.yaml", "apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ .name }}\n", Role::kTemplate},
      {"a.yaml", "{% if a %}\napiVersion: v1\nkind: Pod\n{% endif %}\n", Role::kTemplate},
      // Text for another program, in an object with a mistake.
      {"a.yaml", "apiVersion: v1\nkind: ConfigMap\ndata:\n  a: |\n    {{ x }}\n  b: [\n",
       Role::kManifest},
      {"values.yaml", "image: {{ tag }}\n", Role::kOther},
  };
  for (const Case& c : kCases) EXPECT_EQ(KindOfFile(c.path, c.text).role, c.role) << c.text;
}

TEST(FoundFilesTest, NeighboursSayWhatAFileIs) {
  const Folder folder;
  const std::string pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n";
  folder.Write("chart/Chart.yaml", "apiVersion: v2\nname: a\n");
  folder.Write("chart/templates/pod.yaml", pod + "spec: {a: \"{{ .Values.a }}\"}\n");
  folder.Write("chart/templates/plain.yaml", pod);
  folder.Write("chart/charts/db/Chart.yaml", "apiVersion: v2\nname: db\n");
  folder.Write("chart/charts/db/templates/pod.yaml", "{{ x }}");
  folder.Write("over/kustomization.yaml",
               "resources: [../base]\npatches: [{path: patch.yaml}, {path: ../more.yaml}]\n");
  folder.Write("over/patch.yaml", pod);
  folder.Write("more.yaml", pod);
  folder.Write("test/chainsaw-test.yaml",
               "spec: {steps: [{try: [{apply: {file: a.yaml}}, {assert: {file: a.yaml}}, "
               "{assert: {file: b.yaml}}]}]}\n");
  folder.Write("test/a.yaml", pod);
  folder.Write("test/b.yaml", pod);

  Graph graph;
  FoundFiles found(graph);
  std::vector<input::InputFile> files = folder.Find();
  found.Sort(files);
  EXPECT_EQ(folder.NamesOf(files),
            (Lines{"chart/Chart.yaml", "chart/charts/db/Chart.yaml", "chart/templates/plain.yaml",
                   "over/kustomization.yaml", "test/a.yaml", "test/chainsaw-test.yaml"}));

  base::Error problem(base::ErrorCode::kRequired, "Object 'Kind' is missing");
  problem.span.file = folder.path() + "/chart/Chart.yaml";
  EXPECT_TRUE(found.Explains(problem));
  problem.span.file = folder.path() + "/chart/templates/plain.yaml";
  EXPECT_FALSE(found.Explains(problem));
  problem.span.file = "named.yaml";
  EXPECT_FALSE(found.Explains(problem));

  Lines notes;
  for (const base::Error& note : found.Notes(false))
    notes.push_back(note.message + "|" + note.hint);
  const std::string render = " | portcullis apply ... -r -";
  EXPECT_EQ(notes, (Lines{"2 templates were not rendered, and not checked (-v lists them)|use "
                          "--render, or: helm template " +
                              folder.path() + "/chart" + render,
                          "1 kustomization was not built; the resources were checked as "
                          "written|use --render, or: kubectl kustomize " +
                              folder.path() + "/over" + render}));
}

}  // namespace
}  // namespace portcullis::project
