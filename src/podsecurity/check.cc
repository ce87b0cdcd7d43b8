#include <algorithm>
#include <array>
#include <string>
#include <unordered_map>

#include "base/temporary_memory.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "doc/path.h"
#include "go/text.h"
#include "podsecurity/podsecurity.h"
#include "podsecurity/probe.h"

namespace portcullis::podsecurity {

namespace {

using doc::Value;

// In the order in which Kyverno tells them.
constexpr std::array<CheckRule, 20> kRules{{
    {"allowPrivilegeEscalation", "Privilege Escalation", Level::kRestricted, 8,
     "allowPrivilegeEscalation != false", CheckPrivilegeEscalation},
    {"appArmorProfile", "AppArmor", Level::kBaseline, 0, "", CheckAppArmor},
    {"capabilities_baseline", "Capabilities", Level::kBaseline, 0, "non-default capabilities",
     CheckCapabilities},
    {"capabilities_restricted", "Capabilities", Level::kRestricted, 22, "unrestricted capabilities",
     CheckCapabilitiesDropped, "capabilities_baseline"},
    {"cgroupOptions", "", Level::kRestricted, 0, "cgroupOptions", CheckCgroupOptions},
    {"hostNamespaces", "Host Namespaces", Level::kBaseline, 0, "host namespaces",
     CheckHostNamespaces},
    {"hostPathVolumes", "HostPath Volumes", Level::kBaseline, 0, "hostPath volumes",
     CheckHostPaths},
    {"hostPorts", "Host Ports", Level::kBaseline, 0, "hostPort", CheckHostPorts},
    {"hostProbesAndHostLifecycle", "", Level::kBaseline, 34, "probe or lifecycle host",
     CheckHostProbes},
    {"privileged", "Privileged Containers", Level::kBaseline, 0, "privileged", CheckPrivileged},
    {"procMount", "/proc Mount Type", Level::kBaseline, 0, "procMount", CheckProcMount},
    {"procMount_restricted", "/proc Mount Type", Level::kRestricted, 35, "procMount",
     CheckProcMountAlways, "procMount"},
    {"restrictedVolumes", "Volume Types", Level::kRestricted, 0, "restricted volume types",
     CheckVolumeTypes, "hostPathVolumes"},
    {"runAsNonRoot", "Running as Non-root", Level::kRestricted, 0, "runAsNonRoot != true",
     CheckRunAsNonRoot},
    {"runAsUser", "Running as Non-root user", Level::kRestricted, 23, "runAsUser=0",
     CheckRunAsUser},
    {"seLinuxOptions", "SELinux", Level::kBaseline, 0, "seLinuxOptions", CheckSeLinux},
    {"seccompProfile_baseline", "Seccomp", Level::kBaseline, 0, "seccompProfile", CheckSeccomp},
    {"seccompProfile_restricted", "Seccomp", Level::kRestricted, 19, "seccompProfile",
     CheckSeccompSet, "seccompProfile_baseline"},
    {"sysctls", "Sysctls", Level::kBaseline, 0, "forbidden sysctls", CheckSysctls},
    {"windowsHostProcess", "HostProcess", Level::kBaseline, 0, "hostProcess", CheckHostProcess},
}};

bool Applies(const CheckRule& rule, const Question& question) {
  if (question.dialect == Dialect::kKyverno) {
    return rule.examine != CheckProcMountAlways &&  // see Examination::RunCheck

           (question.level != Level::kBaseline || rule.level == Level::kBaseline);
  }
  if (question.level < rule.level || question.version < rule.since) return false;
  return question.level != Level::kRestricted ||
         std::none_of(kRules.begin(), kRules.end(), [&](const CheckRule& other) {
           return other.replaces == rule.check && other.since <= question.version;
         });
}

class Examination {
 public:
  Examination(const Value& pod, const Question& question, base::Arena& arena)
      : pod_(pod), question_(question), arena_(arena), found_(base::ArenaAllocator<Found>(arena)) {}

  base::Result<std::span<const Violation>> Run() {
    Reader reader;
    subject_ = ReadSubject(pod_, reader, arena_);
    PC_TRY(Fits(reader));
    if (question_.dialect == Dialect::kKyverno) {
      for (const CheckRule& rule : kRules) PC_TRY(Examine(rule));
    } else {
      for (const Level level : {Level::kBaseline, Level::kRestricted}) {
        for (const CheckRule& rule : kRules) {
          if (rule.level == level) PC_TRY(Examine(rule));
        }
      }
    }
    for (const Exclusion& exclusion : question_.exclusions) {
      if (!base::CountWork(1)) break;
      // An exclusion only removes errors, so nothing that it allocates is needed afterwards.
      const base::Arena::Mark mark = arena_.mark();
      Exclude(exclusion);
      base::FreeSince(mark, arena_);
    }
    return Violations();
  }

 private:
  static constexpr std::uint64_t kWorkOfError = 16;

