#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_PROJECTION_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_PROJECTION_H_

// Extracts a named part from the data of a GlobalContextEntry, or from a test's mock of that data.
// It is written in CEL or in JMESPath. Immutable, cheap to copy and thread-safe.

#include <memory>
#include <string_view>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "jmespath/jmespath.h"

namespace portcullis::cel {
class Program;
}

namespace portcullis::policy::kyverno {

class Projection {
 public:
  // Compiles `item`, which must have either a CEL `expression` or the field named `jmespath_field`.
  // The path of an error is the name of the wrong field.
  static base::Result<Projection> Compile(const doc::Value& item, std::string_view jmespath_field);

  // Applies the projection to `data`. The result has only JSON types, and may point into `data`,
  // `arena` and this projection.
  base::Result<doc::Value> Evaluate(const doc::Value& data, base::Arena& arena) const;

 private:
  Projection() = default;

  // Exactly one of these two pointers is set.
  std::shared_ptr<const cel::Program> cel_;
  std::shared_ptr<const jmespath::Expression> jmespath_;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_PROJECTION_H_
