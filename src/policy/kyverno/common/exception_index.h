#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_INDEX_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_INDEX_H_

// Finds the exceptions of a policy that may affect a request, so that the others cost it no time.
// Each family works out the namespaces and names that an exception provably needs. The index leaves
// an exception out only if asking it would give "does not match", and never an error. An exception
// for containers is also left out if the request has no image from one of its repositories.
//
// An index never changes, and is shared by threads. Its copies share their memory.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "policy/common/context.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/common/exception_scope.h"

namespace portcullis::policy::kyverno {

// The fields by which exceptions are indexed.
enum IndexedField : std::uint8_t {
  kCoveredNamespace,  // the namespace that ExceptionScope::Covers compares
  kRequestNamespace,
  kRequestName,
  kObjectNamespace,
  kObjectName,
  kIndexedFieldCount,
};

// A request's value for each field. A field without a value rules out no exception, because reading
// it may be an error.
using IndexedValues = std::array<std::optional<std::string_view>, kIndexedFieldCount>;

// The values that a request must have before an exception can affect it.
struct ExceptionNeeds {
  struct Text {
    std::string text;
    bool is_prefix = false;
  };
  // A field's value must match one of its texts. An empty list accepts every value.
  std::array<std::vector<Text>, kIndexedFieldCount> fields;

  // Adds the needs of a condition that must hold too.
  void And(const ExceptionNeeds& other);
  // Keeps only the needs that also follow from `other`, which is an alternative condition.
  void Or(const ExceptionNeeds& other);
};

// The positions of exceptions in their list, in ascending order.
using ExceptionNumbers = base::ArenaVector<std::uint32_t>;

class ExceptionIndex {
 public:
  struct Entry {
    const ExceptionScope* scope = nullptr;  // read only by the constructor
    ExceptionNeeds needs;
    // From this time on, an explanation names the exception even for objects that it cannot match.
    std::optional<std::int64_t> expires_at_ns = {};
  };

  ExceptionIndex() = default;
  explicit ExceptionIndex(std::vector<Entry> entries);

  // Returns the exceptions whose needs the request meets. It sets kCoveredNamespace itself, and
  // ignores the other values if the context lists all exceptions.
  ExceptionNumbers Find(IndexedValues values, const RequestContext& context) const;
  // Returns the exceptions for the request's namespace and images, whatever their conditions are.
  ExceptionNumbers FindCovering(const RequestContext& context) const { return Find({}, context); }
  // Returns the exceptions for which a result says why they do not apply. That is all of them,
  // unless Find leaves out more than kMostUnmatchedExceptions.
  ExceptionNumbers FindExplained(const IndexedValues& values, std::int64_t now_ns,
                                 RequestContext& context) const;
  // Returns how many of the exceptions that cover every namespace are missing from `listed`.
  std::size_t CountUnlisted(const ExceptionNumbers& listed) const;

  // Returns true if any exception needs a value of this field.
  bool Uses(IndexedField field) const;

 private:
  struct Tables;
  std::shared_ptr<const Tables> tables_;  // null if there are no exceptions
};

// Adds an item to `withheld` that stands for `count` exceptions which FindExplained has left out.
void AddUnlistedExceptions(std::size_t count, WithheldList& withheld);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_EXCEPTION_INDEX_H_
