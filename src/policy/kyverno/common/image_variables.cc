#include "policy/kyverno/common/image_variables.h"

#include <charconv>

#include "doc/containers.h"
#include "jmespath/jmespath.h"
#include "policy/kyverno/common/images.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno {
namespace {

using doc::Value;

constexpr std::string_view kContainerGroups[] = {"initContainers", "containers",
                                                 "ephemeralContainers"};

Value VariableOf(const FoundImage& image, bool with_pointer, base::Arena& arena) {
  const functions::CanonicalImage& parts = image.parts;
  doc::MapEntry entries[8];
  std::size_t size = 0;
  const auto add = [&](std::string_view name, std::string_view text) {
    entries[size++] = {Value::String(name), Value::String(text)};
  };
  if (!parts.registry.empty()) add("registry", parts.registry);
  add("name", parts.name);
  add("path", parts.path);
  if (!parts.tag.empty()) add("tag", parts.tag);
  if (!parts.digest.empty()) add("digest", parts.digest);
  add("reference", image.Reference(arena));
  add("referenceWithTag",
      arena.Join({parts.registry, parts.registry.empty() ? "" : "/", parts.path, ":", parts.tag}));
  if (with_pointer) add("jsonPointer", image.pointer);
  return doc::MakeMap(arena, {entries, size});
}

std::string_view NumberText(std::size_t number, base::Arena& arena) {
  char digits[20];
  const auto end = std::to_chars(std::begin(digits), std::end(digits), number).ptr;
  return arena.CopyString({digits, static_cast<std::size_t>(end - digits)});
}

}  // namespace

std::string_view FoundImage::Reference(base::Arena& arena) const {
  const bool has_digest = !parts.digest.empty();
  return arena.Join({parts.registry, parts.registry.empty() ? "" : "/", parts.path,
                     has_digest ? "@" : ":", has_digest ? parts.digest : parts.tag});
}

Value FoundImage::Variable(base::Arena& arena) const { return VariableOf(*this, false, arena); }

bool FoundImages::Fail(std::string_view error) {
  error_ = error;
  return false;
}

bool FoundImages::Find(const Value& object, const Value& extractors) {
  const std::string_view kind = object.StringAt("kind");
  if (const Value* own = doc::Member(extractors, kind)) return FindCustom(object, *own);
  const std::span<const std::string_view> path = PodSpecPath(kind);
  if (path.empty()) return true;
  const Value* spec = &object;
  std::string_view pointer;
  for (const std::string_view step : path) {
    spec = doc::Member(*spec, step);
    if (spec == nullptr) return true;
    pointer = arena_.Join({pointer, "/", step});
  }
  for (const std::string_view group : kContainerGroups) {
    const Extractor extractor{group, "name", "image", {}};
    const Value* containers = doc::Member(*spec, group);
    if (containers != nullptr &&
        !Walk(*containers, "/*", arena_.Join({pointer, "/", group}), extractor)) {
      return false;
    }
  }
  return true;
}

bool FoundImages::FindVolumes(const Value& object, const Value& extractors) {
  const std::string_view kind = object.StringAt("kind");
  const std::span<const std::string_view> path = PodSpecPath(kind);
  if (path.empty() || doc::Member(extractors, kind) != nullptr) return true;
  Value spec = object;
  for (const std::string_view step : path) spec = MapAt(spec, step);
  const auto volumes = doc::Items(spec, "volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const Value source = MapAt(volumes[i], "image");
    if (source.StringAt("reference").empty()) continue;
    const std::string_view pointer =
        arena_.Join({"/", arena_.JoinAll(path, "/"), "/volumes/", NumberText(i, arena_), "/image"});
    if (!Take(source, pointer, {kImageVolumes, {}, "reference", {}})) return false;
  }
  return true;
}

bool FoundImages::FindCustom(const Value& object, const Value& extractors) {
  if (!extractors.is_list()) return true;
  for (const Value& item : extractors.as_list()) {
    Extractor extractor{item.StringAt("name"), item.StringAt("key"), item.StringAt("value"),
                        item.StringAt("jmesPath")};
    if (!extractor.key.empty()) extractor.filter = item.StringAt("filter");
    if (extractor.group.empty()) extractor.group = "custom";
    std::string_view path = item.StringAt("path");
    if (extractor.value.empty()) {
      const std::size_t last = path.rfind('/');
      if (last == std::string_view::npos) continue;
      extractor.value = path.substr(last + 1);
      path = path.substr(0, last);
    }
    if (!Walk(object, path, {}, extractor)) return false;
  }
  return true;
}

