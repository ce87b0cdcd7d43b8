#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_RULES_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_RULES_H_

// Says which objects a policy wants for a trigger, without the policy engine. It reads the small
// part of the classic language that the histories use, and aborts on a variable that it does not
// know. A CEL policy carries its classic equivalent in an annotation. Values belong to the API
// server.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "objects.h"

namespace portcullis::simulation {

// Objects by their keys, which are as Write::Key.
using Objects = std::map<std::string, Value>;
// The leaves of an object by their paths, such as "/data/v". A Secret's values are decoded.
using Fields = std::map<std::string, std::string>;

// A classic generate rule, or a whole GeneratingPolicy.
struct Rule {
  std::string policy;
  std::string policy_uid;
  std::string ns;    // of a namespaced policy
  std::string name;  // empty for a GeneratingPolicy
  std::string text;  // changes with each edit of the rule
  // The classic rules that it consists of. A GeneratingPolicy can have several.
  std::vector<Value> parts;
  // With `applyRules: One`, these are the rules before it. It applies only if none of them does.
  std::vector<Value> rivals;
  // A GeneratingPolicy asks its exceptions about each trigger that passes this selector, before it
  // evaluates its `matchConditions`.
  Value object_selector;
  std::vector<std::string> operations;  // empty for CREATE and UPDATE
  bool synchronizes = false;
  bool generates_existing = false;
  bool orphans = false;
  bool uses_server_side_apply = false;
  bool fails_closed = false;
  // It is a GeneratingPolicy without a failure policy, so the default depends on the request.
  bool has_default_failure_policy = false;

  bool StartsOn(std::string_view operation) const;
  bool ReadsRequester() const { return text.find("request.userInfo") != std::string::npos; }
};

// An object that a rule generates. A `*` in its key or content stands for a random value.
struct Wanted {
  std::string key;
  Fields content;
  bool is_clone = false;
};

struct Outcome {
  bool matches = false;
  bool fails = false;           // because a field or a looked-up object is missing
  bool is_exempt = false;       // because an exception covers the trigger
  std::vector<Wanted> objects;  // empty if it fails or is exempt
  // Patterns of the keys that the rule could name for this trigger.
  std::vector<std::string> addresses;
  // Everything that the lookups have returned. It is empty only if the rule has no lookup.
  std::string answers;

  bool IsInDoubt() const { return fails || is_exempt; }
};

// Returns the member of `metadata.annotations` that a CEL policy needs. `classic` is the JSON of a
// ClusterPolicy that generates the same objects, or of an exception for the same triggers.
std::string ModelAnnotation(std::string_view classic);
// Returns the classic equivalent of a CEL policy or exception, and any other object as it is.
Value ClassicFormOf(const Value& object, ApiServer& server);
// Returns the generate rules of a stored policy. `server` only parses.
std::vector<Rule> RulesOf(const Value& policy, ApiServer& server);
// `objects` has the exceptions in the classic language, and answers the lookups.
Outcome Evaluate(const Rule& rule, const Value& trigger, std::string_view requester,
                 const Objects& objects);

std::string KeyOfObject(const Value& object);
// Leaves out the metadata that the API server, controllers and tools add.
Fields FieldsOf(const Value& object);
// Returns the fields of a generated object for which its rule answers. A server-side apply leaves
// the annotation of `kubectl apply` in place.
Fields FieldsFor(const Rule& rule, const Value& object);
bool Fits(const Fields& wanted, const Fields& actual);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_RULES_H_
