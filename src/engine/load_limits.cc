#include "engine/load_limits.h"

#include <optional>
#include <string>

#include "base/work_meter.h"
#include "doc/accessors.h"
#include "engine/spec_cost.h"
#include "go/regex_budget.h"
#include "policy/common/kinds.h"

namespace portcullis::engine {
namespace {

// Counts the values in a policy's `spec`, and the bytes of its strings and keys.
struct SpecSize {
  void Add(const doc::Value& value) {
    ++values;
    if (value.is_string()) bytes += value.size();
    if (value.is_list()) {
      for (const doc::Value& item : value.as_list()) Add(item);
    }
    if (!value.is_map()) return;
    for (const doc::MapEntry& entry : value.as_map()) {
      if (entry.key.is_string()) bytes += entry.key.size();
      Add(entry.value);
    }
  }

  std::size_t values = 0;
  std::size_t bytes = 0;
};

// While it exists, this meter limits the memory for compiling one `spec`, and the work of checking
// its types and parsing its regular expressions.
class CompileMeter final : private base::WorkMeter {
 public:
  CompileMeter() : outer_(current) { current = this; }
  ~CompileMeter() { current = outer_; }
  CompileMeter(const CompileMeter&) = delete;
  CompileMeter& operator=(const CompileMeter&) = delete;

  bool is_out_of_memory() const { return memory_ > kMostSpecMemory; }
  bool has_refused() const override { return is_out_of_memory() || used_ > 150'000'000; }

 private:
  bool Allows(std::uint64_t units) override {
    used_ += units;
    return !has_refused();
  }

  // Never refuses small steps of work, because the limits on the size of a `spec` already bound
  // their number.
  bool AllowsMore(std::uint64_t /*units*/) override { return true; }

  bool AllowsCompiling(std::size_t bytes) override {
    memory_ += bytes;
    return !has_refused();
  }

  base::WorkMeter* const outer_;
  std::size_t memory_ = 0;
  std::uint64_t used_ = 0;
};

// The most RE2 instructions that all regular expressions of one document may compile to.
struct RegexLimit {
  int instructions;
  const char* in_words;
};
constexpr RegexLimit kRegexesOfNewSpec{25'000, "25,000"};
constexpr RegexLimit kRegexesOfNamespace{250'000, "250,000"};
constexpr RegexLimit kRegexesOfCluster{4'000'000, "4 million"};

}  // namespace

void LoadWithinLimits(policy::FamilyLoader& loader, const policy::SourceDocument& document,
                      SetDocument& out) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(document.value.StringAt("kind"));
  const doc::Value spec = doc::FieldAt(document.value, "spec");
  const bool is_exception = document.value.StringAt("kind") == "PolicyException";
  const bool is_namespaced =
      (kind != nullptr && kind->namespaced) || document.exception_use.is_tenants;
  const bool has_new_spec =
      (is_namespaced || is_exception) &&
      (document.has_new_spec ||
       (out.mode == policy::LoadMode::kWebhook && !HasSameCost(document.value, document.replaced)));
  const auto reject = [&](const std::string& why, const std::string& path = "spec") {
    base::Error error(base::ErrorCode::kResourceLimit,
                      (is_namespaced ? "too large for a namespaced policy: " : "too large: ") + why,
                      path);
    error.hint = is_namespaced ? "split it, or make it a cluster-wide policy" : "split it";
    error.span = document.span;
    out.report.errors.insert(out.report.errors.begin(), error);
    policy::Status& status = out.report.refusal.emplace();
    status.code = 400;
    status.has_details = false;
    status.message = out.arena.CopyString(error.message);
  };
  if (is_namespaced) {
    SpecSize size;
    size.Add(spec);
    if (size.values > 10'000) return reject("more than 10,000 values");
    if (size.bytes > 256 << 10) return reject("more than 256 KiB of text");
  }
  std::optional<CompileMeter> meter;
  if (has_new_spec) {
    meter.emplace();
    if (const auto cost = CheckSpecCost(document.value); !cost.ok())
      return reject(cost.error().message, cost.error().path);
  }
  RegexLimit limit = is_namespaced ? kRegexesOfNamespace : kRegexesOfCluster;
  if (has_new_spec) limit = kRegexesOfNewSpec;
  go::RegexBudget regexes(limit.instructions);
  out.loaded = loader.Add(document, out.mode, out.arena, out.report);
  if (meter && meter->has_refused()) {
    out.report.errors.clear();  // errors after an interruption are meaningless
    return reject(meter->is_out_of_memory() ? kSpecTakesTooMuchMemory
                                            : "its expressions are too complex to compile");
  }
  if ((out.loaded == nullptr || has_new_spec) && regexes.is_exceeded())
    reject(std::string("its regular expressions compile to more than ") + limit.in_words +
           " instructions; a count such as {2,40} copies what it repeats, so use + and check the "
           "length with size()");
}

}  // namespace portcullis::engine