  struct Found {
    const CheckRule* rule;
    std::string_view reason;
    std::string_view detail;
    std::span<FieldError> errors;
    std::span<const std::string_view> containers;
    bool is_reduced = false;  // an exclusion has removed errors, so `containers` is outdated
    bool excluded = false;
  };

  // Above baseline, a user namespace does not allow an unmasked /proc. Kyverno's dialect says so
  // under the name of the baseline check, so that the field is reported once.
  void RunCheck(const CheckRule& rule, Probe& probe) const {
    base::CountWork(subject_.holders.size());
    if (rule.examine == CheckProcMount && question_.level != Level::kBaseline)
      return CheckProcMountAlways(probe);
    rule.examine(probe);
  }

  base::Result<void> Examine(const CheckRule& rule) {
    if (!Applies(rule, question_)) return {};
    Probe probe(subject_, question_.version, question_.dialect, arena_);
    RunCheck(rule, probe);
    PC_TRY(Fits(probe));
    if (!probe.found()) return {};
    Found found{
        &rule, probe.reason().empty() ? rule.reason : probe.reason(), probe.detail(), {}, {}};
    found.containers = ContainersOf(probe.errors(), arena_);
    if (!probe.hidden()) {
      auto* errors = arena_.AllocateArray<FieldError>(probe.errors().size());
      std::copy(probe.errors().begin(), probe.errors().end(), errors);
      found.errors = {errors, probe.errors().size()};
    }
    found_.push_back(found);
    return {};
  }

  // As Go's decoder tells it, for that is what Kyverno shows.
  base::Result<void> Fits(const Reader& reader) const {
    if (reader.misfit() == nullptr) return {};
    doc::Path path;
    FindPlace(pod_, reader.misfit(), path);
    const std::string place = doc::RenderPath(path);
    std::string text = "json: cannot unmarshal ";
    text += JsonType(*reader.misfit());
    text += " into Go struct field " + place + " of type ";
    text += reader.wanted();
    return base::Error(base::ErrorCode::kInvalid, text, place);
  }

  static std::string_view JsonType(const Value& value) {
    if (value.is_string()) return "string";
    if (value.is_bool()) return "bool";
    if (value.is_list()) return "array";
    return value.is_map() ? "object" : "number";
  }

  // The path to the member that is kept at `wanted`. Its depth is that of what checks read.
  static bool FindPlace(const Value& value, const Value* wanted, doc::Path& path) {
    constexpr std::size_t kMaxDepth = 10;
    if (&value == wanted) return true;
    if (path.size() == kMaxDepth) return false;
    if (value.is_map()) {
      for (const doc::MapEntry& entry : value.as_map()) {
        path.emplace_back(std::string(entry.key.as_string()));
        if (FindPlace(entry.value, wanted, path)) return true;
        path.pop_back();
      }
    } else if (value.is_list()) {
      for (std::size_t i = 0; i < value.size(); ++i) {
        path.emplace_back(static_cast<std::int64_t>(i));
        if (FindPlace(value.as_list()[i], wanted, path)) return true;
        path.pop_back();
      }
    }
    return false;
  }

  // An entry names a control and, with images, containers. What it covers is found by a second
  // examination, of the Pod without its containers, or of those containers alone.
  void Exclude(const Exclusion& exclusion) {
    const Subject part = exclusion.images.empty() ? WithoutContainers() : OnlyImages(exclusion);
    for (Found& found : found_) {
      if (found.excluded || exclusion.control.empty() || found.rule->control != exclusion.control) {
        continue;
      }
      // An entry for host namespaces may not name images, so it covers the containers too.
      const bool covers_all =
          exclusion.images.empty() && found.rule->examine == CheckHostNamespaces;
      Probe probe(covers_all ? subject_ : part, question_.version, question_.dialect, arena_);
      RunCheck(*found.rule, probe);
      TakeOut(found, exclusion, probe.errors());
    }
  }

  Subject WithoutContainers() const {
    // One container that says nothing stands for what the Pod says about all of them.
    auto* holders = arena_.AllocateArray<Holder>(2);
    holders[0] = subject_.holders.front();
    holders[1] = {"containers", 0, "fake", nullptr, nullptr};
    return {subject_.annotations, subject_.spec, {holders, 2}};
  }

  Subject OnlyImages(const Exclusion& exclusion) const {
    auto* holders = arena_.AllocateArray<Holder>(subject_.holders.size());
    holders[0] = {};
    std::size_t count = 1;
    for (const Holder& holder : subject_.holders.subspan(1)) {
      const std::string_view image = holder.object->StringAt("image");
      if (MatchesAny(exclusion.images, image)) holders[count++] = holder;
    }
    return {nullptr, nullptr, {holders, count}};
  }

  static bool MatchesAny(std::span<const std::string_view> patterns, std::string_view text) {
    return base::CountWork(1) && std::ranges::any_of(patterns, [&](std::string_view pattern) {
             return base::WildcardMatch(pattern, text);
           });
  }

