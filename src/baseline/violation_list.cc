#include "baseline/violation_list.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "base/join.h"
#include "base/strings.h"
#include "baseline/digests.h"
#include "baseline/field_edits.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "project/findings/rule_terms.h"

namespace portcullis::baseline {
namespace {

using doc::Value;
using project::CheckResult;
using State = CheckResult::State;

// The search runs one check on at most this many copies of an object.
constexpr std::size_t kMostEvaluations = 2000;

// A new value for a field, or nullopt to remove the field.
using Replacement = std::optional<Value>;

using Edit = FieldEdit;
using Edits = std::vector<Edit>;

bool StartsWith(doc::PathView path, doc::PathView start) {
  return path.size() >= start.size() && std::ranges::equal(path.first(start.size()), start);
}

// Returns the path of the innermost list item at or above `path`, or an empty path if there is
// none.
doc::PathView ItemAround(doc::PathView path) {
  while (!path.empty() && !path.back().is_index()) path = path.first(path.size() - 1);
  return path;
}

// Returns true for the fields that identify the object, such as its kind and name. A baseline entry
// already includes them.
bool NamesTheObject(doc::PathView path) {
  if (path.size() == 1)
    return path[0].key == "kind" || path[0].key == "apiVersion" || path[0].key == "metadata";
  return path.size() == 2 && path[0].key == "metadata" &&
         (path[1].key == "name" || path[1].key == "namespace");
}

bool HoldsMaps(const Value& value) {
  return value.is_list() && std::ranges::any_of(value.as_list(), &Value::is_map);
}

struct ImageParts {
  explicit ImageParts(std::string_view image) : repository(RepositoryOfImage(image)) {
    image.remove_prefix(repository.size());
    tag = image.substr(0, image.find('@'));
    digest = image.substr(tag.size());
  }

  std::string_view repository;
  std::string_view tag;     // includes the leading colon
  std::string_view digest;  // includes the leading @
};

bool IsImage(const Value& object, doc::PathView path) {
  const Value* value = doc::Lookup(object, path);
  return path.back().key == "image" && value != nullptr && value->is_string();
}

std::vector<doc::Path> ImagesIn(const Value& object, const ReadFields& reads) {
  std::vector<doc::Path> images = reads.PlacesIn(object).leaves;
  std::erase_if(images, [&object](const doc::Path& leaf) { return !IsImage(object, leaf); });
  return images;
}

// Returns a copy of `object` in which `change` is applied to the image at each path in `images`.
template <typename Change>
Value WithImages(const Value& object, std::span<const doc::Path> images, base::Arena& arena,
                 const Change& change) {
  Edits edits;
  for (const doc::Path& path : images)
    edits.push_back({path, doc::MakeString(arena, change(doc::ValueAt(object, path).as_string()))});
  return WithEdits(object, std::move(edits), arena).value_or(object);
}

// Searches for field changes ("repairs") that make the check pass. Each repair that remains at the
// end is one violation.
class RepairSearch {
 public:
  RepairSearch(const FailedCheck& check, base::Arena& arena)
      : check_(check), arena_(arena), current_(check.result) {}

  std::vector<Violation> Run() {
    while (current_.is_finding() && RepairReportedField()) {
    }
    places_ = check_.reads.PlacesIn(check_.object);
    std::erase_if(places_.leaves, NamesTheObject);
    if (current_.is_finding() && !RepairUnreportedFields()) {
      // A wrong guess may have turned a reported failure into an unreported one.
      if (repairs_.empty()) return {};
      repairs_.clear();
      if (!RepairUnreportedFields()) return {};
    }
    DropCreatedParents();
    if (std::ranges::any_of(repairs_, [this](const Edit& one) { return StandsInForItems(one); }) ||
        !std::ranges::all_of(places_.leaves,
                             [this](const doc::Path& leaf) { return IsStillChecked(leaf); }))
      return {};
    std::vector<Violation> violations;
    for (const Edit& repair : repairs_) {
      Violation& violation = violations.emplace_back(
          Violation{doc::Path(repair.path.begin(), repair.path.end()), repair.value});
      if (IsImage(check_.object, repair.path)) BlameParts(repair, violation);
    }
    if (is_exhausted()) return {};
    return violations;
  }

 private:
  bool is_exhausted() const { return evaluations_ > kMostEvaluations; }

  CheckResult Evaluate(Edits edits) {
    ++evaluations_;
    if (is_exhausted()) return {State::kError, {}};
    scratch_.Reset();
    const auto object = WithEdits(check_.object, std::move(edits), scratch_);
    return object.ok() ? check_.evaluate(*object) : CheckResult{State::kError, {}};
  }

