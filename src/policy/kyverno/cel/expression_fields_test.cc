// Checks that model/expressions.h knows every field with an expression that a Kyverno kind
// declares.

#include <gtest/gtest.h>
#include <span>
#include <string>

#include "model/expressions.h"
#include "policy/kyverno/cel/fields.h"
#include "policy/kyverno/classic/fields.h"

namespace portcullis::policy::kyverno {
namespace {

// Returns how many of the fields are expressions. The kinds name each such field alike.
int CheckExpressionFields(std::span<const doc::Field> fields, const std::string& above) {
  int count = 0;
  for (const doc::Field& field : fields) {
    const std::string place = above + std::string(field.name);
    const bool is_expression = field.type == doc::FieldType::kString &&
                               (field.name == "expression" || field.name.ends_with("Expression"));
    EXPECT_EQ(model::RoleOfPlace(place).has_value(), is_expression) << place;
    count += (is_expression ? 1 : 0) + CheckExpressionFields(field.members, place + "/");
  }
  return count;
}

TEST(ExpressionFieldsTest, EachDeclaredExpressionHasARole) {
  for (const std::span<const doc::Field> fields :
       {kPolicyExceptionFields, kValidatingPolicyFields, kMutatingPolicyFields,
        kGeneratingPolicyFields, kDeletingPolicyFields, kImageValidatingPolicyFields,
        classic::kPolicyFields, classic::kStrictPolicyFields, classic::kGlobalEntryFields})
    EXPECT_GT(CheckExpressionFields(fields, ""), 0);
  EXPECT_EQ(CheckExpressionFields(classic::kPolicyExceptionFields, ""), 0);
  EXPECT_EQ(CheckExpressionFields(classic::kCleanupPolicyFields, ""), 0);
}

}  // namespace
}  // namespace portcullis::policy::kyverno
