#include "cel/syntax/access.h"

#include <gtest/gtest.h>
#include <string>

#include "cel/syntax/parser.h"

namespace portcullis::cel {
namespace {

// Describes the access at the root of the expression, or returns "none".
std::string DescribeAccess(const std::string& source) {
  Ast ast;
  EXPECT_TRUE(ParseAny(source, ast)) << source;
  const std::optional<Access> access = AccessOf(ast, ast.node(ast.root));
  if (!access) return "none";
  return Unparse(ast, access->owner) + " " + std::string(access->key.value_or("?")) +
         (access->is_index() ? " index" : "") + (access->is_optional ? " optional" : "") +
         (access->is_test ? " test" : "");
}

TEST(AccessTest, RecognisesEachSpelling) {
  EXPECT_EQ(DescribeAccess("a.b"), "a b");
  EXPECT_EQ(DescribeAccess("a.?b"), "a b optional");
  EXPECT_EQ(DescribeAccess("a['b']"), "a b index");
  EXPECT_EQ(DescribeAccess("a[?'b']"), "a b index optional");
  EXPECT_EQ(DescribeAccess("a.b[k]"), "a.b ? index");
  EXPECT_EQ(DescribeAccess("a[0]"), "a ? index");
  EXPECT_EQ(DescribeAccess("has(a.b)"), "a b test");
  for (const char* other : {"a", "a.b()", "a + b", "f(a, 'b')"})
    EXPECT_EQ(DescribeAccess(other), "none");
}

TEST(AccessTest, FindsAPathInAnySpelling) {
  const auto finds = [](const char* source) {
    Ast ast;
    return ParseAny(source, ast) && FindPath(ast, "a.b.c") != kNoExpr;
  };
  for (const char* source : {"a.b.c", "a.?b['c']", "size(a[?'b'].c.d)"})
    EXPECT_TRUE(finds(source)) << source;
  for (const char* source : {"a.b", "x.a.b.c", "a['b.c']", "a[b].c"})
    EXPECT_FALSE(finds(source)) << source;
}

}  // namespace
}  // namespace portcullis::cel
