#ifndef PORTCULLIS_EDITOR_SCHEMA_NODES_H_
#define PORTCULLIS_EDITOR_SCHEMA_NODES_H_

// Turns schema graphs and field tables into nodes of a JSON Schema. Objects allow no additional
// properties, so that a misspelled field is an error. Optional fields may be null, as the loaders
// allow.
//
// Each `path` has the form that DescriptionOf takes. Values live in the arena. Not thread-safe.

#include <span>
#include <string>
#include <string_view>

#include "doc/edit.h"
#include "doc/fields.h"
#include "policy/kyverno/common/literals.h"
#include "schema/schema.h"

namespace portcullis::editor {

class SchemaNodes : public policy::kyverno::DocumentLiterals {
 public:
  // If `ignores_case` is true, the fields of a table may be written in any letter case.
  SchemaNodes(base::Arena& arena, bool ignores_case)
      : DocumentLiterals(arena), ignores_case_(ignores_case) {}

  doc::Value Node(const schema::Schema& schema, const std::string& path, bool required) const;
  doc::Value Node(const doc::Field& field, const std::string& path) const;
  doc::Value Metadata() const;

  // Returns `node` with the description of the field at `path` added, if there is one.
  doc::Value Described(const doc::Value& node, std::string_view path) const;

 private:
  doc::MapBuilder Typed(std::string_view type, bool required) const;
  doc::Value StringNode(std::span<const std::string_view> values, bool required) const;
  doc::Value ObjectNode(const doc::MapBuilder& properties,
                        std::span<const std::string_view> required_names, bool required) const;
  doc::Value ObjectNode(std::span<const doc::Field> fields, const std::string& path,
                        bool required) const;
  doc::Value Container(std::string_view type, const doc::Value& element, bool required) const;

  bool ignores_case_;
};

}  // namespace portcullis::editor

#endif  // PORTCULLIS_EDITOR_SCHEMA_NODES_H_
