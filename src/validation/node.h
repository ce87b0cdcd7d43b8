#ifndef PORTCULLIS_VALIDATION_NODE_H_
#define PORTCULLIS_VALIDATION_NODE_H_

// A Node is a value in the object under validation, together with its path. Rules use it to
// navigate the object and to report errors:
//
//   if (spec["replicas"].Int() < 0) spec["replicas"].Invalid("must be greater than or equal to 0");
//
// Navigation never fails: a value that is absent or has the wrong type reads as the zero value.
// Paths are turned into text only when there is an error. A Node is valid as long as its Context.
// Not thread-safe.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"
#include "schema/quantity.h"
#include "validation/validate.h"

namespace portcullis::validation {

struct Context {
  // Errors beyond this number are dropped. That limits the output and the work for an object with
  // very many mistakes.
  static constexpr std::size_t kMaxErrors = 200;

  Context(const doc::Value& new_object, const doc::Value& old_object, base::Arena& memory)
      : object(new_object),
        old(old_object),
        arena(memory),
        errors(base::ArenaAllocator<FieldError>(memory)) {}

  // The result lives as long as the arena, even after the context is destroyed.
  std::span<const FieldError> errors_in_arena() const { return errors; }

  doc::Value object;
  doc::Value old;
  base::Arena& arena;
  base::ArenaVector<FieldError> errors;
};

class Node {
 public:
  class Children;

  explicit Node(Context& context) : context_(&context), value_(context.object) {}

  // Returns the field `name`, which error paths show as `.name`.
  Node operator[](std::string_view name) const;
  // Returns the map entry `key`, which error paths show as `[key]`.
  Node Key(std::string_view key) const;
  Node Item(std::size_t index) const;
  // Like operator[], but skips the lookup because the caller already has the field's value.
  Node Field(std::string_view name, const doc::Value& value) const;
  // Iterates over the items of a list or the entries of a map. Error paths show an entry as
  // `[key]`.
  Children Each() const;
  Node Root() const { return Node(*context_); }
  // Returns the root of the stored (old) object. The node is absent on CREATE.
  Node Old() const { return Root().With(context_->old); }

  // Returns a node with the same path but another value.
  Node With(const doc::Value& value) const;
  Node With(std::string_view text) const { return With(doc::Value::String(text)); }
  // Returns a copy whose errors leave this node's name or index out of the field path. They still
  // point to this node's line in the manifest.
  Node Unnamed() const;
  // Returns a copy whose errors call the field `name`, for cases where the API server uses another
  // name than the manifest. They still point to this node's line in the manifest.
  Node Named(std::string_view name) const {
    return Unnamed().Child(Style::kAlias, name, 0, &value_);
  }

  explicit operator bool() const { return !value_.is_null(); }
  bool operator==(std::string_view text) const { return Text() == text; }
  const doc::Value& value() const { return value_; }
  std::string_view name() const { return step_.name; }
  std::size_t index() const { return step_.index; }
  Context& context() const { return *context_; }
  std::string_view Text() const {
    return value_.is_string() ? value_.as_string() : std::string_view("");
  }
  std::int64_t Int() const;
  schema::Quantity Amount() const;
  bool IsTrue() const { return value_.is_bool() && value_.as_bool(); }
  bool IsFalse() const { return value_.is_bool() && !value_.as_bool(); }
  // Returns the number of items in a list or entries in a map, and 0 for any other value.
  std::size_t Count() const { return value_.is_list() || value_.is_map() ? value_.size() : 0; }
  // Returns true if the value is absent, "", 0, [] or {}. Any boolean counts as empty too.
  bool IsEmpty() const { return Count() == 0 && Text().empty() && Int() == 0; }
  // Returns true if the value is a list that contains the string `text`.
  bool Contains(std::string_view text) const;
  // Returns how many of the fields in the space-separated list `names` are set.
  int CountSet(std::string_view names) const;
  // Returns true if this is an update that keeps the stored value. The API server tolerates some
  // invalid values that were stored before a rule existed.
  bool IsUnchanged() const;