  Edits Without(const Edit& edit) const {
    Edits edits = repairs_;
    std::erase_if(edits,
                  [&edit](const Edit& other) { return std::ranges::equal(other.path, edit.path); });
    return edits;
  }

  Edits With(const Edit& edit) const {
    Edits edits = Without(edit);
    edits.push_back(edit);
    return edits;
  }

  // Translates the path in `result` from the edited object to the original one, by allowing for the
  // list items that `edits` removed.
  static doc::Path OriginalPath(const CheckResult& result, const Edits& edits) {
    doc::Path path = doc::ParsePath(result.path).value_or({});
    for (std::size_t depth = 0; depth < path.size(); ++depth) {
      if (!path[depth].is_index()) continue;
      std::vector<std::int64_t> removed;
      for (const Edit& edit : edits) {
        if (edit.removes_item() && edit.path.size() == depth + 1 &&
            StartsWith(edit.path, doc::PathView(path).first(depth)))
          removed.push_back(edit.path.back().index);
      }
      std::ranges::sort(removed);
      for (const std::int64_t index : removed) path[depth].index += index <= path[depth].index;
    }
    return path;
  }

  // Returns the replacements to try in a field whose value is `old`. `old` is null if the field is
  // absent.
  std::vector<Replacement> ReplacementsFor(const Value* old) {
    const bool is_absent = old == nullptr || old->is_null();
    std::vector<Replacement> out = {is_absent ? Replacement(Value::EmptyMap()) : std::nullopt};
    for (const Value& candidate : check_.candidates) {
      if (is_absent || (old->tag() == candidate.tag() && !doc::DataEqual(*old, candidate)))
        out.emplace_back(candidate);
    }
    if (is_absent) {
      // Also try a non-empty map and list, because the API server drops empty ones.
      const Value named = doc::WithEntry(arena_, Value::EmptyMap(), "name", Value::String("1"));
      out.insert(out.end(), {named, doc::MakeList(arena_, {&named, 1})});
    }
    for (const Value& candidate : check_.candidates) {
      if (candidate.is_string() && (is_absent || old->is_list()))
        out.emplace_back(doc::MakeList(arena_, {&candidate, 1}));
    }
    return out;
  }

  // Tries new values in the reported field until the check passes or reports another field. Returns
  // false if no value has that effect.
  bool RepairReportedField() {
    // A check may have several requirements for one field, so it may report the field again.
    constexpr int kMostRepairs = 3;
    const doc::Path& path = reported_.emplace_back(OriginalPath(current_, repairs_));
    const Value* old = doc::Lookup(check_.object, path);
    if (path.empty() || (old != nullptr && HoldsMaps(*old)) ||
        ++times_repaired_[doc::RenderPath(path)] > kMostRepairs)
      return false;
    for (const Replacement& value : ReplacementsFor(old)) {
      Edits edits = With({path, value});
      CheckResult result = Evaluate(edits);
      if (result.is_finding() && !ReportsAnotherField(path, OriginalPath(result, edits), result))
        continue;
      repairs_ = std::move(edits);
      current_ = std::move(result);
      return true;
    }
    return false;
  }

  static bool ReportsAnotherField(const doc::Path& from, const doc::Path& to,
                                  const CheckResult& result) {
    if (to.empty()) return result.state == State::kFail;
    // If the check now reports a field in a map that was added, that is progress. If it reports an
    // item of a list that was made up, the guess was wrong.
    if (StartsWith(to, from)) return to.size() > from.size() && !to[from.size()].is_index();
    return !StartsWith(from, to);
  }

  bool IsRepaired(doc::PathView leaf) const {
    return std::ranges::any_of(repairs_,
                               [&leaf](const Edit& one) { return StartsWith(leaf, one.path); });
  }

  // Repairs the object for a check that reports no field. It removes all values that the check
  // reads, and then restores each value that the check accepts. An image is a required field, so it
  // is replaced instead of removed.
  bool RepairUnreportedFields() {
    std::vector<doc::PathView> leaves(places_.leaves.begin(), places_.leaves.end());
    std::erase_if(leaves, [this](doc::PathView leaf) { return IsRepaired(leaf); });
    // Each leaf needs one evaluation.
    if (evaluations_ + leaves.size() >= kMostEvaluations) return false;
    const auto is_image = [this](doc::PathView leaf) { return IsImage(check_.object, leaf); };
    std::vector<Replacement> images = {std::nullopt};
    if (std::ranges::any_of(leaves, is_image)) {
      const Value some = Value::String("");
      images = ReplacementsFor(&some);
    }
    for (const Replacement& image : images) {
      Edits edits = repairs_;
      for (const doc::PathView leaf : leaves)
        edits.push_back({leaf, is_image(leaf) ? image : std::nullopt});
      if (Evaluate(edits).is_finding()) continue;
      repairs_ = std::move(edits);
      for (const doc::PathView leaf : leaves) {
        if (Edits fewer = Without({leaf, {}}); !Evaluate(fewer).is_finding())
          repairs_ = std::move(fewer);
      }
      return true;
    }
    return false;
  }

