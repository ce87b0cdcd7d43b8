#include "project/findings/verdicts.h"

#include <filesystem>
#include <map>
#include <tuple>
#include <utility>

namespace portcullis::project {

void Verdicts::Add(const VerdictId& id, Verdict verdict) {
  const auto [known, is_new] = verdicts_.try_emplace(id, verdict);
  if (is_new || verdict.weight < known->second.weight) return;
  if (verdict.weight > known->second.weight) {
    known->second = std::move(verdict);
  } else if (verdict.weight != Weight::kFine && !verdict.message.empty()) {
    known->second.message += "\n" + verdict.message;
  }
}

namespace {

// A verdict that went from one file and came in another has moved with its resource.
void PairMoved(std::vector<VerdictChange>& changes) {
  const auto is_missing = [](const Verdict& verdict) { return verdict.word == "none"; };
  const auto key = [](const VerdictChange& change) {
    return std::tie(change.id.resource, change.id.policy, change.id.rule);
  };
  std::multimap<decltype(key(changes.front())), VerdictChange*> came;
  for (VerdictChange& change : changes) {
    if (is_missing(change.before)) came.emplace(key(change), &change);
  }
  for (VerdictChange& gone : changes) {
    if (!is_missing(gone.after)) continue;
    const auto place = came.find(key(gone));
    if (place == came.end()) continue;
    place->second->before = gone.before;
    gone.after = gone.before;  // no change any more
    came.erase(place);
  }
  std::erase_if(changes, [](const VerdictChange& change) {
    return change.before.weight == change.after.weight;
  });
}

}  // namespace

std::vector<VerdictChange> Verdicts::Compare(const Verdicts& before, const Verdicts& after) {
  std::vector<VerdictChange> out;
  const auto add = [&out](const VerdictId& id, const Verdict& old_one, const Verdict& new_one) {
    if (old_one.weight != new_one.weight) out.push_back({id, old_one, new_one});
  };
  static const Verdict kNothing;
  auto left = before.verdicts_.begin();
  auto right = after.verdicts_.begin();
  while (left != before.verdicts_.end() || right != after.verdicts_.end()) {
    const bool only_left = right == after.verdicts_.end() ||
                           (left != before.verdicts_.end() && left->first < right->first);
    const bool only_right =
        !only_left && (left == before.verdicts_.end() || right->first < left->first);
    if (only_left) {
      add(left->first, left->second, kNothing);
      ++left;
    } else if (only_right) {
      add(right->first, kNothing, right->second);
      ++right;
    } else {
      add(left->first, left->second, right->second);
      ++left;
      ++right;
    }
  }
  PairMoved(out);
  return out;
}

void DropRenamedVerdicts(std::vector<VerdictChange>& changes,
                         const std::set<std::string>& changed) {
  std::set<std::string> lost;
  std::set<std::string> gained;
  for (const VerdictChange& change : changes) {
    if (change.after.word == "none") lost.insert(change.id.resource);
    if (change.before.word == "none") gained.insert(change.id.resource);
  }
  std::erase_if(changes, [&](const VerdictChange& change) {
    const std::string& resource = change.id.resource;
    return (change.before.word == "none" || change.after.word == "none") &&
           lost.contains(resource) && gained.contains(resource) && !changed.contains(resource);
  });
}

std::string PathBelow(std::string_view file, const std::vector<std::string>& roots) {
  namespace fs = std::filesystem;
  const fs::path path = fs::path(file).lexically_normal();
  for (const std::string& root : roots) {
    fs::path folder = fs::path(root).lexically_normal();
    if (!folder.has_filename()) folder = folder.parent_path();
    if (path == folder) return {};
    const fs::path below = path.lexically_relative(folder);
    if (!below.empty() && *below.begin() != "..") return below.string();
  }
  return path.string();
}

}  // namespace portcullis::project
