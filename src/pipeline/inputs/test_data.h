#ifndef PORTCULLIS_PIPELINE_INPUTS_TEST_DATA_H_
#define PORTCULLIS_PIPELINE_INPUTS_TEST_DATA_H_

// Distinguishes the resources and expected objects of tests from stray objects in a directory of
// policies. It is not thread-safe.

#include <set>
#include <span>
#include <string>

#include "input/document.h"
#include "input/files.h"

namespace portcullis::pipeline {

// Returns the paths of the `files` that a test among them uses as data, directly or through a
// directory or glob. `documents` holds the files' documents. Errors in a test are ignored, because
// the `test` command reports them.
std::set<std::string> TestDataAmong(std::span<const input::InputFile> files,
                                    std::span<const input::Document> documents);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_TEST_DATA_H_
