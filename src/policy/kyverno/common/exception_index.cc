#include "policy/kyverno/common/exception_index.h"

#include <algorithm>
#include <bitset>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "base/count_text.h"
#include "policy/kyverno/common/request_containers.h"

namespace portcullis::policy::kyverno {
namespace {

// An exception for containers also needs a container from one of its repositories. The index reads
// that field from the scope and the request itself, and a request has several values for it.
constexpr std::size_t kRepositoryField = kIndexedFieldCount;
constexpr std::size_t kFieldsWithRepository = kRepositoryField + 1;

using NeededFields = std::bitset<kFieldsWithRepository>;
using SearchedValues = std::array<std::optional<std::string_view>, kFieldsWithRepository>;

// Lists exceptions under each text that they accept in one field.
class ExceptionsByText {
 public:
  void Add(const ExceptionNeeds::Text& need, std::uint32_t number) {
    (need.is_prefix ? by_prefix_ : by_value_)[need.text].push_back(number);
    if (need.is_prefix) prefix_sizes_.insert(need.text.size());
  }

  // Calls `take` with each list of exceptions that accept the value.
  template <typename Take>
  void ForEachList(std::string_view value, const Take& take) const {
    if (const auto found = by_value_.find(value); found != by_value_.end()) take(found->second);
    for (const std::size_t size : prefix_sizes_) {
      if (size > value.size()) break;
      const auto found = by_prefix_.find(value.substr(0, size));
      if (found != by_prefix_.end()) take(found->second);
    }
  }

  // Returns the total size of the lists of exceptions that accept the value.
  std::size_t Count(std::string_view value) const {
    std::size_t count = 0;
    ForEachList(value, [&](const auto& list) { count += list.size(); });
    return count;
  }

 private:
  using Lists = std::map<std::string, std::vector<std::uint32_t>, std::less<>>;
  Lists by_value_;
  Lists by_prefix_;
  std::set<std::size_t> prefix_sizes_;
};

// The exceptions that need values in the same fields.
struct ExceptionGroup {
  NeededFields needed;
  std::vector<std::uint32_t> members;
  std::array<ExceptionsByText, kFieldsWithRepository> by_field;

  // Appends the members that accept all the values. It starts from the field that the fewest
  // accept, so many exceptions for one namespace are no slower than a few.
  void Find(const SearchedValues& values, ExceptionNumbers& out) const {
    using List = std::span<const std::uint32_t>;
    std::optional<std::size_t> rarest;
    std::size_t fewest = std::numeric_limits<std::size_t>::max();
    for (std::size_t field = 0; field < kFieldsWithRepository; ++field) {
      if (!needed[field] || !values[field]) continue;
      const std::size_t count = by_field[field].Count(*values[field]);
      if (count == 0) return;
      if (count < fewest) rarest = field;
      fewest = std::min(fewest, count);
    }
    if (!rarest) {
      out.insert(out.end(), members.begin(), members.end());
      return;
    }
    const auto accepts_all = [&](std::uint32_t number) {
      for (std::size_t field = 0; field < kFieldsWithRepository; ++field) {
        if (!needed[field] || !values[field] || field == *rarest) continue;
        bool accepts = false;
        by_field[field].ForEachList(*values[field], [&](List list) {
          accepts = accepts || std::ranges::binary_search(list, number);
        });
        if (!accepts) return false;
      }
      return true;
    };
    by_field[*rarest].ForEachList(values[*rarest].value_or(""), [&](List list) {
      std::ranges::copy_if(list, std::back_inserter(out), accepts_all);
    });
  }
};

ExceptionNeeds NeedsWithinScope(const ExceptionScope& scope, ExceptionNeeds needs) {
  // A tenant's exceptions share a budget, which even those that do not match use up. So leaving one
  // out could change what the others grant.
  if (!scope.tenant.empty()) {
    needs = {};
    needs.fields[kCoveredNamespace].push_back({scope.tenant});
  } else if (scope.only_validates()) {
    for (const std::string& ns : scope.namespaces) needs.fields[kCoveredNamespace].push_back({ns});
  }
  return needs;
}

void SortExceptionNumbers(ExceptionNumbers& numbers) {
  std::ranges::sort(numbers);
  numbers.erase(std::ranges::unique(numbers).begin(), numbers.end());
}

}  // namespace

void ExceptionNeeds::And(const ExceptionNeeds& other) {
  for (std::size_t field = 0; field < kIndexedFieldCount; ++field) {
    if (fields[field].empty()) fields[field] = other.fields[field];
  }
}

void ExceptionNeeds::Or(const ExceptionNeeds& other) {
  for (std::size_t field = 0; field < kIndexedFieldCount; ++field) {
    std::vector<Text>& own = fields[field];
    if (other.fields[field].empty()) own.clear();
    if (!own.empty()) own.insert(own.end(), other.fields[field].begin(), other.fields[field].end());
  }
}

struct ExceptionIndex::Tables {
  std::vector<ExceptionGroup> groups;
  NeededFields used;
  std::vector<bool> is_scoped;  // for each exception, the result of only_validates()
  std::size_t unscoped = 0;     // the number of exceptions that cover every namespace
  std::multimap<std::int64_t, std::uint32_t> by_expiry;  // has only the unscoped exceptions

