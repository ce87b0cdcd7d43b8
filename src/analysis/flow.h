#ifndef PORTCULLIS_ANALYSIS_FLOW_H_
#define PORTCULLIS_ANALYSIS_FLOW_H_

// Follows values through the expressions of one rule, and records each read, write and call in its
// Rule. For example, if the variable `c` stands for a container, `c.image` reads
// "object/spec/containers/image". This header is internal to its directory, and not thread-safe.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/analysis.h"

namespace portcullis::analysis {

// Describes the values that an expression may have, as far as they are known without a request.
struct Flow {
  using Entry = std::pair<const std::string, Read>;

  // Says how the value relates to the field `x` in `entry`. `depth` is 0 for `x` itself, 1 for the
  // list `[x]`, and -1 for an item of `x`.
  struct Nesting {
    Entry* entry;
    int depth;
    bool operator==(const Nesting&) const = default;
  };

  // The fields that the value depends on, as entries of Rule::reads.
  std::vector<Entry*> reads = {};
  // The subset of `reads` whose content may be part of the value.
  std::vector<Nesting> nestings = {};
  std::vector<std::string> constants = {};
  // The Kubernetes objects that the value may be.
  std::vector<Objects> objects = {};
  // The strings that the value may be, with kUnknown for their computed parts.
  std::vector<std::string> texts = {std::string(kUnknown)};
  bool is_null = false;
  // True if the value is CEL's `http`, or a client that was made from it.
  bool is_http = false;
  // True if the value has `Object{}` literals, whose fields are already recorded as writes.
  bool is_patch = false;
  // True if the value may be something other than a field in `reads` or one of `constants`.
  bool is_computed = false;
  // The next four are set anew for each expression, so Add and Join leave them alone.
  NamePattern pattern = {};
  // True if the value is computed from the current time.
  bool has_time = false;
  // If the value is a map literal, these two describe its member `name`.
  NamePattern name_pattern = {};
  bool has_time_in_name = false;

  static Flow Of(const doc::Value& constant);
  static Flow Of(Entry& read) { return {.reads = {&read}, .nestings = {{&read, 0}}}; }
  // Returns the value as a string, or kUnknown if it may be one of several.
  std::string OnlyText() const { return texts.size() == 1 ? texts.front() : std::string(kUnknown); }
  // Returns a list of values like this one if `depth` is 1, and an item of this list if `depth` is
  // -1.
  Flow Nested(int depth) const;
  // Makes this value depend on all that `other` depends on. It does not change `texts`.
  void Add(const Flow& other);
  // Turns this value into the concatenation `*this + other`.
  void Append(const Flow& other);
  // Adds `other` as an alternative to this value, as for the two branches of a conditional.
  void Join(const Flow& other);
};

// Walks the expressions of one rule. The Rule must outlive the Tracker.
class Tracker {
 public:
  using Scope = std::map<std::string, Flow, std::less<>>;

  explicit Tracker(Rule& the_rule) : rule(the_rule) {}

  // These three functions record a read of a path, a member or a variable, and return its value.
  Flow At(std::string_view path);
  Flow Select(const Flow& from, std::string_view name);
  Flow Variable(std::string_view name);
  // Records that the fields and constants in `parts` are compared with each other, or are arguments
  // of one function.
  void Relate(const Flow& parts, bool tests_equality = true) const;
  // Sets Read::has_other_tests for each field that `value` depends on.
  void NoteOtherTest(const Flow& value) const;
  // UseWhole sets Read::is_whole for the fields in `value`. Enumerate records that they are counted
  // or iterated, normally in Read::is_enumerated and Read::is_ordered.
  void UseWhole(const Flow& value) const;
  void Enumerate(const Flow& value, bool by_position = false) const;
  Flow Constant(const doc::Value& value);
  // Records a call of the function with this name.
  void AddCall(std::string_view name);
  void AddLookUp(const Objects& objects);
  void AddWritten(const Flow& objects, const Flow& ns);
  void AddUrl(const Flow& url);
  void AddPatchOperation(const Flow& op, const Flow& pointer,
                         const std::optional<std::string>& value);

  Flow Cel(std::string_view text);
  // Analyses a JMESPath expression, which may contain `{{ }}`. It starts at `current`, or at the
  // rule's variables if that is null.
  Flow Query(std::string_view text, const Flow* current);
  // Analyses a string that may contain `{{ }}`.
  Flow Template(std::string_view text);

  Rule& rule;
  Scope scope;
  // The NAME of each `variables.NAME` that was not in scope.
  Texts undefined_variables;
  // The path that `{{@}}` stands for.
  std::string here;
  // The field of the rule that is being analysed.
  std::string place;
  // A hash of the rule's field that is being analysed. It is added to Read::fingerprint.
  std::size_t source = 0;
  // Counts the uses of the clock, and of variables that are computed from it.
  std::size_t time_uses = 0;

 private:
  void RecordRead(Flow::Entry& entry) const;
};

// Fills in the rest of `rule`. The caller must have set its `document`, `spec` and `family`.
void ReadFields(Rule& rule);

// Returns `path` with the step `name` appended. Computed parts (kUnknown) become the wildcard `*`.
std::string Below(std::string_view path, std::string_view name);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_FLOW_H_
