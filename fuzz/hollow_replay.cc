// Posts reviews in which one member is missing, null, empty or of another type. The member belongs
// to the object, to the old object, or to the answer to a look-up. See README.md.

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "base/small_file.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "review_scenes.h"
#include "schema/schema.h"
#include "yaml/yaml.h"

namespace portcullis::fuzz {
namespace {

// As JSON. The first one removes the member.
constexpr std::string_view kShapes[] = {
    "",  "null", "{}",     "[]",          R"("")",         R"("some text")",
    "7", "true", "[null]", R"(["a", 1])", R"({"a": null})"};

struct RequestForm {
  std::string_view operation;
  std::string_view subresource;
};
constexpr RequestForm kRequestForms[] = {{"CREATE", ""},
                                         {"UPDATE", ""},
                                         {"DELETE", ""},
                                         {"CONNECT", "exec"},
                                         {"CREATE", "eviction"},
                                         {"UPDATE", "status"},
                                         {"UPDATE", "ephemeralcontainers"}};

// A member that can be damaged.
struct DamageSite {
  std::string_view url;
  doc::Value review;  // with the answers to look-ups as its member `answers`
  doc::Path path;
};

// Each scene runs in a process of its own, which leaves this in shared memory.
struct SceneProgress {
  std::size_t reviews;
  char current[512];
};

std::string PluralOfKind(const doc::Value& object) {
  if (const schema::Kind* kind = schema::TypeTable::Builtin().FindKindOf(object))
    return std::string(kind->plural);
  const std::string name = absl::AsciiStrToLower(std::string(object.StringAt("kind")));
  return name.ends_with("cy") ? name.substr(0, name.size() - 1) + "ies" : name + "s";
}

doc::Value IntactReview(const doc::Value& object, const RequestForm& form,
                        const doc::Value& answers, base::Arena& arena) {
  const schema::GroupVersion api = schema::ParseApiVersion(object.StringAt("apiVersion"));
  const auto quoted = [](std::string_view text) {
    return json::ToString(doc::Value::String(text));
  };
  const std::string version =
      R"({"group":)" + quoted(api.group) + R"(,"version":)" + quoted(api.version);
  const std::string text = json::ToString(object);
  std::string request = R"({"uid":"1","name":"shop","userInfo":{"username":"user"})";
  const auto add = [&](std::string_view name, const std::string& value) {
    request += "," + quoted(name) + ":" + value;
  };
  add("kind", version + R"(,"kind":)" + quoted(object.StringAt("kind")) + "}");
  add("resource", version + R"(,"resource":)" + quoted(PluralOfKind(object)) + "}");
  add("subResource", quoted(form.subresource));
  add("operation", quoted(form.operation));
  add("namespace", quoted(doc::MapAt(object, "metadata").StringAt("namespace", "shop")));
  if (form.operation != "DELETE") add("object", text);
  if (form.operation == "DELETE" || form.operation == "UPDATE") add("oldObject", text);
  const std::string_view review =
      arena.Join({R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":)",
                  request, "}}"});
  return doc::WithEntry(arena, *json::Parse(review, arena), "answers", answers);
}

// Adds the site, and those of all members below it.
void AddDamageSites(DamageSite site, std::vector<DamageSite>& out) {
  const doc::Value* value = doc::Lookup(site.review, site.path);
  if (value == nullptr) return;
  out.push_back(site);
  if (!value->is_list() && !value->is_map()) return;
  site.path.emplace_back();
  for (std::uint32_t i = 0; i < value->size(); ++i) {
    site.path.back() = value->is_list()
                           ? doc::PathStep(std::int64_t{i})
                           : doc::PathStep(std::string(value->as_map()[i].key.as_string()));
    AddDamageSites(site, out);
  }
}

class HollowRun {
 public:
  HollowRun(const ReviewScene& scene, SceneProgress& progress)
      : scene_(scene), progress_(progress) {
    for (const doc::Value& object : scene.objects) {
      for (const RequestForm& form : kRequestForms) {
        if (scene.is_wide || form.subresource.empty()) AddSites("/admit", object, form);
      }
    }
    AddSites("/policyvalidate/detailed", scene.documents.front(), {"UPDATE", ""});
  }