  std::string FieldPath() const;
  doc::Path SourcePath() const;
  // Returns the value as error messages show it. An absent value is shown as "".
  std::string Shown() const;

  // Reports an error at this node. The message is the text for `reason`, such as "Invalid value",
  // followed by `shown` and `detail` unless they are empty.
  void Report(Reason reason, std::string_view shown, std::string_view detail) const;
  void Required(std::string_view detail = {}) const { Report(Reason::kRequired, {}, detail); }
  void Forbidden(std::string_view detail) const { Report(Reason::kForbidden, {}, detail); }
  void Invalid(std::string_view detail) const;
  void InvalidFor(const std::vector<std::string>& details) const;
  // Reports an unsupported value. `values` lists the supported values, separated by spaces.
  void NotSupported(std::string_view values) const;
  void Duplicate() const;
  void NotFound(std::string_view detail = {}) const;
  void TooLong(std::size_t limit) const;
  void TooMany(std::size_t limit) const;

  // Adds errors that were found elsewhere, and whose paths are relative to this node.
  void Adopt(const FieldError& error) const;
  void Adopt(const base::ErrorList& errors) const;

  // These two functions test for, and remove, the errors at or below this node.
  bool HasErrors() const;
  void DropErrors() const;

 private:
  enum class Style : std::uint8_t { kRoot, kField, kKey, kItem, kAlias };
  struct Step {
    const Step* parent = nullptr;
    std::string_view name;
    std::uint32_t index = 0;
    Style style = Style::kRoot;
    bool named = true;
  };

  Node Child(Style style, std::string_view name, std::size_t index, const doc::Value* value) const;
  Node Nth(std::size_t index) const;
  std::vector<const Step*> Steps() const;

  Context* context_;
  doc::Value value_;
  Step step_;
  // A copy of `step_` in the arena. Children point to it, so that they can outlive this node.
  mutable const Step* kept_ = nullptr;
};

class Node::Children {
 public:
  struct Iterator {
    const Node* parent;
    std::size_t index;
    Node operator*() const { return parent->Nth(index); }
    void operator++() { ++index; }
    bool operator==(const Iterator&) const = default;
  };

  explicit Children(const Node& parent) : parent_(parent) {}
  Iterator begin() const { return {&parent_, 0}; }
  Iterator end() const { return {&parent_, parent_.Count()}; }

 private:
  Node parent_;
};

// These methods are inline so that the compiler can specialize a lookup for the length of a
// constant field name.
inline Node Node::Child(Style style, std::string_view name, std::size_t index,
                        const doc::Value* value) const {
  if (kept_ == nullptr) kept_ = context_->arena.New<Step>(step_);
  Node child(*context_);
  child.value_ = value == nullptr ? doc::Value() : *value;
  child.step_ = {kept_, name, static_cast<std::uint32_t>(index), style, true};
  return child;
}

inline Node Node::operator[](std::string_view name) const {
  return Child(Style::kField, name, 0, value_.is_map() ? value_.Find(name) : nullptr);
}

inline Node Node::Field(std::string_view name, const doc::Value& value) const {
  return Child(Style::kField, name, 0, &value);
}

inline Node::Children Node::Each() const { return Children(*this); }

// Returns the OpenAPI name of the value's type, such as "integer" or "array".
std::string_view JsonTypeName(const doc::Value& value);

// Returns true if `word` is among the space-separated `words`.
bool IsOneOf(std::string_view word, std::string_view words);

// Concatenates strings and integers into one string.
template <typename... Parts>
std::string Cat(const Parts&... parts) {
  std::string out;
  const auto append = [&out]<typename Part>(const Part& part) {
    if constexpr (std::is_integral_v<Part>) {
      out += std::to_string(part);
    } else {
      out += part;
    }
  };
  (append(parts), ...);
  return out;
}

}  // namespace portcullis::validation

#endif  // PORTCULLIS_VALIDATION_NODE_H_
