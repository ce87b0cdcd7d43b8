#ifndef PORTCULLIS_MODEL_EXPRESSIONS_H_
#define PORTCULLIS_MODEL_EXPRESSIONS_H_

// Says which fields of a policy or an exception hold a CEL expression, and what each is for. It
// covers every kind, including the CEL inside classic policies. It leaves out the `(( ))`
// placeholders of a GeneratingPolicy's template, which are parts of a text.
//
//   for (const model::Expression& one : model::ExpressionsOf(spec))
//     if (one.role == model::Role::kValidation) Check(one.source, one.path);
//
// All functions are pure, and their results borrow from the document.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::model {

enum class Role : std::uint8_t {
  kMatchCondition,  // also a classic rule's `celPreconditions`
  kVariable,
  kValidation,
  kMessage,
  kAuditAnnotation,
  kApplyConfiguration,
  kJsonPatch,
  kTargets,  // computes the objects that a MutatingPolicy changes
  kTargetCondition,
  kGeneration,
  kDeleteCondition,
  kImageReference,  // decides whether an image is verified
  kImages,          // extracts images from an object
  kAttestor,        // computes a key, a certificate or a subject
  kProjection,      // of a GlobalContextEntry
};

struct Expression {
  Role role = Role::kValidation;
  std::string_view source;
  std::string path;  // such as "spec.validations[0].expression"
  doc::Value owner;  // the map that holds the expression, and its `name` if it has one
};

// Returns the expressions in the order of the document.
std::vector<Expression> ExpressionsOf(const doc::Value& spec);

// Returns the role of the field at `place`, or nothing if that field holds no CEL. A place is the
// keys below `spec` without list indexes, as in "mutations/jsonPatch/expression".
std::optional<Role> RoleOfPlace(std::string_view place);
// Returns the role of the field at `path`, which starts at the document's root.
std::optional<Role> RoleAt(doc::PathView path);
// Returns the role of the field at a path in the form of Expression::path.
std::optional<Role> RoleAt(std::string_view path);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_EXPRESSIONS_H_
