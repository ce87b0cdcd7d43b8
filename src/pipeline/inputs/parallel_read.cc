#include "pipeline/inputs/parallel_read.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "pipeline/inputs/ordered_work.h"

namespace portcullis::pipeline {
namespace {

constexpr std::uint64_t kBatchBytes = std::uint64_t{16} << 10;
// Larger files are streamed document by document.
constexpr std::uint64_t kLargeFile = std::uint64_t{256} << 10;

// Returns how many of the first files form one batch, or 0 if the first file is large.
std::size_t BatchSize(std::span<const input::InputFile> files) {
  std::size_t count = 0;
  for (std::uint64_t bytes = 0;
       count < files.size() && bytes < kBatchBytes && files[count].size <= kLargeFile; ++count)
    bytes += files[count].size;
  return count;
}

// Records the apiVersion and kind of each document of the file in `file.types`.
void IndexFile(input::InputFile& file) {
  auto types = std::make_shared<input::InputFile::Types>();
  input::DocumentStream stream({file}, {.keep_limit = 0});
  input::Document none;
  stream.Next(&none, [&](std::string_view api_version, std::string_view kind) {
    types->emplace_back(api_version, kind);
    return false;
  });
  file.types = std::move(types);
}

struct ParsedBatch {
  std::span<const input::InputFile> files;
  std::shared_ptr<input::DocumentStream> stream;
};

void ParseBatch(ParsedBatch& batch, std::size_t /*worker*/) {
  batch.stream = std::make_shared<input::DocumentStream>(
      std::vector(batch.files.begin(), batch.files.end()), input::StreamOptions{input::kKeepAll});
  input::Document none;
  batch.stream->Next(&none, [](std::string_view, std::string_view) { return false; });
  batch.stream->Rewind();
}

}  // namespace

void IndexTypes(std::span<input::InputFile> files, std::size_t threads) {
  using Batch = std::span<input::InputFile>;
  OrderedWork<Batch> work(
      threads, 1, [](Batch& batch, std::size_t) { std::ranges::for_each(batch, IndexFile); },
      [](Batch&) {});
  while (!files.empty()) {
    const std::size_t count = BatchSize(files);
    work.Give(std::make_unique<Batch>(files.first(count)), 0);
    files = files.subspan(std::max<std::size_t>(count, 1));
  }
  work.Finish();
}

input::Diagnostics ReadInOrder(input::DocumentStream& stream, std::size_t threads,
                               const TakeDocument& take) {
  input::Diagnostics pending;
  const auto drain = [&](input::DocumentStream& from, const std::shared_ptr<const void>& owner) {
    std::size_t reported = 0;
    input::Document document;
    for (bool more = true; more;) {
      more = from.Next(&document);
      for (; reported < from.diagnostics().size(); ++reported)
        pending.push_back(from.diagnostics()[reported]);
      if (!more) break;
      // A streamed document needs its arena, and the stream for the name of its file.
      std::shared_ptr<const void> memory = from.is_kept() ? owner : from.Hold();
      if (owner != nullptr && !from.is_kept()) {
        using Both = std::pair<std::shared_ptr<const void>, std::shared_ptr<const void>>;
        memory = std::shared_ptr<const void>(std::make_shared<Both>(owner, memory), memory.get());
      }
      take(document, memory, std::exchange(pending, {}));
    }
  };
  std::span<const input::InputFile> files = stream.files();
  if (stream.is_kept() || files.size() == 1) {
    drain(stream, nullptr);
    return pending;
  }
  OrderedWork<ParsedBatch> work(threads, 1, ParseBatch,
                                [&](ParsedBatch& batch) { drain(*batch.stream, batch.stream); });
  while (!files.empty()) {
    const std::size_t count = BatchSize(files);
    if (count == 0) {
      work.Finish();
      const auto large = std::make_shared<input::DocumentStream>(std::vector{files.front()},
                                                                 input::StreamOptions{0});
      drain(*large, large);
    } else {
      std::unique_ptr<ParsedBatch> batch = work.Spare();
      batch->files = files.first(count);
      work.Give(std::move(batch), kBatchBytes + files[count - 1].size);
    }
    files = files.subspan(std::max<std::size_t>(count, 1));
  }
  work.Finish();
  return pending;
}

}  // namespace portcullis::pipeline
