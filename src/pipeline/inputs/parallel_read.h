#ifndef PORTCULLIS_PIPELINE_INPUTS_PARALLEL_READ_H_
#define PORTCULLIS_PIPELINE_INPUTS_PARALLEL_READ_H_

// Reads many small files on several threads. Documents and diagnostics arrive in file order,
// whatever the number of threads, and memory does not grow with the number of files.

#include <cstddef>
#include <functional>
#include <memory>
#include <span>

#include "input/document_stream.h"

namespace portcullis::pipeline {

// Fills InputFile::types, so that a pass that wants a few kinds opens only the files with them.
void IndexTypes(std::span<input::InputFile> files, std::size_t threads);

// Receives one document. `memory` keeps the document valid. `problems` holds the diagnostics found
// since the previous document.
using TakeDocument =
    std::function<void(const input::Document& document, const std::shared_ptr<const void>& memory,
                       input::Diagnostics problems)>;

// Calls `take` on this thread for every document. Returns the problems after the last one.
input::Diagnostics ReadInOrder(input::DocumentStream& stream, std::size_t threads,
                               const TakeDocument& take);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_PARALLEL_READ_H_
