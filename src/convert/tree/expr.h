#ifndef PORTCULLIS_CONVERT_TREE_EXPR_H_
#define PORTCULLIS_CONVERT_TREE_EXPR_H_

// The syntax tree of the CEL that the converter writes, and the functions that build it.
//
//   const Expr host = Select(Select(Name("object"), "spec"), "hostname", true);
//   Print(Tidy(Or(Not(Has(host)), Equal(host, Text("a")))))
//   // object.spec.?hostname.orValue('a') == 'a'
//
// The builders fold constants and push negations inward. Nodes are immutable and own their parts.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::convert {

enum class Op : std::uint8_t {
  // The comments say what the fields `number`, `text` and `args` of a Node hold.
  kNull,
  kBool,      // `number` is 0 or 1
  kInt,       // `number` is the value
  kDouble,    // `text` is the literal
  kString,    // `text` is the value
  kList,      // `args` are the items
  kMap,       // `args` are key, value, key, value ...
  kStruct,    // `text` is the type, and `args` are field name, value ...
  kName,      // `text` is an identifier, such as `object`
  kLocal,     // a loop variable, whose preferred name is `text`
  kVariable,  // `variables.NAME`: `text` is the name, and `args[0]` the definition
  kVerbatim,  // `text` is CEL that is printed unchanged, and `args` are the variables in it
  kSelect,    // `args` are the map and the key
  kHas,       // true if all optional steps of the kSelect in `args[0]` are present
  kOrValue,   // `args` are a kSelect and its default
  kIndex,     // `args` are the list and the index
  kCall,      // `text` is the function, and `args` are its arguments
  kMethod,    // `text` is the function, and `args` are the receiver and the arguments
  kLoop,      // `text` is the macro; `args` are range, kLocal, body and (transformList only) index
  kNot,
  kAnd,
  kOr,
  kBinary,  // `text` is the operator
  kIf,
};

// The type of a value at run time, as far as it is known.
enum class Type : std::uint8_t { kAny, kBool, kInt, kDouble, kString, kList, kMap };

struct Node;
using Expr = std::shared_ptr<const Node>;
using Exprs = std::vector<Expr>;

struct Node {
  Op op = Op::kNull;
  std::string text;
  Exprs args;
  std::int64_t number = 0;
  Type type = Type::kAny;
  bool optional = false;  // true if this kSelect's key may be absent
  int loops = 0;          // the deepest nesting of loops in this tree
  // For a loop variable, this is the `key` of the list that it iterates over, if known.
  std::string range;
  // A string that is equal for equal trees, whatever their loop variables are called.
  std::string key;
};

inline bool Same(const Expr& a, const Expr& b) { return a == b || a->key == b->key; }
inline bool IsTrue(const Expr& e) { return e->op == Op::kBool && e->number != 0; }
inline bool IsFalse(const Expr& e) { return e->op == Op::kBool && e->number == 0; }
inline bool Is(const Expr& e, Op op, std::string_view text) {
  return e->op == op && e->text == text;
}
bool IsConstant(const Expr& e);

// ---- leaves ----

Expr Null();
Expr Bool(bool value);
Expr Int(std::int64_t value);
Expr Text(std::string_view text);
Expr Literal(const doc::Value& value);
// Converts a constant to a doc::Value that lives in `arena`. Returns nullopt if `e` is not a
// constant.
std::optional<doc::Value> ConstantOf(const Expr& e, base::Arena& arena);
// Returns the zero value of a type, such as "" or [], or null for Type::kAny.
Expr ZeroOf(Type type);

Expr Name(std::string_view name);
Expr NewLocal(std::string_view name, Type type = Type::kAny, const Expr& range = nullptr);
// Returns a reference to `variables.NAME`. CEL evaluates a variable once, on first use. Variables
// with a different `stage` never count as equal, so each mutation can have its own.
Expr Variable(std::string_view name, const Expr& definition, int stage = 0);
Expr Verbatim(std::string_view text, Exprs variables = {});

// ---- values ----

