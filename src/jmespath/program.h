#ifndef PORTCULLIS_JMESPATH_PROGRAM_H_
#define PORTCULLIS_JMESPATH_PROGRAM_H_

// What an Expression evaluates: its syntax tree, made ready. `a.b[0].c` is one path of three keys
// and an index, whose hashes are known; functions are found. Internal to this folder.

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "jmespath/functions.h"
#include "jmespath/syntax.h"

namespace portcullis::jmespath {

// One step of a path: a key, or an index where the key's data() is null.
struct PathStep {
  std::string_view key;
  std::uint32_t hash = 0;
  std::int64_t index = 0;
  std::int32_t hole = -1;  // the first hole of the key, or the one in place of the index

  bool is_index() const { return key.data() == nullptr; }
};

struct Code {
  enum class Op : std::uint8_t {
    kCurrent,
    kLiteral,
    kText,  // value: a text with holes, of which `hole` is the first
    kPath,  // parts: where it starts, or none: at the current node
    kThen,  // the second part with the first one's value as current node
    kPipe,  // the same for any number of parts, of which none may be missing
    kOr,
    kAnd,
    kNot,
    kCompare,
    kSlice,       // parts: the list
    kFlatten,     // parts: the list
    kProjection,  // parts: the list, what each element becomes
    kFilter,      // parts: the list, what each element becomes, the condition
    kValues,      // parts: the object, what each of its members becomes
    kList,
    kMap,  // keys, and a part for each
    kCall,
    kReference,  // `&expression` as an argument; value: the Reference
    kVariable,   // name
  };

  Op op = Op::kCurrent;
  // The current node is the document itself, so that a Root may be asked for single members.
  bool at_root = false;
  syntax::TokenType comparison = syntax::TokenType::kEQ;
  std::int32_t hole = -1;
  std::span<const Code* const> parts;
  std::span<const PathStep> steps;
  std::span<const doc::Value> keys;
  const syntax::Slice* slice = nullptr;
  const Function* function = nullptr;  // null: there is none of this name
  std::string_view name;
  doc::Value value;
};

// An expression that a function calls for each element: the value of an argument `&expression`.
struct Reference : doc::HostRep {
  const Code* code = nullptr;
  const syntax::Node* node = nullptr;  // the same in the syntax tree
};

struct Compiled {
  base::Arena arena;
  const Code* code = nullptr;
  std::vector<std::string> root_members;
  std::vector<KeyPath> root_paths;
  bool reads_clock = false;
  bool is_random = false;
  bool reads_whole_root = false;
  std::vector<std::string> unknown_functions;
  std::vector<std::string> wrong_calls;
  // Lists and maps of the expression hold so many parts, one inside the other, that a value may
  // show far more than it holds.
  bool multiplies = false;
};

// The program of `tree`, which must outlive it. `in_assertion`: with the functions of assertion
// trees.
void Compile(const syntax::Tree& tree, bool in_assertion, Compiled& out);

}  // namespace portcullis::jmespath

#endif  // PORTCULLIS_JMESPATH_PROGRAM_H_
