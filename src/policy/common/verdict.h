#ifndef PORTCULLIS_POLICY_COMMON_VERDICT_H_
#define PORTCULLIS_POLICY_COMMON_VERDICT_H_

// What the policies of a family say about one request: denials, warnings, audit annotations for the
// admission answer, and rows for reports (docs/spec/kubernetes-admission.md 2.7 to 2.9).
//
// Texts and lists are views. Those of a request lie in its arena, or in the snapshot if they are
// the policy's own words, so that refusing a request takes nothing from the heap:
//
//   row.message = arena.Join({"expected ", text, ", got ", other});
//
// Whoever keeps something for longer than the arena copies it. One Verdict belongs to one request.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::policy {

struct PolicyInfo;

// A list that grows in the arena of a request. A std::span of it stays valid until the arena is
// reset, also when the list itself is gone.
using TextList = base::ArenaVector<std::string_view>;
// Names and what they say, in order.
using TextPair = std::pair<std::string_view, std::string_view>;
using TextPairs = base::ArenaVector<TextPair>;

struct StatusCause {
  std::string_view reason;  // "FieldValueInvalid"; empty for denials
  std::string_view message;
  std::string_view field;
};

// A metav1.Status of failure.
struct Status {
  int code = 0;
  std::string_view reason;
  std::string_view message;
  bool has_details = true;
  std::string_view name;   // details.name
  std::string_view group;  // details.group
  std::string_view kind;   // details.kind: the plural resource name
  std::string_view uid;    // details.uid
  std::span<const StatusCause> causes;
};

enum class Outcome : std::uint8_t { kPass, kFail, kWarn, kError, kSkip };
std::string_view OutcomeName(Outcome outcome);

// If more exceptions than this are meant for other objects, a result only counts them, unless the
// caller asks for all.
inline constexpr std::size_t kMostUnmatchedExceptions = 3;

// An exception that names a policy, and has not exempted the object from it.
struct WithheldException {
  std::string_view text;  // "namespace/name: reason"
  // True if the exception is simply meant for other objects. It is false if the exception has
  // expired, is faulty, or matches the object but asks for more.
  bool is_mismatch = false;
  // If this is not 0, the item stands for so many exceptions for other namespaces or names, and
  // `text` only gives their number.
  std::uint32_t unlisted = 0;

  std::string_view key() const { return text.substr(0, text.find(": ")); }
};
using WithheldList = base::ArenaVector<WithheldException>;

// One line of a report.
struct ResultRow {
  const PolicyInfo* policy = nullptr;
  std::string_view rule;     // families with named rules
  std::string_view binding;  // native policies; empty without a binding
  Outcome outcome = Outcome::kPass;
  // With kSkip: the policy could not be evaluated, and its failurePolicy lets the object pass.
  bool ignored_error = false;
  // With kSkip: the result was withdrawn, because it depends on a Flux variable of unknown value.
  bool is_withdrawn = false;
  // With kFail: a classic rule demands a digest, and the image has none.
  bool lacks_digest = false;
  std::string_view message;
  std::string_view action;       // what the policy or binding does about it: "Deny", "Audit,Warn"
  std::string_view policy_path;  // the deciding member of the policy: `spec.validations[0]`
  std::string_view path;         // the deciding member of the resource, when known
  std::string_view value;        // its value as shortened JSON; empty: there is no such member
  std::string_view expression;   // the expression that decided, when one did
  std::string_view expected;     // what a pattern asks for at `path`
  // Kyverno's kinds: exceptions that granted ("namespace/name"), why others did not, and what else
  // a report tells of the result (audit annotations, properties of exceptions).
  std::span<const std::string_view> exceptions;
  std::span<const WithheldException> withheld_exceptions;
  // Those that exempted the object or a part of it, whatever the result is.
  std::span<const std::string_view> used_exceptions;
  std::span<const TextPair> properties;
  // Of a mutating policy: the object of the request behind it, in the arena of the request.
  doc::Value object;
  // Of a failure: why the author's message could not be evaluated. Empty if it could.
  std::string_view message_error = {};
  // Set if `path` is the result of cel::TraceToField: what the quick search had found, which may be
  // a whole list or empty.
  std::optional<std::string_view> coarse_path = {};

