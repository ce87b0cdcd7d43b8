#ifndef PORTCULLIS_JMESPATH_JMESPATH_H_
#define PORTCULLIS_JMESPATH_JMESPATH_H_

// JMESPath as Kyverno's policies speak it (docs/spec/jmespath.md): the language with the rule that
// a missing key is an error, and all functions.
//
//   const auto path = jmespath::Expression::Parse("spec.containers[?image == 'nginx'].name");
//   jmespath::Host host;
//   const jmespath::Answer answer = path->Evaluate(pod, host, arena);
//   if (answer.ok()) Use(answer.value);
//
// An Expression is compiled once, never changes and is shared by threads. Evaluating it makes new
// values in the arena and shares all others with the document; it never changes the document.
// Numbers compare by value: 1 and 1.0 are equal.

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "provider/providers.h"

namespace portcullis::jmespath {

// What an evaluation may ask for and what it may take. The caller's rules for one request; this one
// sets no bounds and knows no time.
class Host {
 public:
  virtual ~Host() = default;
  // Null: functions that need the time are errors.
  virtual const provider::Clock* clock() { return nullptr; }
  // Takes steps from a budget. Not empty: the evaluation must end, and why.
  virtual std::string_view Spend(std::uint32_t /*steps*/) { return {}; }
  // Who follows what functions make of texts; null: nobody.
  virtual const provider::TextWatch* texts() { return nullptr; }
  virtual const provider::KyvernoSettings& settings() { return provider::kDefaultKyvernoSettings; }
  // The value of `$name` in an expression that was parsed with variables. Null: there is none.
  virtual const doc::Value* Variable(std::string_view /*name*/) { return nullptr; }
};

// A value, or why there is none. Both may point into the expression, the document and the arena.
struct Answer {
  enum class State : std::uint8_t {
    kValue,
    kNotFound,  // a key that the object does not have: `Unknown key "x" in path`
    kError,
  };
  State state = State::kValue;
  doc::Value value;
  std::string_view error;

  bool ok() const { return state == State::kValue; }
};

// The document that an expression starts from, when its members come to be only as they are asked
// for. Used by one thread.
class Root {
 public:
  virtual ~Root() = default;
  // The member `name`; kNotFound when there is none.
  virtual Answer Find(std::string_view name, base::Arena& arena) = 0;
  // All members as one map, for expressions that use the root as a whole (`keys(@)`).
  virtual Answer Whole(base::Arena& arena) = 0;
};

// A character that no text has. In an expression it stands for a value that is only known when it
// is evaluated: `images.H.name`, `list[H]`, `contains(x, 'a-H')`. Such a value is a name, an index
// or a part of quoted text, and never changes what the expression does.
inline constexpr std::string_view kHole = "\U0010FFFF";

struct ParseOptions {
  // As in assertion trees, and not in policies: `$name` is the value that Host::Variable gives, and
  // there are the functions of assertion_functions.cc.
  bool variables = false;
  // Set for an expression that is compiled during a request. Compiling it must then fit into this
  // arena's limit.
  base::Arena* request_arena = nullptr;
};

// The function whose name is nearest to a misspelt one; empty when none is near.
std::string_view ClosestFunction(std::string_view name);

// The keys that a path begins with, up to its first index or hole: {"request", "object", "spec"}.
using KeyPath = std::vector<std::string_view>;

class Expression {
 public:
  // Error: `SyntaxError: Incomplete expression` and the like, without the text of the expression.
  static base::Result<Expression> Parse(std::string_view text, const ParseOptions& options = {});

  // `holes` are the values for each kHole, in order: strings, and integers where an index stands.
  Answer Evaluate(const doc::Value& document, Host& host, base::Arena& arena,
                  std::span<const doc::Value> holes = {}) const;
  Answer Evaluate(Root& root, Host& host, base::Arena& arena,
                  std::span<const doc::Value> holes = {}) const;

  const std::string& text() const;
  // The members of the root that the expression names, in any order, without repetitions:
  // {"request", "element"}, without those whose name has a hole. Checks of policies are made of
  // them.
  std::span<const std::string> root_members() const;
  // Whether it reads `member.below` of the root; with an empty `below`: the member as a whole.
  bool Reads(std::string_view member, std::string_view below) const;
  // The paths that start at the root. An empty one starts with a hole.
  std::span<const KeyPath> root_paths() const;
  // Whether it calls a function that depends on the current time, or one that gives random values.
  bool reads_clock() const;
  bool is_random() const;
  // Whether it only selects fields, as in `a.b.c`.
  bool SelectsOnlyFields() const;
  // Whether it uses the root as a whole.
  bool reads_whole_root() const;
  // The functions that it calls and that do not exist. It compiles, and fails where it is
  // evaluated.
  std::span<const std::string> unknown_functions() const;
  // A sentence for each call with a wrong number of arguments, which fails in the same way.
  std::span<const std::string> wrong_calls() const;

 private:
  struct Program;
  std::shared_ptr<const Program> program_;
};

}  // namespace portcullis::jmespath

#endif  // PORTCULLIS_JMESPATH_JMESPATH_H_