  static bool Covers(const Exclusion& exclusion, const FieldError& error) {
    // Fields are named for all items of a list, never for one.
    const bool has_number =
        std::any_of(exclusion.field.begin(), exclusion.field.end(), base::IsDigit);
    if (has_number ||
        (!exclusion.field.empty() && AnyItem(exclusion.field) != AnyItem(error.path))) {
      return false;
    }
    if (exclusion.values.empty()) return true;
    const Value& bad = error.bad_value;
    if (bad.is_list()) {
      return std::all_of(bad.as_list().begin(), bad.as_list().end(), [&](const Value& item) {
        return MatchesAny(exclusion.values, item.as_string());
      });
    }
    const std::string text = ValueText(bad);
    return text.empty() || MatchesAny(exclusion.values, text);
  }

  // The path with a `*` in place of each number.
  static std::string AnyItem(std::string_view path) {
    std::string out;
    for (std::size_t i = 0; i < path.size(); ++i) {
      if (!base::IsDigit(path[i])) {
        out += path[i];
      } else if (i == 0 || !base::IsDigit(path[i - 1])) {
        out += '*';
      }
    }
    return out;
  }

  // Equal for the errors that an exclusion cannot tell apart.
  static std::string KeyOf(const FieldError& error, bool of_container) {
    const std::string_view container = of_container ? error.container : std::string_view();
    // The container that stands in for all others (see WithoutContainers) has none of their values.
    const bool has_value = of_container || error.container.empty();
    const std::string value = has_value ? ValueText(error.bad_value) : std::string();
    return std::to_string(container.size()).append(":").append(container) +
           std::to_string(value.size()).append(":").append(value) + AnyItem(error.path);
  }

  // For each error of `examined` that the exclusion covers, takes out the first one like it.
  static void TakeOut(Found& found, const Exclusion& exclusion,
                      std::span<const FieldError> examined) {
    const bool of_container = !exclusion.images.empty();
    std::unordered_map<std::string, std::size_t> covered;
    for (const FieldError& error : examined) {
      if (!base::CountWork(kWorkOfError)) return;
      if (Covers(exclusion, error)) ++covered[KeyOf(error, of_container)];
    }
    if (covered.empty()) return;
    std::size_t kept = 0;
    for (const FieldError& error : found.errors) {
      base::CountWork(kWorkOfError);
      const auto like = covered.find(KeyOf(error, of_container));
      if (like != covered.end() && like->second != 0) {
        --like->second;
      } else {
        found.errors[kept++] = error;
      }
    }
    if (kept == found.errors.size()) return;
    found.errors = found.errors.first(kept);
    found.is_reduced = true;
    found.excluded = kept == 0;
  }

  std::span<const Violation> Violations() const {
    auto* violations = arena_.AllocateArray<Violation>(found_.size());
    std::size_t count = 0;
    for (const Found& found : found_) {
      if (found.excluded) continue;
      const std::span<const std::string_view> containers =
          found.is_reduced ? ContainersOf(found.errors, arena_) : found.containers;
      violations[count++] = {found.rule->check, found.rule->control, found.reason,
                             found.detail,      found.errors,        containers};
    }
    return {violations, count};
  }

  const Value& pod_;
  const Question& question_;
  base::Arena& arena_;
  Subject subject_;
  base::ArenaVector<Found> found_;
};

}  // namespace

std::optional<Level> ParseLevel(std::string_view text) {
  if (text == "privileged") return Level::kPrivileged;
  if (text == "baseline") return Level::kBaseline;
  if (text == "restricted") return Level::kRestricted;
  return std::nullopt;
}

std::optional<int> ParseVersion(std::string_view text) {
  if (text.empty() || text == "latest") return kLatest;
  constexpr std::string_view kMajor = "v1.";
  constexpr std::size_t kMaxDigits = 4;
  if (!text.starts_with(kMajor)) return std::nullopt;
  text.remove_prefix(kMajor.size());
  if (text.empty() || text.size() > kMaxDigits || (text.size() > 1 && text.front() == '0') ||
      !std::all_of(text.begin(), text.end(), base::IsDigit)) {
    return std::nullopt;
  }
  std::int64_t minor = 0;
  go::ParseInt(text, minor);
  return static_cast<int>(minor);
}

bool HasCheck(std::string_view check, Level level, int version) {
  const Question question{.level = level, .version = version, .dialect = Dialect::kStandard};
  return std::any_of(kRules.begin(), kRules.end(), [&](const CheckRule& rule) {
    return rule.check == check && Applies(rule, question);
  });
}

base::Result<std::span<const Violation>> Check(const Value& pod, const Question& question,
                                               base::Arena& arena) {
  return Examination(pod, question, arena).Run();
}

std::string Summary(std::span<const Violation> violations) {
  std::string text;
  for (const Violation& violation : violations) {
    if (!text.empty()) text += ", ";
    text += violation.reason;
    text += " (";
    text += violation.detail;
    text += ')';
  }
  return text;
}

}  // namespace portcullis::podsecurity
