#include "apiserver/shared_parts.h"

namespace portcullis::apiserver {

const doc::Value* SharedParts::Defaulted(const doc::Value& part,
                                         const Circumstances& circumstances) const {
  const auto found = defaulted_.find({AddressOf(part), circumstances});
  return found == defaulted_.end() ? nullptr : &found->second;
}

void SharedParts::SetDefaulted(const doc::Value& part, const Circumstances& circumstances,
                               const doc::Value& result) {
  defaulted_.try_emplace({AddressOf(part), circumstances}, result);
  Add(result);
}

void SharedParts::Add(const doc::Value& value) {
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) Add(item);
  } else if (value.is_map() && value.size() != 0 && parts_.insert(AddressOf(value)).second) {
    for (const doc::MapEntry& entry : value.as_map()) Add(entry.value);
  }
}

}  // namespace portcullis::apiserver
