#include "background/triggers/journal/stored_request.h"

#include <algorithm>
#include <string_view>

#include "background/cluster/objects.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

using doc::Value;

constexpr std::string_view kOldVersionMember = "oldVersion";

// Returns null for an empty or invalid text.
Value ParseRequest(const std::string& text, base::Arena& arena) {
  return json::Parse(text, arena).value_or(Value());
}

bool IsWriteOfWholeObject(const Value& request) {
  return request.is_map() && request.StringAt("operation") != "DELETE" &&
         request.Find("subResource") == nullptr;
}

std::int64_t OldVersionOf(const Value& request) {
  return std::max(CreationOf(FieldAt(request, {"oldObject"})).version,
                  IntegerAt(request, {kOldVersionMember}));
}

Value WithoutObjects(const Value& request, base::Arena& arena) {
  const Value out =
      doc::WithoutEntry(arena, doc::WithoutEntry(arena, request, "object"), "oldObject");
  const std::int64_t version = OldVersionOf(request);
  return version == 0 ? out : doc::WithEntry(arena, out, kOldVersionMember, Value::Int(version));
}

}  // namespace

std::string StoredRequestOf(const std::string& request, const TriggerRule& rule) {
  base::Arena arena;
  const Value parsed = ParseRequest(request, arena);
  if (!rule.synchronizes || !IsWriteOfWholeObject(parsed)) return {};
  return rule.reads_old_object ? request : json::ToString(WithoutObjects(parsed, arena));
}

bool WritesWholeObject(const std::string& request) {
  base::Arena arena;
  return IsWriteOfWholeObject(ParseRequest(request, arena));
}

std::int64_t VersionBefore(const std::string& request) {
  base::Arena arena;
  return OldVersionOf(ParseRequest(request, arena));
}

bool IsEarlierWrite(const std::string& request, const std::string& other) {
  base::Arena arena;
  const Value parsed = ParseRequest(request, arena);
  return IsWriteOfWholeObject(parsed) && OldVersionOf(parsed) < VersionBefore(other);
}

}  // namespace portcullis::background