  // Drops the repairs that only create the parent of another repair. For example, a missing
  // securityContext is not a separate violation if a missing field in it is a violation.
  void DropCreatedParents() {
    const Edits all = repairs_;
    std::erase_if(repairs_, [&](const Edit& parent) {
      return parent.value && std::ranges::any_of(all, [&](const Edit& other) {
               return other.path.size() > parent.path.size() && StartsWith(other.path, parent.path);
             });
    });
  }

  // Returns true if the repair is only needed because of the items of a nearby list. For example, a
  // check may accept a setting on the Pod or on every container, and report the Pod's field. An
  // entry for that field would also accept any container that is added later.
  bool StandsInForItems(const Edit& repair) {
    Edits edits = Without(repair);
    const std::size_t others = edits.size();
    for (const doc::Path& list : places_.lists) {
      if (std::ranges::equal(ItemAround(list), ItemAround(repair.path)) &&
          !StartsWith(repair.path, list) && !StartsWith(list, repair.path))
        edits.push_back({list, Value::List({})});
    }
    return edits.size() != others && !Evaluate(std::move(edits)).is_finding();
  }

  // Returns true if the repaired object fails again when the field `leaf` gets a wrong value.
  bool IsStillChecked(const doc::Path& leaf) {
    const auto fails_with = [&](const Replacement& value) {
      return Evaluate(With({leaf, value})).state == State::kFail;
    };
    if (is_exhausted()) return false;
    if (IsRepaired(leaf)) return true;
    for (const Edit& repair : repairs_) {
      // The check has rejected a whole item of this list, so it does check the list.
      const doc::PathView list = repair.path.first(repair.path.size() - 1);
      if (repair.removes_item() && StartsWith(leaf, list)) return true;
      // A rule for Pods that reads the namespace counts as reading the Pod template's metadata, but
      // it gets the value from the workload.
      if (leaf.back().key == "metadata" && NamesTheObject(repair.path) &&
          repair.path.back().key == "namespace")
        return true;
      // The best guess for a wrong value is the one that the same field had in another item.
      const Value* wrong = doc::Lookup(check_.object, repair.path);
      if (wrong != nullptr && repair.path.back() == leaf.back() && fails_with(*wrong)) return true;
    }
    // If the check reads no field of a list item, the item has no value that could be wrong.
    if (leaf.back().is_index() && doc::ValueAt(check_.object, leaf).is_map()) return true;
    return std::ranges::any_of(ReplacementsFor(doc::Lookup(check_.object, leaf)), fails_with);
  }

  // Finds out whether the image's tag and digest have to change, by looking for a repair that keeps
  // one or both of them. It records the answer in `violation`.
  void BlameParts(const Edit& repair, Violation& violation) {
    const ImageParts old(doc::ValueAt(check_.object, repair.path).as_string());
    const std::string some_digest = "@sha256:" + std::string(64, 'a');
    const auto passes = [&](std::string_view repository, bool new_tag, bool new_digest) {
      const std::string_view image = arena_.Join(
          {repository, new_tag ? ":1.0.0" : old.tag, new_digest ? some_digest : old.digest});
      if (Evaluate(With({repair.path, Value::String(image)})).is_finding()) return false;
      violation.blames_tag = new_tag;
      violation.blames_digest = new_digest;
      return true;
    };
    if (passes(old.repository, true, false) || passes(old.repository, false, true)) return;
    for (const Value& other : repair.value ? std::span(&*repair.value, 1) : check_.candidates) {
      if (!other.is_string()) continue;
      const std::string_view repository = RepositoryOfImage(other.as_string());
      if (passes(repository, false, false) || passes(repository, false, true)) return;
    }
  }

