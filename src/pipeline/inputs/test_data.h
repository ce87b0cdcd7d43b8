#ifndef PORTCULLIS_PIPELINE_INPUTS_TEST_DATA_H_
#define PORTCULLIS_PIPELINE_INPUTS_TEST_DATA_H_

// Tells the resources and expected objects of tests from stray objects in a directory of policies.
// One thread.

#include <set>
#include <span>
#include <string>

#include "input/document.h"
#include "input/files.h"

namespace portcullis::pipeline {

// The paths of those `files` that a test among them names as its data, also through a directory or
// a glob. `documents` are those of the files. What is wrong with a test is left to `test`.
std::set<std::string> TestDataAmong(std::span<const input::InputFile> files,
                                    std::span<const input::Document> documents);

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_TEST_DATA_H_