  // Unless `by_repository` is set, the request's containers rule out no exception.
  ExceptionNumbers Find(const IndexedValues& values, bool by_repository,
                        const RequestContext& context) const {
    ExceptionNumbers out{base::ArenaAllocator<std::uint32_t>(context.arena)};
    SearchedValues searched;
    std::ranges::copy(values, searched.begin());
    searched[kCoveredNamespace] = context.request.ns;
    std::optional<std::set<std::string>> repositories;
    for (const ExceptionGroup& group : groups) {
      if (!by_repository || !group.needed[kRepositoryField]) {
        group.Find(searched, out);
        continue;
      }
      // Parsing the images takes longer than the search, and most namespaces do not need it.
      if (group.needed[kCoveredNamespace] &&
          group.by_field[kCoveredNamespace].Count(context.request.ns) == 0)
        continue;
      if (!repositories) repositories = RepositoriesOfRequest(context.request);
      for (const std::string& repository : *repositories) {
        searched[kRepositoryField] = repository;
        group.Find(searched, out);
      }
    }
    SortExceptionNumbers(out);
    return out;
  }
};

ExceptionIndex::ExceptionIndex(std::vector<Entry> entries) {
  if (entries.empty()) return;
  auto tables = std::make_shared<Tables>();
  for (std::uint32_t number = 0; number < entries.size(); ++number) {
    Entry& entry = entries[number];
    const ExceptionNeeds needs = NeedsWithinScope(*entry.scope, std::move(entry.needs));
    NeededFields needed;
    for (std::size_t field = 0; field < kIndexedFieldCount; ++field)
      needed[field] = !needs.fields[field].empty();
    needed[kRepositoryField] = !entry.scope->containers.empty();
    const auto known = std::ranges::find(tables->groups, needed, &ExceptionGroup::needed);
    ExceptionGroup& group = known == tables->groups.end() ? tables->groups.emplace_back() : *known;
    group.needed = needed;
    group.members.push_back(number);
    for (std::size_t field = 0; field < kIndexedFieldCount; ++field) {
      for (const ExceptionNeeds::Text& need : needs.fields[field])
        group.by_field[field].Add(need, number);
    }
    for (const ContainerSelector& selector : entry.scope->containers)
      group.by_field[kRepositoryField].Add({selector.repository}, number);
    tables->used |= needed;
    tables->is_scoped.push_back(entry.scope->only_validates());
    if (entry.scope->only_validates()) continue;
    ++tables->unscoped;
    if (entry.expires_at_ns) tables->by_expiry.emplace(*entry.expires_at_ns, number);
  }
  tables_ = std::move(tables);
}

ExceptionNumbers ExceptionIndex::Find(IndexedValues values, const RequestContext& context) const {
  if (tables_ == nullptr)
    return ExceptionNumbers(base::ArenaAllocator<std::uint32_t>(context.arena));
  if (context.lists_all_exceptions) return tables_->Find({}, /*by_repository=*/false, context);
  return tables_->Find(values, tables_->used[kRepositoryField], context);
}

ExceptionNumbers ExceptionIndex::FindExplained(const IndexedValues& values, std::int64_t now_ns,
                                               RequestContext& context) const {
  // A report explains every exception for containers in the namespace, also one for another image.
  // A denial shows no such reasons, and is explained only to name its fields.
  if (tables_ != nullptr && tables_->used[kRepositoryField] &&
      context.purpose != Purpose::kAdmission)
    return tables_->Find({}, /*by_repository=*/false, context);
  ExceptionNumbers out = Find(values, context);
  if (CountUnlisted(out) == 0) return out;
  for (const auto& [expires_at_ns, number] : tables_->by_expiry) {
    if (expires_at_ns > now_ns) break;
    out.push_back(number);
  }
  SortExceptionNumbers(out);
  if (CountUnlisted(out) <= kMostUnmatchedExceptions) return FindCovering(context);
  return out;
}

std::size_t ExceptionIndex::CountUnlisted(const ExceptionNumbers& listed) const {
  if (tables_ == nullptr) return 0;
  const auto is_unscoped = [this](std::uint32_t number) { return !tables_->is_scoped[number]; };
  return tables_->unscoped - static_cast<std::size_t>(std::ranges::count_if(listed, is_unscoped));
}

bool ExceptionIndex::Uses(IndexedField field) const {
  return tables_ != nullptr && tables_->used[field];
}

void AddUnlistedExceptions(std::size_t count, WithheldList& withheld) {
  if (count == 0) return;
  const std::string text =
      base::CountText(count, "exception that does not match", "exceptions that do not match");
  withheld.push_back({.text = withheld.get_allocator().arena().CopyString(text),
                      .is_mismatch = true,
                      .unlisted = static_cast<std::uint32_t>(count)});
}

}  // namespace portcullis::policy::kyverno
