#ifndef PORTCULLIS_MIGRATE_FINDINGS_H_
#define PORTCULLIS_MIGRATE_FINDINGS_H_

// The findings that `migrate plan` and `migrate check` print (docs/reference/migrate.md). The
// classes are not thread-safe.

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "differences/table.h"

namespace portcullis::migrate {

enum class Level : std::uint8_t {
  kAttention,  // the user has to decide or change something
  kNote,       // the plan handles the finding, or it is harmless
};

struct Finding {
  Level level = Level::kAttention;
  std::string_view code;
  std::string subject;  // such as "ClusterPolicy add-quota"
  std::string message;
  const differences::Row* row = nullptr;  // It is set if the finding is a documented difference.

  auto operator<=>(const Finding&) const = default;
};

class Findings {
 public:
  static constexpr std::size_t kShownObjects = 10;

  struct Objects {
    std::size_t count = 0;
    std::vector<std::string> first;
  };

  // Adds a finding about `object`. Equal findings are merged into one that lists all their objects.
  void Add(Finding finding, std::string object = {}) {
    // A note keeps more objects, because notes are few and some are inventories, such as the list
    // of objects that must be kept.
    const std::size_t most = finding.level == Level::kNote ? 1000 : kShownObjects;
    Objects& objects = all_[std::move(finding)];
    if (object.empty() || std::ranges::count(objects.first, object) != 0) return;
    ++objects.count;
    if (objects.first.size() < most) objects.first.push_back(std::move(object));
  }
  void Attention(std::string_view code, std::string subject, std::string message,
                 std::string object = {}) {
    Add({Level::kAttention, code, std::move(subject), std::move(message)}, std::move(object));
  }
  void Note(std::string_view code, std::string subject, std::string message,
            std::string object = {}) {
    Add({Level::kNote, code, std::move(subject), std::move(message)}, std::move(object));
  }

  const std::map<Finding, Objects>& all() const { return all_; }
  std::size_t Count(Level level) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(all_, [level](const auto& one) { return one.first.level == level; }));
  }

 private:
  std::map<Finding, Objects> all_;
};

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_FINDINGS_H_
