#ifndef PORTCULLIS_ANALYSIS_FLOW_H_
#define PORTCULLIS_ANALYSIS_FLOW_H_

// Follows values through the expressions of one rule, and enters what it meets in the rule's
// analysis. Internal to this folder. One thread.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/analysis.h"

namespace portcullis::analysis {

// What an expression may evaluate to.
struct Flow {
  using Entry = std::pair<const std::string, Read>;

  // One of `reads`, and how many lists are around it: 1 in `[x]`, and -1 for an item of `x`.
  struct Nesting {
    Entry* entry;
    int depth;
    bool operator==(const Nesting&) const = default;
  };

  std::vector<Entry*> reads = {};
  std::vector<Nesting> nestings = {};  // of those reads whose value it may hold
  std::vector<std::string> constants = {};
  std::vector<Objects> objects = {};  // that it is
  // As a string, with kUnknown for the computed parts. Add leaves it alone.
  std::vector<std::string> texts = {std::string(kUnknown)};
  bool is_null = false;
  bool is_http = false;      // CEL's `http`, or a client of it
  bool is_patch = false;     // it has Object{} literals, whose fields are already entered
  bool is_computed = false;  // it may be something other than one of `reads` and `constants`

  static Flow Of(const doc::Value& constant);
  static Flow Of(Entry& read) { return {.reads = {&read}, .nestings = {{&read, 0}}}; }
  // kUnknown if it may be one of several.
  std::string OnlyText() const { return texts.size() == 1 ? texts.front() : std::string(kUnknown); }
  // With 1, a list of such values. With -1, an item of this list.
  Flow Nested(int depth) const;
  void Add(const Flow& other);
  // The string `*this + other`.
  void Append(const Flow& other);
  // Either of both.
  void Join(const Flow& other);
};

class Tracker {
 public:
  using Scope = std::map<std::string, Flow, std::less<>>;

  explicit Tracker(Rule& the_rule) : rule(the_rule) {}

  Flow At(std::string_view path);
  Flow Select(const Flow& from, std::string_view name);
  Flow Variable(std::string_view name);
  // The parts are compared with each other, or are the arguments of one function.
  void Relate(const Flow& parts, bool tests_equality = true) const;
  void NoteOtherTest(const Flow& value) const;
  // These set Read::is_whole, and Read::is_enumerated or Read::is_ordered.
  void UseWhole(const Flow& value) const;
  void Enumerate(const Flow& value, bool by_position = false) const;
  Flow Constant(const doc::Value& value);
  void AddLookUp(const Objects& objects);
  void AddWritten(const Flow& objects, const Flow& ns);
  void AddUrl(const Flow& url);
  void AddPatchOperation(const Flow& op, const Flow& pointer,
                         const std::optional<std::string>& value);

  Flow Cel(std::string_view text);
  // JMESPath, which may have variables in it. `current` is null at the root.
  Flow Query(std::string_view text, const Flow* current);
  // A string with `{{ }}`.
  Flow Template(std::string_view text);

  Rule& rule;
  Scope scope;
  Texts undefined_variables;  // the NAME of each `variables.NAME` that was not in scope
  std::string here;           // the path that `{{@}}` means
  std::string place;          // the field that is being read
  std::size_t source = 0;     // a hash of it

 private:
  void Touch(Flow::Entry& entry) const;
};

// Fills in the analysis of a rule that has its document, spec and family.
void ReadFields(Rule& rule);

// `path` and one more step, which is kAnyStep if `name` is not known.
std::string Below(std::string_view path, std::string_view name);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_FLOW_H_
