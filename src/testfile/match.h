#ifndef PORTCULLIS_TESTFILE_MATCH_H_
#define PORTCULLIS_TESTFILE_MATCH_H_

// What evaluating the inputs of one Test gave, by object and policy: the side of the expectations
// that is real (docs/spec/cli-and-server.md 2.10). Values are borrowed. Value types.
//
// `--test-case-selector policy=*,rule=*,resource=*`: which expected results count
// (docs/spec/cli-and-server.md 2.13). Unlike Kyverno's, a wildcard for resources selects the
// resources that match it. Value type, thread-safe to read.
//
// Whether an object is the expected one, by the rules of the test command
// (docs/spec/cli-and-server.md 2.11.1): labels of generation do not count, nulls, empty maps and
// empty lists are as absent, numbers compare by value. Pure functions, thread-safe.
//
// Expected results against responses (docs/spec/cli-and-server.md 2.11): the rows of a test. What
// Kyverno lets pass without a word is a note here, and a failed row under `strict`.

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "policy/common/verdict.h"
#include "testfile/test_file.h"

namespace portcullis::testfile {

// One rule of one policy on one object.
struct RuleResponse {
  std::string rule;  // as shown
  policy::Outcome outcome = policy::Outcome::kPass;
  std::string message;
  std::vector<std::string> exceptions;
  std::vector<std::string> withheld;  // exceptions that do not apply: "namespace/name: reason"
  bool mutates = false;
  bool generates = false;
  std::vector<doc::Value> generated;
  std::string message_error = {};  // why the author's message could not be evaluated
  bool is_unchanged = false;       // the rule ran on a target, and left it as it was
};

// One policy on one object. Without rules the policy was asked and had nothing to say.
struct Response {
  std::string policy, policy_ns, policy_kind;
  bool has_rules = false;  // the kind names its rules: `rule` of an expectation counts
  std::vector<RuleResponse> rules;
  doc::Value object;  // the object after the policy
};

// An object under test with everything that was said about it.
struct Subject {
  std::string api_version, kind, ns, name;
  bool payload = false;  // `name` is a payload's path
  std::vector<Response> responses;
  doc::Value original = {};  // of a target: the object as the test gives it

  // "apps/v1/Deployment/default/web", "v1/Namespace//a", "/payload.json".
  std::string Key() const;
  bool SameObject(const Subject& other) const;
};

// What a test says about a result whose `message_error` is set.
std::string BrokenMessageNote(const Subject& subject, const RuleResponse& rule);

struct Evaluated {
  std::vector<Subject> triggers;
  // Of mutateExisting; `object` of a response is the new target. A target on which no rule ran has
  // no responses.
  std::vector<Subject> targets;
};

// By Expectation::run(); "" is the default run.
using Runs = std::map<std::string, Evaluated>;

// What is known about the policies of a Test beside their responses.
struct PolicyFact {
  std::string kind, ns, name;
  std::string problem;             // why it was not evaluated: empty if it was
  std::vector<std::string> rules;  // of kinds that name their rules
  bool has_rules = false;
  std::string vacuous;       // why it can only pass
  std::string vacuous_path;  // the member of the policy that says nothing
  base::SourceSpan span;     // where it is written, if it is vacuous
};

// What Kyverno 1.20 calls the result of a policy of this kind, which has no named rules:
// "validation" for a ValidatingPolicy. Empty for the other kinds.
std::string_view ResultNameOf(std::string_view policy_kind);

class CaseSelector {
 public:
  // Parts that cannot be read become messages and do not filter.
  static CaseSelector Parse(std::string_view text, std::vector<std::string>& messages);

  // Whether the expectation counts. Its `resources` are reduced to those that match.
  bool Select(Expectation& expectation) const;
  bool selects_all() const { return policy_ == "*" && rule_ == "*" && resource_ == "*"; }

 private:
  std::string policy_ = "*";
  std::string rule_ = "*";
  std::string resource_ = "*";
};

// Every member that differs, as "path: expected A, got B"; empty when the objects are the same. At
// most a handful of lines, then how many more there are.
std::vector<std::string> Differences(const doc::Value& expected, const doc::Value& actual,
                                     base::Arena& arena);

// Works like Differences for a payload, in which empty values and all labels count.
std::vector<std::string> ExactDifferences(const doc::Value& expected, const doc::Value& actual);

// Works like Differences, but an empty list item counts. For example, `ingress: [{}]` differs from
// `ingress: []`.
std::vector<std::string> DifferencesWithEmptyItems(const doc::Value& expected,
                                                   const doc::Value& actual, base::Arena& arena);

struct Row {
  std::string policy, rule, resource;
  std::string expected;
  std::string actual;  // empty: nothing was found
  bool ok = false;
  bool vacuous = false;      // passes although nothing was compared
  bool is_excluded = false;  // the policy does not apply to the resource
  std::string reason;
  std::string message;
  std::string path;        // of the expectation: "results[2]"
  base::SourceSpan place;  // where that is written, when the row failed; set by who has the text
};

struct Rows {
  std::vector<Row> rows;
  base::ErrorList notes;  // expectations that say less than they seem to, with their path
};

// Gives the objects of a file that an expectation names. Error: the file cannot be read.
class ExpectedObjects {
 public:
  virtual ~ExpectedObjects() = default;
  virtual base::Result<std::vector<doc::Value>> Read(const std::string& file) = 0;
  // The same for a file that no comparison has needed, so its problems must not fail the run.
  virtual base::Result<std::vector<doc::Value>> ReadQuietly(const std::string& file) {
    return Read(file);
  }
  // Works like Read for a file of payloads, which need no kind.
  virtual base::Result<std::vector<doc::Value>> ReadPayloads(const std::string& file) {
    return Read(file);
  }
};

struct MatchInput {
  std::span<const Expectation> expectations;
  const Runs& runs;
  std::span<const PolicyFact> policies;
  ExpectedObjects& files;
  base::Arena& arena;
  bool strict = false;
  // Files of expected objects that are also named by results which --test-case-selector left out.
  std::span<const std::string> partly_used_files = {};
};

Rows MatchExpectations(const MatchInput& input);

}  // namespace portcullis::testfile

#endif  // PORTCULLIS_TESTFILE_MATCH_H_