Expr List(Exprs items);
Expr Map(Exprs keys_and_values);
Expr Struct(std::string_view type, Exprs names_and_values);
Expr Select(const Expr& map, const Expr& key, bool optional = false, Type type = Type::kAny);
Expr Select(const Expr& map, std::string_view key, bool optional = false, Type type = Type::kAny);
Expr OrValue(const Expr& path, const Expr& otherwise);
Expr Index(const Expr& list, const Expr& index, Type type = Type::kAny);
Expr Call(std::string_view function, Exprs args, Type type = Type::kAny);
Expr Method(const Expr& receiver, std::string_view function, Exprs args = {},
            Type type = Type::kAny);
Expr Binary(std::string_view op, const Expr& a, const Expr& b);
Expr If(const Expr& condition, const Expr& then, const Expr& otherwise);
inline Expr Plus(const Expr& a, const Expr& b) { return Binary("+", a, b); }
inline Expr Size(const Expr& e) { return Method(e, "size", {}, Type::kInt); }
inline Expr ToText(const Expr& e) { return Call("string", {e}, Type::kString); }
// Returns a value for a struct field or map entry that is set only if `is_present` is true.
Expr OptionalField(const Expr& is_present, const Expr& value);
bool IsOptionalField(const Expr& value);
// Returns an expression whose evaluation fails with `message`.
Expr Raise(std::string_view message);

// ---- conditions ----

Expr Has(const Expr& path);
Expr Not(const Expr& e);
Expr And(const Exprs& operands);
Expr Or(const Exprs& operands);
inline Expr And(const Expr& a, const Expr& b) { return And(Exprs{a, b}); }
inline Expr Or(const Expr& a, const Expr& b) { return Or(Exprs{a, b}); }
inline Expr Equal(const Expr& a, const Expr& b) { return Binary("==", a, b); }
inline Expr In(const Expr& item, const Expr& list) { return Binary("in", item, list); }
// Returns a call of a method with a boolean result, such as startsWith.
inline Expr Test(const Expr& receiver, std::string_view function, const Expr& argument) {
  return Method(receiver, function, {argument}, Type::kBool);
}
Expr HasType(const Expr& e, Type type);

// ---- loops ----

// Returns a CEL loop. `macro` is all, exists, map or filter. A map whose body uses `index` becomes
// transformList.
Expr Loop(std::string_view macro, const Expr& range, const Expr& local, const Expr& body,
          const Expr& index = nullptr);
using Body = std::function<Expr(const Expr& item)>;
Expr Exists(const Expr& range, std::string_view name, const Body& body);
Expr All(const Expr& range, std::string_view name, const Body& body);
// Returns a name for the variable of a loop over `range`, such as `c` for containers.
std::string ItemName(const Expr& range);

// ---- whole trees ----

// Returns `e` with its operands replaced by `args`, and folds constants again.
Expr WithArgs(const Expr& e, Exprs args);
// Returns `e` with `change` applied to each operand. It does not enter the definitions of
// variables.
Expr MapArgs(const Expr& e, const Body& change);
Expr Replace(const Expr& e, const Expr& part, const Expr& by);
// Returns how often `part` occurs in `e`, not counting the definitions of variables.
std::size_t Count(const Expr& e, const Expr& part);
// Returns true if any node of `e` satisfies `test`, including nodes in the definitions of
// variables.
bool Contains(const Expr& e, const std::function<bool(const Expr&)>& test);
// Returns true if `e` uses no variable of an enclosing loop.
bool IsClosed(const Expr& e);

// Limits the work of building and simplifying trees, which can grow exponentially with a policy.
// While a WorkLimit exists, it counts the work on its thread. Once the limit is reached, Simplify
// does nothing, and code that builds trees must give up. The count does not depend on the machine.
class WorkLimit {
 public:
  WorkLimit();
  ~WorkLimit();
  WorkLimit(const WorkLimit&) = delete;
  WorkLimit& operator=(const WorkLimit&) = delete;

  // Counts `steps` of work. A step costs about as much as making one node.
  static void Spend(std::size_t steps);
  static bool IsReached();
};

// Computes the node's `key` and returns the node without folding it. Only the builder functions
// should call this.
Expr MakeNode(Node node);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TREE_EXPR_H_