// `steps` is what is left of the path: "/steps/*".
bool FoundImages::Walk(const Value& at, std::string_view steps, std::string_view pointer,
                       const Extractor& extractor) {
  if (at.is_null()) return true;
  if (steps.starts_with('/')) steps.remove_prefix(1);
  if (steps.empty()) return Take(at, pointer, extractor);
  const std::string_view step = steps.substr(0, steps.find('/'));
  const std::string_view rest = steps.substr(step.size());
  const auto below = [&](const Value& value, std::string_view name) {
    return Walk(value, rest, arena_.Join({pointer, "/", name}), extractor);
  };
  if (step != "*") {
    if (!at.is_map()) return Fail("invalid image config");
    const Value* member = at.Find(step);
    return member == nullptr || below(*member, step);
  }
  // A wildcard passes over scalars, and takes a list within a list as part of the outer one.
  if (at.is_list()) {
    const bool is_filtered = !extractor.filter.empty() && (rest.empty() || rest == "/");
    for (std::size_t i = 0; i < at.size(); ++i) {
      const Value& item = at.as_list()[i];
      if (is_filtered && item.is_map() && item.StringAt(extractor.key) != extractor.filter)
        continue;
      const std::string_view number = NumberText(i, arena_);
      if (item.is_map() && !below(item, number)) return false;
      if (item.is_list() && !Walk(item, steps, arena_.Join({pointer, "/", number}), extractor))
        return false;
    }
    return true;
  }
  if (!at.is_map()) return true;
  for (const doc::MapEntry& entry : at.as_map()) {
    const bool is_scalar = !entry.value.is_map() && !entry.value.is_list();
    if (!is_scalar && !below(entry.value, entry.key.as_string())) return false;
  }
  return true;
}

bool FoundImages::Take(const Value& holder, std::string_view pointer, const Extractor& extractor) {
  if (!holder.is_map()) return Fail("invalid image config");
  FoundImage image;
  image.group = extractor.group;
  image.pointer = arena_.Join({pointer, "/", extractor.value});
  image.key = image.pointer;
  if (!extractor.key.empty()) {
    const Value* key = holder.Find(extractor.key);
    if (key == nullptr || !key->is_string()) return Fail("invalid key");
    image.key = key->as_string();
  }
  const Value* value = holder.Find(extractor.value);
  if (value == nullptr || !value->is_string()) return true;  // without an image yet
  image.image = value->as_string();
  if (!extractor.jmespath.empty()) {
    const auto expression = jmespath::Expression::Parse(extractor.jmespath);
    if (!expression.ok()) return Fail(arena_.Join({"invalid jmespath ", extractor.jmespath}));
    jmespath::Host host;
    const jmespath::Answer answer = expression->Evaluate(*value, host, arena_);
    if (!answer.ok()) return Fail(arena_.CopyString(answer.error));
    if (!answer.value.is_string()) return Fail("jmespath must evaluate to a string");
    image.image = arena_.CopyString(answer.value.as_string());
  }
  std::string error;
  if (!functions::ParseCanonicalImage(image.image, image.parts, error, default_registry_)) {
    return Fail(arena_.Join({"invalid image '", image.image, "' (", error, ")"}));
  }
  // A default registry such as mirror.example.com/hub also gives the beginning of the path.
  functions::CanonicalImage& parts = image.parts;
  if (const std::size_t slash = parts.registry.find('/'); slash != std::string_view::npos) {
    parts.path = arena_.Join({parts.registry.substr(slash + 1), "/", parts.path});
    parts.registry = parts.registry.substr(0, slash);
  }
  images_.push_back(image);
  return true;
}

Value FoundImages::Variable() const {
  if (images_.empty()) return {};
  const std::span<doc::MapEntry> groups(arena_.AllocateArray<doc::MapEntry>(images_.size()),
                                        images_.size());
  const std::span<doc::MapEntry> members(arena_.AllocateArray<doc::MapEntry>(images_.size()),
                                         images_.size());
  std::size_t count = 0;
  // Images of one group stand together, but for extractors that share one.
  for (const FoundImage& image : images_) {
    bool known = false;
    for (std::size_t i = 0; i < count; ++i) known |= groups[i].key.as_string() == image.group;
    if (known) continue;
    std::size_t size = 0;
    for (const FoundImage& other : images_) {
      if (other.group != image.group) continue;
      members[size++] = {Value::String(other.key), VariableOf(other, true, arena_)};
    }
    groups[count++] = {Value::String(image.group), doc::MakeMapOfLast(arena_, members.first(size))};
  }
  return doc::MakeMap(arena_, groups.first(count));
}

}  // namespace portcullis::policy::kyverno
