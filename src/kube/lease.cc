#include "kube/lease.h"

#include <cstdio>
#include <utility>

#include "base/arena.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/time.h"
#include "json/json.h"

namespace portcullis::kube {
namespace {

using doc::Value;

constexpr std::int64_t kSeconds = 15;
constexpr std::uint64_t kMilli = 1000;

// The API wants six digits, and no fewer.
std::string MicroTime(std::int64_t micros) {
  constexpr std::int64_t kMicro = 1'000'000;
  std::string out = go::FormatRfc3339({micros / kMicro, 0});
  out.pop_back();
  char fraction[16];
  std::snprintf(fraction, sizeof fraction, ".%06dZ", static_cast<int>(micros % kMicro));
  return out + fraction;
}

// Who reaches for a switch in an emergency may write `OFF` or `false`.
bool IsSwitchedOff(const Value& lease, std::string_view annotation) {
  const Value* annotations = doc::LookupKeys(lease, {"metadata", "annotations"});
  const std::string_view position =
      annotations == nullptr ? std::string_view() : annotations->StringAt(annotation);
  return !position.empty() && position != "on";
}

}  // namespace

Value WithAnnotation(const Value& object, std::string_view name, std::string_view value,
                     base::Arena& arena) {
  const Value* metadata = doc::Member(object, "metadata");
  if (metadata == nullptr) return object;
  const Value* old = doc::Member(*metadata, "annotations");
  const Value annotations =
      doc::WithEntry(arena, old == nullptr ? Value::EmptyMap() : *old, name, Value::String(value));
  return doc::WithEntry(arena, object, "metadata",
                        doc::WithEntry(arena, *metadata, "annotations", annotations));
}

bool PausesControllers(const Value& lease) { return IsSwitchedOff(lease, kControllersSwitch); }

Lease::Lease(std::string ns, std::string name, std::string identity)
    : namespace_(std::move(ns)), name_(std::move(name)), identity_(std::move(identity)) {}

void Lease::See(const Value& lease, std::uint64_t now) {
  const Value* metadata = doc::Member(lease, "metadata");
  const std::string_view uid = metadata == nullptr ? "" : metadata->StringAt("uid");
  const bool is_used = doc::LookupKeys(lease, {"spec", "renewTime"}) != nullptr;
  if (is_used) used_uid_ = uid;
  is_replaced_ = !is_used && !uid.empty() && uid == used_uid_;
  is_off_ = (is_replaced_ && is_off_) || IsSwitchedOff(lease, kSwitch);
  is_paused_ = (is_replaced_ && is_paused_) || PausesControllers(lease);
  const bool existed = exists();
  text_ = json::ToString(lease);
  // Only a change of the spec is a renewal: other replicas write annotations.
  const Value* spec = doc::Member(lease, "spec");
  std::string spec_text = spec == nullptr ? std::string() : json::ToString(*spec);
  if (existed && spec_text == spec_) return;
  has_changed_ = existed;
  spec_ = std::move(spec_text);
  holder_ = spec == nullptr ? std::string_view() : spec->StringAt("holderIdentity");
  const std::int64_t seconds = spec == nullptr ? 0 : doc::IntegerAt(*spec, "leaseDurationSeconds");
  ends_ = now + static_cast<std::uint64_t>(seconds) * kMilli;
}

void Lease::SeeNone() {
  text_.clear();
  holder_.clear();
}

bool Lease::IsHeld(std::uint64_t now) const { return !holder_.empty() && now < ends_; }

std::string Lease::Written(const std::string& holder, std::int64_t seconds,
                           std::int64_t micros) const {
  base::Arena arena;
  Value found = exists() ? *json::Parse(text_, arena) : Value::EmptyMap();
  if (is_replaced_ && is_off_) found = WithAnnotation(found, kSwitch, "off", arena);
  if (is_replaced_ && is_paused_) found = WithAnnotation(found, kControllersSwitch, "off", arena);
  const Value* old = doc::Member(found, "spec");
  doc::MapBuilder spec(old == nullptr ? Value::EmptyMap() : *old);
  const std::string time = MicroTime(micros);
  if (!is_mine()) {
    const std::int64_t changes = old == nullptr ? 0 : doc::IntegerAt(*old, "leaseTransitions");
    spec.Set("acquireTime", Value::String(time));
    spec.Set("leaseTransitions", Value::Int(changes + (exists() ? 1 : 0)));
  }
  spec.Set("holderIdentity", Value::String(holder));
  spec.Set("leaseDurationSeconds", Value::Int(seconds));
  spec.Set("renewTime", Value::String(time));
  doc::MapBuilder out(found);
  if (!exists()) {
    const doc::MapEntry labels[] = {
        {Value::String("app.kubernetes.io/part-of"), Value::String("portcullis")}};
    const doc::MapEntry metadata[] = {{Value::String("name"), Value::String(name_)},
                                      {Value::String("namespace"), Value::String(namespace_)},
                                      {Value::String("labels"), doc::MakeMap(arena, labels)}};
    out.Set("apiVersion", Value::String("coordination.k8s.io/v1"));
    out.Set("kind", Value::String("Lease"));
    out.Set("metadata", doc::MakeMap(arena, metadata));
  }
  out.Set("spec", spec.Build(arena));
  return json::ToString(out.Build(arena));
}

std::string Lease::Claimed(std::int64_t micros) const {
  return Written(identity_, kSeconds, micros);
}

std::string Lease::GivenBack(std::int64_t micros) const { return Written("", 1, micros); }

std::string Lease::SwitchedOff() const {
  base::Arena arena;
  return json::ToString(WithAnnotation(*json::Parse(text_, arena), kSwitch, "off", arena));
}

}  // namespace portcullis::kube
