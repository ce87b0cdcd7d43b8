#include "review_scenes.h"

#include <cstdio>
#include <optional>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/small_file.h"
#include "doc/accessors.h"
#include "doc/wrong_tag.h"
#include "engine/evaluate.h"
#include "json/json.h"
#include "provider/providers.h"
#include "webhooks/post.h"
#include "yaml/yaml.h"

namespace portcullis::fuzz {
namespace {

using provider::Lookup;
using provider::ResourceName;

// Gives the same answer to every look-up of one sort.
class CannedAnswers final : public provider::Namespaces,
                            public provider::Params,
                            public provider::KyvernoContext {
 public:
  CannedAnswers(const doc::Value& answers, std::set<std::string_view>& read)
      : answers_(answers), read_(read) {}

  Lookup Find(std::string_view) const override { return Give("namespace"); }
  Lookup Find(std::string_view, std::string_view, std::string_view,
              std::string_view) const override {
    return Give("object");
  }
  std::vector<doc::Value> List(std::string_view, std::string_view,
                               std::string_view) const override {
    const auto items = doc::Items(Give("list").object, "items");
    return {items.begin(), items.end()};
  }
  std::optional<bool> Namespaced(std::string_view, std::string_view) const override { return true; }
  Lookup GetResource(const ResourceName&, std::string_view, std::string_view,
                     base::Arena&) const override {
    return Give("object");
  }
  Lookup ListResources(const ResourceName&, std::string_view, const doc::Value&,
                       base::Arena&) const override {
    return Give("list");
  }
  Lookup PostResource(const ResourceName&, std::string_view, const doc::Value&,
                      base::Arena&) const override {
    return Give("object");
  }
  Lookup ResourceOfKind(std::string_view, std::string_view, std::string_view,
                        base::Arena&) const override {
    return Give("resource");
  }
  Lookup Http(const provider::HttpCall&, base::Arena&) const override { return Give("http"); }
  Lookup GlobalReference(std::string_view, std::string_view, base::Arena&) const override {
    return Give("list");
  }
  Lookup ApiPath(std::string_view, base::Arena&) const override { return Give("list"); }
  Lookup ImageData(std::string_view, base::Arena&) const override { return Give("image"); }

 private:
  Lookup Give(std::string_view name) const {
    read_.insert(name);
    const doc::Value* answer = answers_.Find(name);
    return answer == nullptr ? Lookup::NotFound() : Lookup::Found(*answer);
  }

  doc::Value answers_;
  std::set<std::string_view>& read_;
};

}  // namespace

std::string ReviewScene::Compile() {
  engine::PolicySetBuilder builder;
  for (const doc::Value& document : documents) {
    const auto report = builder.Add({document, {}}, policy::LoadMode::kStrict);
    if (!report.errors.empty()) return report.errors[0].path + ": " + report.errors[0].message;
  }
  policies = builder.Build(true);
  return {};
}

std::vector<ReviewScene> LoadReviewScenes(base::Arena& arena) {
  const std::string text = *base::ReadSmallFile(PORTCULLIS_REVIEW_SCENES);
  std::vector<ReviewScene> scenes;
  for (const bool is_wide : {false, true}) {
    const doc::Value file = *yaml::Parse(
        arena.CopyString(is_wide ? absl::StrReplaceAll(text, {{"*pods", "*wide-pods"},
                                                              {"*podKinds", "*wide-podKinds"}})
                                 : text),
        arena);
    const auto objects = doc::Items(file, "objects");
    for (const auto& [name, documents] : doc::MapAt(file, "scenes").as_map()) {
      ReviewScene scene{.name = std::string(name.as_string()) + (is_wide ? "-wide" : ""),
                        .documents = {documents.as_list().begin(), documents.as_list().end()},
                        .objects = {objects.begin(), objects.end()},
                        .answers = doc::MapAt(file, "answers"),
                        .is_wide = is_wide};
      const std::string error = scene.Compile();
      if (!error.empty()) std::fprintf(stderr, "%s: %s\n", scene.name.c_str(), error.c_str());
      PC_CHECK(error.empty());
      scenes.push_back(std::move(scene));
    }
  }
  return scenes;
}

ReviewOutcome PostReview(const ReviewScene& scene, std::string_view path, std::string_view body,
                         const doc::Value& answers) {
  ReviewOutcome out;
  const CannedAnswers canned(answers, out.answers_read);
  const provider::FixedClock clock(0);
  engine::Snapshot snapshot;
  snapshot.types = {std::shared_ptr<const void>(), &schema::TypeTable::Builtin()};
  snapshot.policies = scene.policies;
  snapshot.providers = {
      .namespaces = &canned, .params = &canned, .clock = &clock, .kyverno = &canned};

  base::Arena arena;
  const auto endpoint = webhooks::Endpoint::Parse(path);
  webhooks::PostOptions options;
  options.limits.steps = 100'000;
  const webhooks::Reply reply = webhooks::AnswerPost(snapshot, *endpoint, body, options, arena);
  out.body = reply.body;
  if (endpoint->kyverno() == nullptr || reply.http_status == 200) {
    const doc::Value review = *json::Parse(reply.body, arena);
    PC_CHECK(review.StringAt("kind") == "AdmissionReview");
    PC_CHECK(doc::FieldAt(review, {"response", "allowed"}).is_bool());
  }
  if (path == "/admit" && reply.problem.empty()) {
    engine::Options report;
    report.purpose = policy::Purpose::kReport;
    report.rows = report.places = true;
    report.limits = options.limits;
    out.has_results = !engine::Evaluate(snapshot, reply.request, report, arena).rows.empty();
  }
  PC_CHECK(doc::WrongTagReads() == 0);
  return out;
}

}  // namespace portcullis::fuzz
