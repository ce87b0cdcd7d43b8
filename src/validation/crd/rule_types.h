#ifndef PORTCULLIS_VALIDATION_CRD_RULE_TYPES_H_
#define PORTCULLIS_VALIDATION_CRD_RULE_TYPES_H_

// The type of `self` in the rules of a CRD, with the sizes from which their cost is estimated.
// The types borrow the names in the schema. Immutable once made.

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "cel/check/env.h"
#include "doc/value.h"

namespace portcullis::validation {

// The largest request that the API server reads, which bounds whatever a schema leaves unbounded.
inline constexpr std::uint64_t kMaxRequestBytes = 3'145'728;

struct RuleType {
  const cel::Type* type = nullptr;
  std::uint64_t max_size = 0;                                       // items, entries or bytes
  std::uint64_t min_json_bytes = 2;                                 // of the smallest value
  const RuleType* element = nullptr;                                // of a list or a map
  std::map<std::string, const RuleType*, std::less<>> fields = {};  // by escaped name

  // Null if there is none.
  const RuleType* Field(std::string_view name) const;
};

class RuleTypes final : public cel::TypeProvider {
 public:
  // `is_resource`: the value also has apiVersion, kind and a name. `bare_keywords`: a rule may
  // write `self.namespace` for `self.__namespace__`.
  RuleTypes(const doc::Value& schema, bool is_resource, bool bare_keywords);

  // Null if the schema gives its values no type.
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
