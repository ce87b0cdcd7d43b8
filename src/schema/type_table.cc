#include <algorithm>

#include "base/hash.h"
#include "base/strings.h"
#include "base/text.h"
#include "schema/schema.h"
#include "schema/version_table.h"

namespace portcullis::schema {

const Field* Schema::FindField(std::string_view name) const {
  // Few names have the same length: they are compared one after the other.
  const Field* const end = field_data + field_count;
  const Field* found = field_data;
  for (std::size_t count = field_count; count != 0;) {
    const std::size_t half = count / 2;
    const bool is_before = found[half].name.size() < name.size();
    found += is_before ? half + 1 : 0;
    count = is_before ? count - half - 1 : half;
  }
  for (; found != end && found->name.size() == name.size(); ++found) {
    if (base::SameBytes(found->name.data(), name.data(), name.size())) return found;
  }
  return nullptr;
}

const Schema* Schema::Child(std::string_view name) const {
  if (kind == NodeKind::kObject) {
    if (const Field* field = FindField(name)) return field->schema;
    return element;
  }
  return kind == NodeKind::kMap ? element : nullptr;
}

const Subresource* Kind::FindSubresource(std::string_view name) const {
  for (const Subresource& sub : subresources()) {
    if (sub.name == name) return &sub;
  }
  return nullptr;
}

const Schema* FindBuiltinType(std::string_view type_name) {
  // Types are numbered by name, and a number without a node is a type that no kind uses.
  std::size_t low = 1;
  std::size_t high = kBuiltinTypes.size();
  while (low < high) {
    std::size_t middle = low + (high - low) / 2;
    std::size_t probe = middle;
    while (probe < high && kBuiltinTypes[probe] == nullptr) ++probe;
    if (probe == high || kBuiltinTypes[probe]->type_name > type_name) {
      high = middle;
    } else if (kBuiltinTypes[probe]->type_name == type_name) {
      return kBuiltinTypes[probe];
    } else {
      low = probe + 1;
    }
  }
  return nullptr;
}

namespace {

// All entries of one kind name stand together, in groups by API group, preferred version first.
std::span<const Kind> BuiltinNamed(std::string_view kind) {
  const auto first =
      std::lower_bound(kBuiltinKinds.begin(), kBuiltinKinds.end(), kind,
                       [](const Kind& a, std::string_view name) { return a.kind < name; });
  auto last = first;
  while (last != kBuiltinKinds.end() && last->kind == kind) ++last;
  return kBuiltinKinds.subspan(static_cast<std::size_t>(first - kBuiltinKinds.begin()),
                               static_cast<std::size_t>(last - first));
}

bool HasShortName(std::string_view names, std::string_view name) {
  while (!names.empty()) {
    const std::size_t comma = names.find(',');
    if (base::EqualsIgnoringCase(names.substr(0, comma), name)) return true;
    if (comma == std::string_view::npos) return false;
    names.remove_prefix(comma + 1);
  }
  return false;
}

bool IsCalled(const Kind& kind, std::string_view name) {
  return !kind.plural.empty() &&
         (base::EqualsIgnoringCase(kind.plural, name) ||
          base::EqualsIgnoringCase(kind.kind, name) ||
          base::EqualsIgnoringCase(kind.singular, name) || HasShortName(kind.short_names, name));
}

}  // namespace

GroupVersion ParseApiVersion(std::string_view api_version) {
  const std::size_t slash = api_version.find('/');
  if (slash == std::string_view::npos) return {{}, api_version};
  return {api_version.substr(0, slash), api_version.substr(slash + 1)};
}

const TypeTable& TypeTable::Builtin() {
  static const TypeTable table;
  return table;
}

template <typename F>
void TypeTable::ForEach(F&& visit) const {
  for (const Kind& kind : kBuiltinKinds) visit(kind);
  for (const Kind* kind : custom_) {
    if (kind->served) visit(*kind);
  }
}

// The matching kind of the best rank; the core group and then built-in kinds win ties.
template <typename F>
const Kind* TypeTable::FindIf(F&& matches) const {
  const Kind* best = nullptr;
  ForEach([&](const Kind& kind) {
    if (!matches(kind)) return;
    if (best == nullptr || (kind.group == best->group && kind.rank < best->rank) ||
        (kind.group.empty() && !best->group.empty())) {
      best = &kind;
    }
  });
  return best;
}

const Kind* TypeTable::FindKind(std::string_view group, std::string_view version,
                                std::string_view kind) const {
  const Kind* found = FindDeclared(group, version, kind);
  return found != nullptr && found->served ? found : nullptr;
}

const Kind* TypeTable::FindDeclared(std::string_view group, std::string_view version,
                                    std::string_view kind) const {
  for (const Kind& candidate : BuiltinNamed(kind)) {
    if (candidate.group == group && candidate.version == version) return &candidate;
  }
  for (const Kind& old : RemovedKinds()) {
    if (old.kind == kind && old.group == group && old.version == version && ServedByTarget(old))
      return &old;
  }
  for (const Kind* candidate : custom_) {
    if (candidate->kind == kind && candidate->group == group && candidate->version == version) {
      return candidate;
    }
  }
  return nullptr;
}

const Kind* TypeTable::FindKind(std::string_view api_version, std::string_view kind) const {
  const GroupVersion gv = ParseApiVersion(api_version);
  return FindKind(gv.group, gv.version, kind);
}

const Kind* TypeTable::FindKindOf(const doc::Value& object) const {
  if (!object.is_map()) return nullptr;
  return FindKind(object.StringAt("apiVersion"), object.StringAt("kind"));
}

const Kind* TypeTable::FindResource(std::string_view group, std::string_view version,
                                    std::string_view plural) const {
  if (plural.empty()) return nullptr;
  return FindIf([&](const Kind& kind) {
    return kind.plural == plural && kind.group == group && kind.version == version;
  });
}

const Kind* TypeTable::FindByName(std::string_view name) const {
  if (const Kind* found = FindIf([&](const Kind& kind) { return IsCalled(kind, name); })) {
    return found;
  }
  const std::size_t dot = name.find('.');
  if (dot == std::string_view::npos) return nullptr;
  const std::string_view head = name.substr(0, dot);
  const std::string_view tail = name.substr(dot + 1);
  const std::size_t second = tail.find('.');
  const std::string_view version = tail.substr(0, second);
  const std::string_view group =
      second == std::string_view::npos ? std::string_view{} : tail.substr(second + 1);
  return FindIf([&](const Kind& kind) {
    return IsCalled(kind, head) &&
           (kind.group == tail || (kind.version == version && kind.group == group));
  });
}

const Kind* TypeTable::PreferredKind(std::string_view group, std::string_view kind) const {
  return FindIf([&](const Kind& k) { return k.kind == kind && k.group == group; });
}

const Kind* TypeTable::PreferredResource(std::string_view group, std::string_view plural) const {
  if (plural.empty()) return nullptr;
  return FindIf([&](const Kind& k) { return k.plural == plural && k.group == group; });
}

std::vector<const Kind*> TypeTable::Versions(std::string_view group, std::string_view kind) const {
  std::vector<const Kind*> found;
  ForEach([&](const Kind& k) {
    if (k.kind == kind && k.group == group && !k.plural.empty()) found.push_back(&k);
  });
  return found;
}

std::vector<const Kind*> TypeTable::EquivalentVersions(std::string_view group,
                                                       std::string_view plural) const {
  std::vector<const Kind*> found;
  if (plural.empty()) return found;
  for (const Kind& kind : kBuiltinKinds) {
    if (kind.group == group && kind.plural == plural) found.push_back(&kind);
  }
  if (!found.empty()) return found;
  for (const Kind* kind : custom_) {
    if (kind->group == group && kind->plural == plural) found.push_back(kind);
  }
  std::sort(found.begin(), found.end(),
            [](const Kind* a, const Kind* b) { return a->order < b->order; });
  return found;
}

std::vector<const Kind*> TypeTable::KindsNamed(std::string_view kind) const {
  std::vector<const Kind*> found;
  ForEach([&](const Kind& k) {
    if (k.kind == kind && (found.empty() || found.back()->group != k.group)) found.push_back(&k);
  });
  return found;
}

std::vector<const Kind*> TypeTable::All() const {
  std::vector<const Kind*> found;
  ForEach([&](const Kind& k) {
    if (!k.plural.empty()) found.push_back(&k);
  });
  return found;
}

bool TypeTable::HasGroupVersion(std::string_view group, std::string_view version) const {
  return FindIf([&](const Kind& k) { return k.group == group && k.version == version; }) != nullptr;
}

std::string_view TypeTable::ClosestKind(std::string_view kind, std::string_view api_version) const {
  const GroupVersion gv = ParseApiVersion(api_version);
  const bool narrowed = !api_version.empty() && HasGroupVersion(gv.group, gv.version);
  std::vector<std::string_view> names;
  ForEach([&](const Kind& k) {
    if (k.plural.empty() || (narrowed && (k.group != gv.group || k.version != gv.version))) return;
    names.push_back(k.kind);
  });
  for (const std::string_view name : names) {
    if (base::EqualsIgnoringCase(name, kind)) return name;
  }
  return base::ClosestName(kind, names);
}

std::string TypeTable::ClosestApiVersion(std::string_view api_version,
                                         std::string_view kind) const {
  const GroupVersion gv = ParseApiVersion(api_version);
  const Kind* found = PreferredKind(gv.group, kind);
  if (found == nullptr) {
    const std::vector<const Kind*> kinds = KindsNamed(kind);
    if (kinds.empty()) return {};
    found = kinds.front();
  }
  std::string text(found->group);
  if (!text.empty()) text += '/';
  return text += found->version;
}

}  // namespace portcullis::schema
