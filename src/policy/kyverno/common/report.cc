#include "policy/kyverno/common/report.h"

#include <algorithm>
#include <memory>

namespace portcullis::policy::kyverno {
namespace {

std::string_view KeyFor(Outcome outcome) {
  switch (outcome) {
    case Outcome::kPass:
      return "passMessage";
    case Outcome::kFail:
      return "failMessage";
    case Outcome::kWarn:
      return "warnMessage";
    case Outcome::kError:
      return "errorMessage";
    case Outcome::kSkip:
      return "skipMessage";
  }
  return {};
}

}  // namespace

std::string_view MessageOf(std::span<const TextPair> properties, Outcome outcome,
                           std::string_view message) {
  const std::string_view special = KeyFor(outcome);
  bool is_general = false;
  for (const auto& [key, value] : properties) {
    if (key != "message" && (is_general || key != special)) continue;
    is_general = key == "message";
    message = value;
  }
  return message;
}

std::span<const TextPair> WithProcess(std::span<const TextPair> properties,
                                      std::string_view process, base::Arena& arena) {
  if (process.empty()) return properties;
  auto* out = arena.AllocateArray<TextPair>(properties.size() + 1);
  std::uninitialized_copy(properties.begin(), properties.end(), out);
  new (out + properties.size()) TextPair("process", process);
  return {out, properties.size() + 1};
}

TextPairs WithFailedExceptions(std::span<const TextPair> properties, const TextList& errors,
                               base::Arena& arena) {
  TextPairs out(properties.begin(), properties.end(), base::ArenaAllocator<TextPair>(arena));
  const std::string_view text = arena.JoinAll(errors, "; ");
  const auto known = std::ranges::find(out, kExceptionErrors, &TextPair::first);
  if (known == out.end()) {
    out.emplace_back(kExceptionErrors, text);
  } else {
    known->second = arena.Join({known->second, "; ", text});
  }
  return out;
}

std::string_view WithExceptionErrors(std::string_view message, std::span<const TextPair> properties,
                                     base::Arena& arena) {
  for (const auto& [key, value] : properties) {
    if (key == kExceptionErrors) return arena.Join({message, " (not exempted by ", value, ")"});
  }
  return message;
}

}  // namespace portcullis::policy::kyverno