  bool has_results() const { return has_results_; }

  void PostAll() {
    for (const DamageSite& site : sites_) {
      for (const std::string_view shape : kShapes) PostDamaged(site, shape);
    }
  }

  void PostSample(std::size_t count, std::mt19937& random) {
    for (std::size_t i = 0; i < count; ++i) {
      const DamageSite& site = sites_[random() % sites_.size()];
      PostDamaged(site, kShapes[random() % std::size(kShapes)]);
    }
  }

  // Updates that add or remove a whole part are too few for a sample to find, and an API server
  // does send them.
  void PostUpdatesOfParts() {
    for (const DamageSite& site : sites_) {
      const std::string& name = site.path.back().key;
      if (site.url == "/admit" &&
          doc::MapAt(site.review, "request").StringAt("operation") == "UPDATE" &&
          (name == "metadata" || name == "spec" || name == "template" || name == "finalizers"))
        PostDamaged(site, kShapes[0]);
    }
  }

 private:
  void AddSites(std::string_view url, const doc::Value& object, const RequestForm& form) {
    const doc::Value review = IntactReview(object, form, scene_.answers, arena_);
    const ReviewOutcome outcome = Post(url, review, "nothing damaged");
    has_results_ = has_results_ || outcome.has_results;
    for (const char* side : {"object", "oldObject"})
      AddDamageSites({url, review, {"request", side}}, sites_);
    for (const std::string_view name : outcome.answers_read)
      AddDamageSites({url, review, {"answers", std::string(name)}}, sites_);
  }

  void PostDamaged(const DamageSite& site, std::string_view shape) {
    base::Arena arena;
    const doc::Value review =
        shape.empty() ? *doc::RemoveAt(arena, site.review, site.path)
                      : *doc::SetAt(arena, site.review, site.path, *json::Parse(shape, arena));
    Post(site.url, review,
         arena.Join({doc::RenderPath(site.path), " ", shape.empty() ? "missing" : shape}));
  }

  ReviewOutcome Post(std::string_view url, const doc::Value& review, std::string_view damage) {
    constexpr unsigned kSecondsUntilHang = 120;
    ::alarm(kSecondsUntilHang);
    base::Arena arena;
    const doc::Value request = doc::MapAt(review, "request");
    const std::string_view title = arena.Join({request.StringAt("operation"), " ",
                                               doc::MapAt(request, "kind").StringAt("kind"), "/",
                                               request.StringAt("subResource"), " with ", damage});
    progress_.current[title.copy(progress_.current, sizeof progress_.current - 1)] = '\0';
    ++progress_.reviews;
    return PostReview(scene_, url, json::ToString(doc::WithoutEntry(arena, review, "answers")),
                      doc::MapAt(review, "answers"));
  }

  const ReviewScene& scene_;
  SceneProgress& progress_;
  base::Arena arena_;
  std::vector<DamageSite> sites_;
  bool has_results_ = false;
};

std::set<std::filesystem::path> YamlFilesBelow(const std::filesystem::path& directory) {
  std::set<std::filesystem::path> out;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    if (entry.path().extension() == ".yaml") out.insert(entry.path());
  }
  return out;
}

// Adds either the documents of Kyverno's API groups, or the others.
void ReadLibraryFile(const std::filesystem::path& file, bool of_kyverno, base::Arena& arena,
                     std::vector<doc::Value>& out) {
  yaml::Splitter splitter(arena.CopyString(base::ReadSmallFile(file).value_or("")));
  for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);) {
    const doc::Value document = yaml::Parse(chunk.text, arena).value_or({});
    const std::string_view kind = document.StringAt("kind");
    if (!kind.empty() && kind != "CustomResourceDefinition" &&
        schema::ParseApiVersion(document.StringAt("apiVersion")).group.ends_with("kyverno.io") ==
            of_kyverno)
      out.push_back(document);
  }
}

