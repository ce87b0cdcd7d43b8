#ifndef PORTCULLIS_EDITOR_TEST_FIELDS_H_
#define PORTCULLIS_EDITOR_TEST_FIELDS_H_

// Lists the fields of Test, Values and UserInfo files for the editor schemas. src/testfile decodes
// these files without the tables, so tests/cli/editor_schemas_test.py checks that both agree.

#include <span>

#include "doc/fields.h"

namespace portcullis::editor {

std::span<const doc::Field> TestFields();
std::span<const doc::Field> ValuesFields();
std::span<const doc::Field> UserFields();

}  // namespace portcullis::editor

#endif  // PORTCULLIS_EDITOR_TEST_FIELDS_H_
