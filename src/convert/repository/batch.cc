#include "convert/repository/batch.h"

#include <chrono>
#include <mutex>
#include <span>
#include <string>
#include <utility>

#include "convert/repository/conflicts.h"
#include "project/system/parallel.h"
#include "world/hints/provable_mistakes.h"
#include "world/policy_sources.h"

namespace portcullis::convert {
namespace {

Conversion ConvertOrDecline(const input::Document& policy,
                            std::span<const input::Document* const> exceptions,
                            const Inputs& inputs, const Options& options) {
  std::vector<input::Document> documents = {policy};
  for (const input::Document* exception : exceptions) documents.push_back(*exception);
  for (const input::Document& document : documents) {
    if (!inputs.IsTemplate(document)) continue;
    Conversion declined;
    DeclineConversion(document, declined,
                      std::string(document.file) + " is a template; convert what it renders");
    return declined;
  }
  Conversion conversion = Convert(policy, std::span(documents).subspan(1), options);
  if (conversion.state == Conversion::State::kInvalid) return conversion;
  // A translation keeps the effect of a provable mistake, but no check could find it there.
  Conversion declined;
  declined.state = Conversion::State::kDeclined;
  for (const input::Document& document : documents) {
    for (world::ProvableMistake& mistake : world::FindProvableMistakes(document.root)) {
      mistake.error.span = world::LocateError(document, mistake.error);
      declined.problems.push_back(std::move(mistake.error));
    }
  }
  return declined.problems.empty() ? std::move(conversion) : std::move(declined);
}

}  // namespace

std::vector<Conversion> ConvertAll(const Inputs& inputs, const Options& options,
                                   const Batch& batch) {
  constexpr std::chrono::seconds kProgressInterval(3);
  std::vector<Conversion> conversions(inputs.policies().size());
  std::mutex mutex;  // guards `finished` and `last_progress`
  std::size_t finished = 0;
  auto last_progress = std::chrono::steady_clock::now();
  project::RunInParallel(conversions.size(), batch.threads, [&](std::size_t i) {
    const input::Document& policy = inputs.policies()[i];
    conversions[i] = ConvertOrDecline(policy, batch.exceptions_of(policy), inputs, options);
    const std::lock_guard lock(mutex);
    const auto now = std::chrono::steady_clock::now();
    if (++finished == conversions.size() || now - last_progress < kProgressInterval) return;
    last_progress = now;
    batch.show_progress(finished);
  });
  return conversions;
}

}  // namespace portcullis::convert
