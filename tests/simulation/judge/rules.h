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
  std::vector<std::string> operations;  // empty for CREATE and UPDATE
  bool synchronizes = false;
  bool generates_existing = false;
  bool orphans = false;
  bool fails_closed = false;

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
  std::vector<Wanted> objects;  // empty if it fails
  // Patterns of the keys that the rule could name for this trigger.
  std::vector<std::string> addresses;
  // Everything that the lookups have returned. It is empty only if the rule has no lookup.
  std::string answers;
};

// Returns the member of `metadata.annotations` that a CEL policy needs. `classic` is the JSON of a
// ClusterPolicy that generates the same objects.
std::string ModelAnnotation(std::string_view classic);
// Returns the generate rules of a stored policy. `server` only parses.
std::vector<Rule> RulesOf(const Value& policy, ApiServer& server);
// `objects` answers the lookups.
Outcome Evaluate(const Rule& rule, const Value& trigger, std::string_view requester,
                 const Objects& objects);

std::string KeyOfObject(const Value& object);
// Leaves out the metadata that the API server and the controllers add.
Fields FieldsOf(const Value& object);
bool Fits(const Fields& wanted, const Fields& actual);

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_RULES_H_