  // The path that identifies the finding in baselines and fingerprints. Unlike `path`, it is the
  // same in every release.
  std::string_view stable_path() const { return coarse_path.value_or(path); }
};

// Whether the API server would refuse an object that fails with this ResultRow::action. A policy
// that only audits or warns does not refuse it.
inline bool Refuses(std::string_view action) {
  return action.empty() || action == "Enforce" || action.find("Deny") != std::string_view::npos;
}

// An object that a policy made, changed or would remove beside the object of the request. The value
// lives in the arena of the request.
struct ProducedObject {
  enum class Kind : std::uint8_t { kGenerated, kMutatedTarget, kDeleted };
  Kind kind = Kind::kGenerated;
  const PolicyInfo* policy = nullptr;
  std::string_view rule;
  doc::Value object;
  // Of a mutated target.
  std::string_view subresource = {};
  bool is_unchanged = false;
};

// One turn of a policy in which it replaced the object of the request. The two objects may be
// equal, and a later step may undo the change.
struct ObjectChange {
  const PolicyInfo* policy = nullptr;
  doc::Value before;
  doc::Value after;
};

// What policies add to while one request is evaluated.
//
// The answer to a request is final with the first phase that refuses it: a cluster asks no further
// policy. A report goes on, for it names every policy that objects. What is added after Close() is
// for the rows of the report only and leaves the answer as it was.
struct Verdict {
  explicit Verdict(base::Arena& arena)
      : denials(base::ArenaAllocator<Status>(arena)),
        warnings(base::ArenaAllocator<std::string_view>(arena)),
        audit_annotations(base::ArenaAllocator<TextPair>(arena)),
        rows(base::ArenaAllocator<ResultRow>(arena)),
        produced(base::ArenaAllocator<ProducedObject>(arena)),
        changes(base::ArenaAllocator<ObjectChange>(arena)),
        heard_(base::ArenaAllocator<Status>(arena)) {}

  bool want_rows = false;             // set by the caller before evaluation
  base::ArenaVector<Status> denials;  // in the order found; the answer shows the first
  std::optional<Status> fatal;        // ends the request at once, whatever the failure policy
  TextList warnings;
  TextPairs audit_annotations;  // first writer of a key wins
  base::ArenaVector<ResultRow> rows;
  base::ArenaVector<ProducedObject> produced;
  base::ArenaVector<ObjectChange> changes;  // filled only with `want_rows`

  void NoteChange(const PolicyInfo& policy, const doc::Value& before, const doc::Value& after) {
    if (want_rows && before.bits() != after.bits()) changes.push_back({&policy, before, after});
  }
  // Keeps the first value of a key.
  void AddAuditAnnotation(std::string_view key, std::string_view value);

  // Whether something refused the request.
  bool refuses() const { return fatal.has_value() || !denials.empty(); }
  // Makes the answer final if something refused the request. True when it is final.
  bool Close();

  // Ends the turn of a family in a request about which all families are heard, instead of Close().
  // What it refused with is kept, and the next family begins anew. True: it refused.
  bool EndTurn();

  // Drops what was added after the answer was final. The refusal is in `refusal`: what the answer
  // shows of one family, or all that several of them said, in their order.
  void Finish();
  std::optional<Status> refusal;

 private:
  Status AllRefusals() const;

  base::ArenaVector<Status> heard_;  // of the turns that are over
  std::size_t refusing_ = 0;         // how many of them refused
  bool closed_ = false;
  std::size_t warnings_end_ = 0;
  std::size_t annotations_end_ = 0;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_VERDICT_H_
