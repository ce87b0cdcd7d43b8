#ifndef PORTCULLIS_EDITOR_SCHEMA_NODES_H_
#define PORTCULLIS_EDITOR_SCHEMA_NODES_H_

// Turns schema graphs and field tables into nodes of a JSON Schema. Objects are closed, so that a
// misspelled field is an error, and optional fields may be null, as the loaders allow.
//
// A `path` is that of DescriptionOf. Values live in the arena. An instance belongs to one thread.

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
  // `ignores_case`: the fields of tables may be written in any letter case.
  SchemaNodes(base::Arena& arena, bool ignores_case)
      : DocumentLiterals(arena), ignores_case_(ignores_case) {}

  doc::Value Node(const schema::Schema& schema, const std::string& path, bool required) const;
  doc::Value Node(const doc::Field& field, const std::string& path) const;
  doc::Value Metadata() const;

  // With the description of `path`, if there is one.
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
