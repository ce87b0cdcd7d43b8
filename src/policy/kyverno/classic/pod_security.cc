// `validate.podSecurity` (docs/spec/kyverno-classic.md 7).

#include <unordered_map>
#include <utility>

#include "base/temporary_memory.h"
#include "functions/image_reference.h"
#include "podsecurity/kyverno.h"
#include "policy/kyverno/classic/validate.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using podsecurity::Exclusion;
using podsecurity::Violation;

class PodSecurityCheck final : public Check {
 public:
  explicit PodSecurityCheck(const Value& settings)
      : level_(settings.StringAt("level")),
        version_(settings.StringAt("version")),
        exclusions_(ReadControls(doc::Items(settings, "exclude"))) {
    question_.level =
        level_ == "baseline" ? podsecurity::Level::kBaseline : podsecurity::Level::kRestricted;
    question_.version = podsecurity::ParseVersion(version_).value_or(podsecurity::kLatest);
    question_.dialect = podsecurity::Dialect::kKyverno;
  }

  std::optional<RuleResult> Evaluate(RuleRun& run, const Value& subject) const override {
    if (subject.is_null()) return std::nullopt;
    base::Arena& arena = run.arena();
    const auto pod = podsecurity::FindPod(subject, arena);
    if (!pod.ok()) {
      return RuleResult::Error(
          run.Join({"Error while getting new resource: ", pod.error().message}));
    }
    const base::Arena::Mark mark = arena.mark();
    auto found = Ask(*pod, exclusions_, arena);
    if (!found.ok()) return RuleResult::Error(arena.CopyString(found.error().message));
    RuleResult out;
    if (found->empty()) {
      out = RuleResult::Of(Outcome::kPass, arena.CopyString(podsecurity::PassText(run.rule.name)));
    }
    Failure failure;
    if (!found->empty() && !Excused(run, *pod, *found, out)) {
      failure = Describe(run, subject.StringAt("kind"), *pod, *found);
      // The violations of a large Pod take far more memory than what is said about them.
      if (!arena.exhausted()) base::FreeSince(mark, arena);
      out = RuleResult::Of(Outcome::kFail, arena.CopyString(failure.message));
      out.rule_path = "validate.podSecurity";
      out.path = arena.CopyString(failure.path);
      out.value = arena.CopyString(failure.value);
    }
    TextPairs properties{base::ArenaAllocator<TextPair>(arena)};
    properties.emplace_back("standard", level_);
    properties.emplace_back("version", version_);
    if (out.outcome == Outcome::kFail) {
      properties.emplace_back("controls", arena.CopyString(failure.controls));
      if (run.request.purpose == Purpose::kReport)
        properties.emplace_back("controlsJSON", arena.CopyString(failure.controls_json));
    }
    out.properties = properties;
    return out;
  }

 private:
  // The texts of a failed result, outside the arena.
  struct Failure {
    std::string message;
    std::string path;  // of the first violation, as is the value
    std::string value;
    std::string controls;
    std::string controls_json;  // only for a report
  };

  Failure Describe(RuleRun& run, std::string_view kind, const Value& pod,
                   std::span<const Violation> found) const {
    Failure out;
    out.message = podsecurity::FailureText(run.rule.name, level_, version_, kind, found);
    out.controls = podsecurity::Controls(found);
    Blame(found, kind, run.arena(), out);
    if (run.request.purpose != Purpose::kReport) return out;
    const auto images = ImagesByContainer(pod, run);
    const auto image_of = [&](std::string_view container) {
      const auto image = images.find(container);
      return std::string(image == images.end() ? container : image->second);
    };
    out.controls_json = podsecurity::ControlsJson(found, image_of);
    return out;
  }

  // The full name of each valid image.
  static std::unordered_map<std::string_view, std::string_view> ImagesByContainer(
      const Value& pod, const RuleRun& run) {
    std::unordered_map<std::string_view, std::string_view> images;
    for (const std::string_view list : {"initContainers", "containers", "ephemeralContainers"}) {
      for (const Value& item : doc::Items(MapAt(pod, "spec"), list)) {
        functions::CanonicalImage image;
        std::string error;
        if (!functions::ParseCanonicalImage(item.StringAt("image"), image, error,
                                            run.request.providers.settings->image_registry()))
          continue;
        const bool is_pinned = !image.digest.empty();
        images.emplace(item.StringAt("name"),
                       run.Join({image.registry, image.registry.empty() ? "" : "/", image.path,
                                 is_pinned ? "@" : ":", is_pinned ? image.digest : image.tag}));
      }
    }
    return images;
  }

  base::Result<std::span<const Violation>> Ask(const Value& pod,
                                               std::span<const Exclusion> exclusions,
                                               base::Arena& arena) const {
    podsecurity::Question question = question_;
    question.exclusions = exclusions;
    return podsecurity::Check(pod, question, arena);
  }

  // Whether nothing is left of what was found when the controls of exceptions are excluded, too.
  bool Excused(RuleRun& run, const Value& pod, std::span<const Violation>& found,
               RuleResult& out) const {
    if (run.partial_exceptions.empty()) return false;
    std::vector<Exclusion> all = exclusions_;
    for (const Exception* exception : run.partial_exceptions) {
      all.insert(all.end(), exception->controls.begin(), exception->controls.end());
    }
    const auto left = Ask(pod, all, run.arena());
    if (!left.ok()) return false;
    found = *left;
    if (!found.empty()) return false;
    out = RuleResult::Of(Outcome::kSkip, run.Join({"rule is skipped due to policy exceptions ",
                                                   KeysOf(run.partial_exceptions)}));
    TextList keys{base::ArenaAllocator<std::string_view>(run.arena())};
    for (const Exception* exception : run.partial_exceptions) {
      keys.push_back(run.arena().CopyString(exception->Key()));
    }
    out.exceptions = keys;
    return true;
  }

  static void Blame(std::span<const Violation> found, std::string_view kind, base::Arena& arena,
                    Failure& out) {
    for (const Violation& violation : found) {
      if (violation.errors.empty()) continue;
      const podsecurity::FieldError& error = violation.errors.front();
      out.path = podsecurity::PlaceInObject(kind, error.path);
      if (!error.bad_value.is_null()) out.value = Shown(error.bad_value, arena);
      return;
    }
  }

  std::string level_;
  std::string version_;
  std::vector<Exclusion> exclusions_;
  podsecurity::Question question_;
};

}  // namespace

std::unique_ptr<const Check> CompilePodSecurity(const Value& pod_security) {
  return std::make_unique<PodSecurityCheck>(pod_security);
}

}  // namespace portcullis::policy::kyverno::classic
