#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_LITERALS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_LITERALS_H_

// A base class with short helpers for building documents, as in Object({{"type", Text("Ready")}}).
// Values live in the arena, and field names are not copied. Not thread-safe.

#include <initializer_list>
#include <span>
#include <string_view>
#include <utility>

#include "base/arena.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "doc/value.h"

namespace portcullis::policy::kyverno {

class DocumentLiterals {
 public:
  explicit DocumentLiterals(base::Arena& arena) : arena_(arena) {}

 protected:
  base::Arena& arena() const { return arena_; }

  doc::Value Text(std::string_view text) const { return doc::MakeString(arena_, text); }

  doc::Value Texts(std::span<const std::string_view> texts) const {
    return doc::MakeStringList(arena_, texts);
  }

  doc::Value List(std::initializer_list<doc::Value> items) const {
    return doc::MakeList(arena_, items);
  }

  doc::Value Object(std::initializer_list<std::pair<std::string_view, doc::Value>> fields) const {
    return doc::MapWithAll(arena_, fields);
  }

 private:
  base::Arena& arena_;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_LITERALS_H_
