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
  kNull,
  kBool,      // number
  kInt,       // number
  kDouble,    // text
  kString,    // text
  kList,      // items
  kMap,       // key, value, key, value ...
  kStruct,    // text is the type; field name, value ...
  kName,      // text: `object`
  kLocal,     // the variable of a loop; text is the name that it would like
  kVariable,  // `variables.TEXT`; its definition
  kVerbatim,  // text is CEL that somebody else wrote; the variables that it names
  kSelect,    // map, key
  kHas,       // a kSelect: whether all its optional steps are present
  kOrValue,   // a kSelect, the default
  kIndex,     // list, index
  kCall,      // text is the function; arguments
  kMethod,    // text is the function; receiver, arguments
  kLoop,      // text is the macro; range, kLocal, body, and for transformList the index
  kNot,
  kAnd,
  kOr,
  kBinary,  // text is the operator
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
  bool optional = false;  // kSelect: the key may be absent
  int loops = 0;          // the deepest nesting of loops in it
  std::string range;      // kLocal: the key of its list, if that is known
  std::string key;        // equal for equal trees, whatever their loop variables are called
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
// The document that a constant stands for. It points into `arena`.
std::optional<doc::Value> ConstantOf(const Expr& e, base::Arena& arena);
// Null for Type::kAny.
Expr ZeroOf(Type type);

Expr Name(std::string_view name);
Expr NewLocal(std::string_view name, Type type = Type::kAny, const Expr& range = nullptr);
// Variables are evaluated once, when first used. Those of different `stage` are never the same, so
// each mutation can have its own.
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
// The value of a struct's field or a map's entry that is only set where `is_present` holds.
Expr OptionalField(const Expr& is_present, const Expr& value);
bool IsOptionalField(const Expr& value);
// An expression that fails with this message.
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
// A method that answers yes or no, such as startsWith.
inline Expr Test(const Expr& receiver, std::string_view function, const Expr& argument) {
  return Method(receiver, function, {argument}, Type::kBool);
}
Expr HasType(const Expr& e, Type type);

// ---- loops ----

// `macro` is all, exists, map or filter. With `index` it is transformList.
Expr Loop(std::string_view macro, const Expr& range, const Expr& local, const Expr& body,
          const Expr& index = nullptr);
using Body = std::function<Expr(const Expr& item)>;
Expr Exists(const Expr& range, std::string_view name, const Body& body);
Expr All(const Expr& range, std::string_view name, const Body& body);
// What to call an item of this list: `c` for containers.
std::string ItemName(const Expr& range);

// ---- whole trees ----

// The node with other parts, folded again.
Expr WithArgs(const Expr& e, Exprs args);
// The node with `change` applied to each part. Definitions of variables are no parts.
Expr MapArgs(const Expr& e, const Body& change);
Expr Replace(const Expr& e, const Expr& part, const Expr& by);
// How often `part` occurs, outside of the definitions of variables.
std::size_t Count(const Expr& e, const Expr& part);
// Whether some node satisfies `test`, also in the definitions of variables.
bool Contains(const Expr& e, const std::function<bool(const Expr&)>& test);
// Whether it uses no variable of an enclosing loop.
bool IsClosed(const Expr& e);

// Trees, and the work of simplifying them, can grow exponentially with a policy. While this lives,
// it counts the work on its thread. Once that is too much, Simplify does nothing, and whoever
// builds trees must give up. The count does not depend on the machine.
class WorkLimit {
 public:
  WorkLimit();
  ~WorkLimit();
  WorkLimit(const WorkLimit&) = delete;
  WorkLimit& operator=(const WorkLimit&) = delete;

  // A step costs about as much as making one node.
  static void Spend(std::size_t steps);
  static bool IsReached();
};

// For the builders: a node as it is given, with its key.
Expr MakeNode(Node node);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_TREE_EXPR_H_
