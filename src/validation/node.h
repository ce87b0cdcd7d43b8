#ifndef PORTCULLIS_VALIDATION_NODE_H_
#define PORTCULLIS_VALIDATION_NODE_H_

// A value of the object under validation, with its path. Rules navigate and report through it:
//
//   if (spec["replicas"].Int() < 0) spec["replicas"].Invalid("must be greater than or equal to 0");
//
// Navigation never fails: an absent or mistyped value reads as the zero value. Paths become text
// only when there is an error. Nodes are valid as long as their Context; one thread.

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
  // Bounds the output and the work for an object that is wrong throughout.
  static constexpr std::size_t kMaxErrors = 200;

  Context(const doc::Value& new_object, const doc::Value& old_object, base::Arena& memory)
      : object(new_object),
        old(old_object),
        arena(memory),
        errors(base::ArenaAllocator<FieldError>(memory)) {}

  doc::Value object;
  doc::Value old;
  base::Arena& arena;
  base::ArenaVector<FieldError> errors;
};

class Node {
 public:
  class Children;

  explicit Node(Context& context) : context_(&context), value_(context.object) {}

  // `.name`
  Node operator[](std::string_view name) const;
  // `[key]`
  Node Key(std::string_view key) const;
  Node Item(std::size_t index) const;
  // `.name`, for a value that the caller has already found.
  Node Field(std::string_view name, const doc::Value& value) const;
  // The items of a list, or the entries of a map as with Key.
  Children Each() const;
  Node Root() const { return Node(*context_); }
  // The root of the stored object; absent on CREATE.
  Node Old() const { return Root().With(context_->old); }

  // The same path with another value.
  Node With(const doc::Value& value) const;
  Node With(std::string_view text) const { return With(doc::Value::String(text)); }
  // The same value, whose errors name the parent's path but keep their own source line.
  Node Unnamed() const;
  // The same value and source line, where the server's errors use another name for the field.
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
  // Items or entries.
  std::size_t Count() const { return value_.is_list() || value_.is_map() ? value_.size() : 0; }
  // Absent, "", 0, [] or {}.
  bool IsEmpty() const { return Count() == 0 && Text().empty() && Int() == 0; }
  // Whether a list of strings has `text`.
  bool Contains(std::string_view text) const;
  // How many of these space-separated fields are set.
  int CountSet(std::string_view names) const;
  // Whether an update keeps the stored value. The server tolerates some that predate a rule.
  bool IsUnchanged() const;

  std::string FieldPath() const;
  doc::Path SourcePath() const;
  // The value as messages show it. An absent one shows as an empty string.
  std::string Shown() const;

  // An error with the reason's own words, then `shown` and `detail` unless they are empty.
  void Report(Reason reason, std::string_view shown, std::string_view detail) const;
  void Required(std::string_view detail = {}) const { Report(Reason::kRequired, {}, detail); }
  void Forbidden(std::string_view detail) const { Report(Reason::kForbidden, {}, detail); }
  void Invalid(std::string_view detail) const;
  void InvalidFor(const std::vector<std::string>& details) const;
  // `values` are separated by spaces.
  void NotSupported(std::string_view values) const;
  void Duplicate() const;
  void NotFound(std::string_view detail = {}) const;
  void TooLong(std::size_t limit) const;
  void TooMany(std::size_t limit) const;

  // Takes errors whose paths start at this node.
  void Adopt(const FieldError& error) const;
  void Adopt(const base::ErrorList& errors) const;

  // Of errors at or below this node.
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
  mutable const Step* kept_ = nullptr;  // step_ in the arena, so that children outlive this node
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

// Inline, so that lookups are specialized for the length of a constant name.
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

// As OpenAPI names types: "integer", "array".
std::string_view JsonTypeName(const doc::Value& value);

// Whether `word` is among the space-separated `words`.
bool IsOneOf(std::string_view word, std::string_view words);
std::vector<std::string_view> Split(std::string_view text, char separator = ' ');

// Strings and integers as one string.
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
