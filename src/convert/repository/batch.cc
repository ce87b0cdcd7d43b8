#include "convert/repository/batch.h"

#include <chrono>
#include <mutex>
#include <span>
#include <string>

#include "convert/repository/conflicts.h"
#include "project/system/parallel.h"

namespace portcullis::convert {
namespace {

Conversion ConvertUnlessTemplate(const input::Document& policy,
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
  return Convert(policy, std::span(documents).subspan(1), options);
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
    conversions[i] = ConvertUnlessTemplate(policy, batch.exceptions_of(policy), inputs, options);
    const std::lock_guard lock(mutex);
    const auto now = std::chrono::steady_clock::now();
    if (++finished == conversions.size() || now - last_progress < kProgressInterval) return;
    last_progress = now;
    batch.show_progress(finished);
  });
  return conversions;
}

}  // namespace portcullis::convert
