#ifndef PORTCULLIS_VALIDATION_CRD_RULE_TYPES_H_
#define PORTCULLIS_VALIDATION_CRD_RULE_TYPES_H_

// Derives the CEL type of `self` from a CRD's schema, together with the sizes that are needed to
// estimate a rule's cost. The types point to names in the schema, which must outlive them. They are
// immutable once built.

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "cel/check/env.h"
#include "doc/value.h"

namespace portcullis::validation {

// The size of the largest request that the API server reads. It limits every value for which a
// schema sets no limit.
inline constexpr std::uint64_t kMaxRequestBytes = 3'145'728;

struct RuleType {
  const cel::Type* type = nullptr;
  std::uint64_t max_size = 0;         // The most items, entries or bytes that a value can have.
  std::uint64_t min_json_bytes = 2;   // The size of the smallest possible value as JSON.
  const RuleType* element = nullptr;  // The type of a list's items or a map's values.
  // An object's fields, keyed by their names as escaped for CEL.
  std::map<std::string, const RuleType*, std::less<>> fields = {};

  // Returns the type of a field, or null if there is no such field.
  const RuleType* Field(std::string_view name) const;
};

class RuleTypes final : public cel::TypeProvider {
 public:
  // Builds the types for `schema`. If `is_resource` is true, the value also has apiVersion, kind
  // and metadata with a name. If `bare_keywords` is true, a rule may write `self.namespace` instead
  // of `self.__namespace__`.
  RuleTypes(const doc::Value& schema, bool is_resource, bool bare_keywords);

  // Returns the type of `self`, or null if the schema gives its values no type.
  const RuleType* root() const { return root_; }

  bool HasType(std::string_view type_name) const override { return objects_.contains(type_name); }
  const cel::Type* FieldType(std::string_view type_name, std::string_view field) const override;

 private:
  const RuleType* Make(const doc::Value& schema, const std::string& name, bool is_resource);
  const RuleType* MakeObject(const doc::Value& schema, const std::string& name, bool is_resource);
  void AddResourceFields(const doc::Value& schema, const std::string& name, RuleType& object);
  RuleType& NewObject(const std::string& name);

  bool bare_keywords_;
  cel::TypePool pool_;
  std::deque<RuleType> types_;
  std::map<std::string, const RuleType*, std::less<>> objects_;
  const RuleType* root_ = nullptr;
};

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_CRD_RULE_TYPES_H_