// Each policy NAME/NAME.yaml of Kyverno's library, with the objects of its tests.
std::vector<ReviewScene> LibraryScenes(const char* library, const ReviewScene& defaults,
                                       base::Arena& arena) {
  std::vector<ReviewScene> out;
  for (const std::filesystem::path& file : YamlFilesBelow(library)) {
    if (file.stem() != file.parent_path().filename()) continue;
    ReviewScene scene{.name = file.lexically_relative(library), .answers = defaults.answers};
    ReadLibraryFile(file, true, arena, scene.documents);
    for (const auto& other : YamlFilesBelow(file.parent_path()))
      ReadLibraryFile(other, false, arena, scene.objects);
    if (scene.objects.empty()) scene.objects = defaults.objects;
    if (const std::string error = scene.Compile(); !error.empty() || scene.documents.empty()) {
      std::printf("---- %s has no valid policy. %s\n", scene.name.c_str(), error.c_str());
      continue;
    }
    out.push_back(std::move(scene));
  }
  return out;
}

template <typename Work>
bool SurvivesScene(const ReviewScene& scene, SceneProgress& progress, const Work& work) {
  std::fflush(stdout);
  const pid_t child = ::fork();
  if (child == 0) {
    HollowRun run(scene, progress);
    work(run);
    ::_exit(0);
  }
  int status = 0;
  PC_CHECK(child > 0 && ::waitpid(child, &status, 0) == child);
  if (status != 0) std::printf("FAIL %s: %s\n", scene.name.c_str(), progress.current);
  return status == 0;
}

// `count` is 0 for all cases. `library` may be null.
bool PostHollowReviews(std::size_t count, unsigned long seed, const char* library) {
  void* shared = ::mmap(nullptr, sizeof(SceneProgress), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  PC_CHECK(shared != MAP_FAILED);
  SceneProgress& progress = *static_cast<SceneProgress*>(shared);
  base::Arena arena;
  std::vector<ReviewScene> scenes = LoadReviewScenes(arena);
  if (library != nullptr) scenes = LibraryScenes(library, scenes.front(), arena);
  const char* only = std::getenv("PORTCULLIS_SCENE");
  std::mt19937 seeds(seed);
  std::size_t passed = 0;
  std::size_t failed = 0;
  for (const ReviewScene& scene : scenes) {
    std::mt19937 random(seeds());
    if (only != nullptr && scene.name != only) continue;
    const bool survives = SurvivesScene(scene, progress, [&](HollowRun& run) {
      PC_CHECK(run.has_results() || library != nullptr);
      if (count == 0) return run.PostAll();
      if (!scene.is_wide && library == nullptr) run.PostUpdatesOfParts();
      run.PostSample(count, random);
    });
    ++(survives ? passed : failed);
  }
  std::printf("%zu reviews\n%zu passed, %zu failed\n", progress.reviews, passed, failed);
  return passed != 0 && failed == 0;
}

}  // namespace
}  // namespace portcullis::fuzz

int main(int argc, char** argv) {
  const std::size_t count = argc > 1 ? std::strtoul(argv[1], nullptr, 10) : 0;
  if (argc < 2 || argc > 4 || (count == 0 && std::string_view(argv[1]) != "all")) {
    std::fputs("usage: hollow_replay all|REVIEWS_PER_SCENE [SEED [LIBRARY]]\n", stderr);
    return 2;
  }
  const unsigned long seed = argc > 2 ? std::strtoul(argv[2], nullptr, 10) : 1;
  return portcullis::fuzz::PostHollowReviews(count, seed, argc > 3 ? argv[3] : nullptr) ? 0 : 1;
}
