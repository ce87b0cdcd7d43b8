#ifndef PORTCULLIS_EDITOR_TEST_FIELDS_H_
#define PORTCULLIS_EDITOR_TEST_FIELDS_H_

// The fields of Test, Values and UserInfo files. src/testfile decodes them without a table, and
// tests/cli/editor_schemas_test.py keeps the two in step.

#include <span>

#include "doc/fields.h"

namespace portcullis::editor {

std::span<const doc::Field> TestFields();
std::span<const doc::Field> ValuesFields();
std::span<const doc::Field> UserFields();

}  // namespace portcullis::editor

#endif  // PORTCULLIS_EDITOR_TEST_FIELDS_H_