  const FailedCheck& check_;
  base::Arena& arena_;
  base::Arena scratch_;  // memory for one evaluation
  CheckResult current_;  // the check's result with `repairs_` applied
  Edits repairs_;        // the paths point into `reported_` and `places_`
  std::deque<doc::Path> reported_;
  ReadFields::Places places_;
  std::map<std::string, int> times_repaired_;
  std::size_t evaluations_ = 0;
};

// Turns a simple regular expression into a text that it would match, by dropping its syntax and
// replacing `.*` and `.+` with `x`.
std::string WithoutRegexSyntax(std::string_view pattern) {
  std::string out;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const std::string_view rest = pattern.substr(i);
    if (rest.starts_with(".*") || rest.starts_with(".+")) {
      out += 'x';
      ++i;
    } else if (rest.find_first_of("^$\\()[]\"") != 0) {
      out += rest.front();
    }
  }
  return out;
}

}  // namespace

std::vector<Violation> ListViolations(const FailedCheck& check, base::Arena& arena) {
  return RepairSearch(check, arena).Run();
}

Value WithOnly(const Violation& violation, std::span<const Violation> all, const Value& object,
               base::Arena& arena) {
  Edits edits;
  for (const Violation& other : all) {
    if (&other != &violation) edits.push_back({other.path, other.repair});
  }
  return WithEdits(object, std::move(edits), arena).value_or(object);
}

std::string DigestOfValue(const Violation& violation, const Value& object,
                          const ReadFields& reads) {
  const Value* value = doc::Lookup(object, violation.path);
  if (value == nullptr || value->is_null()) return {};
  if (IsImage(object, violation.path)) {
    const ImageParts image(value->as_string());
    std::string text(image.repository);
    if (violation.blames_tag) text.append(" tag").append(image.tag);
    if (violation.blames_digest) text.append(" digest").append(image.digest);
    return ShortDigest(text);
  }
  std::string text = reads.Text(object, violation.path);
  if (!value->is_map()) return ShortDigest(text);
  // Also hash the map's values if they are all scalars. For a list item, do the same with the maps
  // in it: a check may read only a volume's type, but another hostPath is another violation. The
  // maps in a container are exempt, because most of its settings are unrelated to the failure.
  text += ValueDigest(object, doc::RenderPath(violation.path));
  std::set<std::string> settings;
  if (violation.path.back().is_index() && value->Find("image") == nullptr) {
    for (const auto& [key, member] : value->as_map()) {
      std::string path = doc::RenderPath(violation.path);
      doc::AppendStep(&path, std::string(key.as_string()));
      if (member.is_map()) settings.insert(ValueDigest(object, path));
    }
  }
  return ShortDigest(text + base::Join(settings, ""));
}

bool BlamesOnlyRepositories(const FailedCheck& check, base::Arena& arena) {
  const std::vector<doc::Path> images = ImagesIn(check.object, check.reads);
  if (images.empty()) return false;
  const auto passes_in = [&](const std::string& repository) {
    const auto moved = [&repository](std::string_view image) {
      return repository + std::string(image.substr(RepositoryOfImage(image).size()));
    };
    return check.evaluate(WithImages(check.object, images, arena, moved)).state == State::kPass;
  };
  return std::ranges::any_of(check.candidates, [&](const Value& candidate) {
    const std::string start(candidate.is_string() ? RepositoryOfImage(candidate.as_string()) : "");
    // The constant may be a whole repository, or only a registry.
    return !start.empty() &&
           (passes_in(start) || passes_in(start + (start.ends_with('/') ? "app" : "/app")));
  });
}

Value WithoutImageVersions(const Value& object, const ReadFields& reads, base::Arena& arena) {
  return WithImages(object, ImagesIn(object, reads), arena, WithoutImageVersion);
}

std::vector<Value> CandidatesFor(std::span<const std::string> constants, base::Arena& arena) {
  doc::ListBuilder pieces;
  for (const std::string& constant : constants) {
    std::string text = WithoutRegexSyntax(constant);
    std::ranges::replace(text, '\n', ',');
    for (const std::string_view piece : base::SplitNonEmpty(text, ','))
      pieces.Add(doc::MakeString(arena, piece));
  }
  const Value spec = doc::WithEntry(arena, Value::EmptyMap(), "values", pieces.Build(arena));
  const project::RuleTerms terms(doc::WithEntry(arena, Value::EmptyMap(), "spec", spec), {});
  std::vector<Value> candidates;
  for (const Value& value : terms.candidates()) candidates.push_back(doc::DeepCopy(arena, value));
  // Add a number and a quantity that exceed most limits.
  constexpr std::int64_t kLarge = 2'000'000'000;
  candidates.insert(candidates.end(), {Value::Int(kLarge), Value::String("999999Gi")});
  return candidates;
}

}  // namespace portcullis::baseline
