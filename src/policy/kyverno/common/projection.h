#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_PROJECTION_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_PROJECTION_H_

// A named part of the data of a GlobalContextEntry, or of a test's mock of one. It is written in
// CEL, as `expression`, or in JMESPath. Immutable, cheap to copy and thread-safe.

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
  // `item` has either `expression` or the field named `jmespath_field`. The path of an error is the
  // name of the field that is wrong.
  static base::Result<Projection> Compile(const doc::Value& item, std::string_view jmespath_field);

  // The result is plain data. It may point into `data`, `arena` and this projection.
  base::Result<doc::Value> Evaluate(const doc::Value& data, base::Arena& arena) const;

 private:
  Projection() = default;

  // Exactly one is set.
  std::shared_ptr<const cel::Program> cel_;
  std::shared_ptr<const jmespath::Expression> jmespath_;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_PROJECTION_H_
