#include "differences/readings.h"

#include <algorithm>
#include <span>

#include "doc/accessors.h"
#include "model/policy.h"
#include "pattern/tree.h"
#include "policy/kyverno/classic/condition_reading.h"
#include "policy/kyverno/classic/requester_rules.h"

namespace portcullis::differences {
namespace {

namespace classic = policy::kyverno::classic;
using analysis::Texts;
using classic::ConditionReader;
using doc::Value;

void AddConditionReadings(const Value& conditions, const ConditionReader& reader, Texts& out) {
  for (const Value& condition : classic::EachCondition(conditions)) {
    const classic::ConditionReading reading = reader.Read(condition);
    if (reading.has_plain_text()) out.insert("plainText");
    if (reading.strict.unreadable_is_empty) out.insert("storedList");
    if (reading.limited != classic::ConditionReading::Side::kNone) out.insert("limit");
  }
}

void AddPatternReadings(const pattern::Node& node, pattern::Purpose purpose, Texts& out) {
  using pattern::Purpose;
  for (const pattern::Node* item : node.items) AddPatternReadings(*item, purpose, out);
  for (const std::span<const pattern::Entry> entries : {node.anchored, node.plain}) {
    for (const pattern::Entry& entry : entries) {
      if (entry.ChecksAllMatches(purpose)) out.insert("wildcardKey");
      if (entry.is_optional_list && purpose == Purpose::kChecks) out.insert("optionalList");
      AddPatternReadings(*entry.node, entry.PurposeInside(purpose), out);
    }
  }
}

void AddCheckReadings(const model::Check& check, const ConditionReader& reader, Texts& out) {
  AddConditionReadings(doc::FieldAt(check.deny.value, "conditions"), reader, out);
  for (const Value& written : {check.pattern.value, check.any_pattern.value}) {
    base::Arena arena;
    AddPatternReadings(*pattern::CompileTree(written, arena).root, pattern::Purpose::kChecks, out);
  }
  for (const model::Check& loop : check.loops) {
    const ConditionReader inner = reader.InLoop(loop.value);
    AddConditionReadings(doc::FieldAt(loop.value, "preconditions"), inner, out);
    AddCheckReadings(loop, inner, out);
  }
}

}  // namespace

Texts ReadingsOf(const analysis::Rule& rule) {
  Texts out;
  if (rule.family != policy::Family::kKyvernoClassic) return out;
  if (rule.type == analysis::Type::kException) {
    AddConditionReadings(doc::FieldAt(rule.spec, "conditions"), ConditionReader::OfException(),
                         out);
    return out;
  }
  const model::Rule decoded = model::DecodeRule(rule.spec);
  const ConditionReader reader = ConditionReader::OfRule(decoded);
  AddConditionReadings(decoded.preconditions.value, reader, out);
  AddCheckReadings(decoded.validate, reader, out);
  for (const model::ImageCheck& entry : decoded.images) {
    AddConditionReadings(doc::FieldAt(entry.value, {"validate", "deny", "conditions"}), reader,
                         out);
    for (const Value& attestation : doc::Items(entry.value, "attestations"))
      AddConditionReadings(doc::FieldAt(attestation, "conditions"), reader.InAttestation(), out);
  }
  if (classic::DeniesRequester(decoded, doc::MapAt(rule.document, "spec"))) out.insert("requester");
  return out;
}

}  // namespace portcullis::differences
