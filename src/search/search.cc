// Searches for valid objects that the old and new policies (the two "sides") treat differently, for
// `diff`. A case is one made-up admission request. `gaps` are notes on what was not searched.

#include "search/search.h"

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <unordered_set>

#include "analysis/analysis.h"
#include "autogen/native.h"
#include "doc/edit.h"
#include "json/json.h"
#include "model/exception.h"
#include "model/template_entries.h"
#include "search/generator.h"
#include "search/targets.h"
#include "search/trial.h"

namespace portcullis::search {
namespace {

using doc::Value;
using match::Operation;

// Returns a phrase for an exemption in the document that the search does not test, such as "the
// containers of". Returns an empty string if there is none.
std::string_view UntriedExemption(const Value& document) {
  const Value metadata = analysis::FieldOf(document, "metadata");
  const Value spec = analysis::FieldOf(document, "spec");
  if (document.StringAt("kind") != "PolicyException") {
    const Value annotations = analysis::FieldOf(metadata, "annotations");
    return annotations.StringAt(autogen::kSelfServiceAnnotation, "false") != "false"
               ? "the exceptions that tenants may write for"
               : "";
  }
  const model::Exception exception = model::DecodeException(document);
  if (exception.containers) return "the containers of";
  if (!doc::Items(spec, "podSecurity").empty()) return "the Pod Security controls of";
  return exception.ends() ? "the end of" : "";
}

void AddUntriedExemptions(const Side& side, const Side& other, std::set<std::string>& gaps) {
  for (const Value& document : side.documents) {
    const std::string_view what = UntriedExemption(document);
    const auto is_same = [&](const Value& one) { return doc::DataEqual(one, document); };
    if (what.empty() || std::ranges::any_of(other.documents, is_same)) continue;
    gaps.insert("the search does not aim at " + std::string(what) + " " +
                std::string(document.StringAt("kind")) + " " +
                std::string(analysis::FieldOf(document, "metadata").StringAt("name")) +
                ", which has changed; compare manifests that need an exception with -r");
  }
}

// Returns a phrase for data that the policy reads and the search does not vary, or an empty string
// if there is none.
std::string UntriedReads(const Value& document, const Side& other) {
  const std::string title = std::string(document.StringAt("kind")) + " " +
                            std::string(analysis::FieldOf(document, "metadata").StringAt("name"));
  // Always report templates, which may have changed although their policy has not.
  if (!model::TemplateEntryNames(document).empty())
    return "what the templates of " + title + " read";
  const auto is_same = [&](const Value& one) { return doc::DataEqual(one, document); };
  const auto reads_status = [](const analysis::Rule& rule) {
    return rule.reads.contains("object/status") || rule.reads.contains("target/status");
  };
  if (std::ranges::any_of(other.documents, is_same) ||
      std::ranges::none_of(analysis::RulesOf(document), reads_status))
    return {};
  return "the status that " + title + " reads";
}

void AddUntriedReads(const Side& side, const Side& other, std::set<std::string>& gaps) {
  for (const Value& document : side.documents) {
    if (const std::string what = UntriedReads(document, other); !what.empty())
      gaps.insert("the search does not aim at " + what +
                  "; compare your objects with -r or --cluster");
  }
}

// A coverage-guided search. It keeps and varies each case that shows a new combination of a
// condition's outcome and a decision. Cases that violate few policies are preferred, because one
// violation hides the next.
class Search {
 public:
  Search(const Side& before, const Side& after, const Options& options, base::Arena& arena)
      : options_(options),
        arena_(arena),
        random_(options.seed),
        trial_(before, after, options, arena) {
    for (const Value& document : before.documents) reads_.Add(document, 0);
    for (const Value& document : after.documents) reads_.Add(document, 1);
    if (const provider::Clock* clock = after.snapshot->providers.clock)
      reads_.AddTimes(clock->NowNanoseconds() / 1'000'000'000);
    targets_ = TargetsOf(before, after, reads_.root(), options, arena);
    AddUntriedExemptions(before, after, targets_.gaps);
    AddUntriedExemptions(after, before, targets_.gaps);
    AddUntriedReads(before, after, targets_.gaps);
    AddUntriedReads(after, before, targets_.gaps);
    cluster_.emplace(reads_, random_, arena);
    for (const schema::Kind& kind : targets_.kinds)
      pools_.push_back({Generator(kind, reads_.root(), random_, arena), {}, 0});
  }

  Result Run() {
    for (Pool& pool : pools_) Begin(pool);
    // Allow more attempts than objects, because most changes to a small object lead to one that was
    // tried before.
    const std::size_t attempts = pools_.empty() ? 0 : 3 * options_.max_objects;
    for (std::size_t i = 0; i < attempts && !IsDone(); ++i) {
      Step(NextPool());
      if (options_.on_attempt) options_.on_attempt();
    }
    return Finish();
  }

 private:
  struct Kept {
    Case one;
    std::size_t distance = 0;  // how far the case is from being admitted
    std::vector<RecordedLookup> recorded_lookups;
  };
  // The generator and the kept cases of one kind of object.
  struct Pool {
    Generator generator;
    std::vector<Kept> cases;
    std::size_t objects = 0;
    bool is_matched = false;
  };

  bool Chance(std::size_t percent) { return Below(random_, 100) < percent; }
  bool IsDone() const {
    return out_.objects >= options_.max_objects ||
           (options_.max_counterexamples == 1 && !found_.empty());
  }

  // Picks the kind to vary next. It prefers Pods, and the kinds to which some policy has applied.
  Pool& NextPool() {
    for (;;) {
      const bool prefers_pod = pools_.front().generator.kind().kind == "Pod" && Chance(60);
      Pool& pool = pools_[prefers_pod ? 0 : Below(random_, pools_.size())];
      if (pool.is_matched || Chance(5)) return pool;
    }
  }

  void Begin(Pool& pool) {
    const schema::Kind& kind = pool.generator.kind();
    std::vector<Value> starts = {Value()};
    for (const Value& start : StartsOf(kind)) starts.push_back(start);
    for (const Value& manifest : options_.manifests) {
      if (manifest.StringAt("kind") == kind.kind &&
          manifest.StringAt("apiVersion") == match::ApiVersionString(kind.group, kind.version))
        starts.push_back(manifest);
    }
    for (const Value& start : starts) {
      for (const Operation operation : options_.operations)
        Try(pool, {operation, pool.generator.Start(start), {}});
    }
  }

  void Step(Pool& pool) {
    Case next;
    next.operation =
        options_.operations[Chance(65) ? 0 : Below(random_, options_.operations.size())];
    if (pool.cases.empty() || Chance(8)) {
      next.parts = pool.generator.Fill(pool.generator.Start(), 10 + Below(random_, 91));
      return Try(pool, next);
    }
    const Kept* parent = &pool.cases[Below(random_, pool.cases.size())];
    // Draw up to five more cases, and vary the one that is nearest to being admitted.
    for (std::size_t rivals = Below(random_, 6); rivals > 0; --rivals) {
      const Kept& rival = pool.cases[Below(random_, pool.cases.size())];
      if (rival.distance < parent->distance) parent = &rival;
    }
    next.parts = parent->one.parts;
    // If the parent case was found with a less common operation, often keep that operation.
    if (parent->one.operation != options_.operations[0] && Chance(50))
      next.operation = parent->one.operation;
    if (next.operation == Operation::kUpdate) {
      const bool continues = parent->one.old_object.is_map() && Chance(50);
      next.old_object = continues ? parent->one.old_object : next.object();
      // Sometimes vary only the old object, because a condition on it may be reached only by an
      // update that already changes something.
      if (continues && Chance(50)) return VaryOldObject(pool, next);
    }
    do {
      next.parts = !parent->recorded_lookups.empty() && Chance(50)
                       ? VaryCluster(next.parts, parent->recorded_lookups)
                       : pool.generator.Vary(next.parts);
    } while (Chance(35));
    // Sometimes vary the old object too. Testing a limit on the size of a change needs new values
    // in both objects.
    if (next.operation == Operation::kUpdate && Chance(20)) return VaryOldObject(pool, next);
    Try(pool, next);
  }

  void VaryOldObject(Pool& pool, Case update) {
    Case old{Operation::kUpdate, pool.generator.Vary(pool.generator.Start(update.old_object)), {}};
    if (!Repair(pool.generator, old)) return;
    update.old_object = old.object();
    Try(pool, update);
  }

  // Adds, changes or removes a made-up cluster object that one of the recorded lookups would find.
  Value VaryCluster(const Value& parts, const std::vector<RecordedLookup>& recorded_lookups) {
    constexpr std::size_t kMostObjects = 12;
    const RecordedLookup& recorded_lookup =
        recorded_lookups[Below(random_, recorded_lookups.size())];
    const auto old = doc::Items(parts, "cluster");
    std::vector<Value> objects(old.begin(), old.end());
    if (!objects.empty()) std::swap(objects[0], objects[Below(random_, objects.size())]);
    const auto at =
        std::ranges::find_if(objects, [&](const Value& o) { return Answers(o, recorded_lookup); });
    Value from;
    if (at != objects.end() &&
        (!recorded_lookup.name.empty() || objects.size() >= kMostObjects || Chance(70))) {
      from = *at;
      objects.erase(at);
    }
    if (from.is_null() || Chance(95)) {
      Case other{Operation::kCreate, cluster_->Answer(recorded_lookup, from), {}};
      if (!Repair(cluster_->Of(*recorded_lookup.kind), other)) return parts;
      objects.push_back(other.object());
    }
    return doc::WithEntry(arena_, parts, "cluster", doc::MakeList(arena_, objects));
  }

  bool IsNew(const Case& one) {
    return tried_
        .insert(
            std::hash<std::string>()(json::ToString(one.parts) + json::ToString(one.old_object)) +
            static_cast<std::size_t>(one.operation))
        .second;
  }

  bool Repair(Generator& generator, Case& one) {
    constexpr int kRepairs = 4;
    for (int round = 0;; ++round) {
      const auto errors = trial_.ErrorsOf(one);
      if (errors.empty()) return true;
      const Value before = one.parts;
      if (round != kRepairs) one.parts = generator.Repair(one.parts, errors);
      if (doc::DataEqual(one.parts, before)) return false;
    }
  }

  bool MakeValid(Pool& pool, Case& one) {
    const Value drawn = one.parts;
    if (!IsNew(one) || !Repair(pool.generator, one) ||
        (one.parts.bits() != drawn.bits() && !IsNew(one)))
      return false;
    if (one.operation != Operation::kUpdate || trial_.IsValidUpdate(one)) return true;
    one.old_object = {};
    return trial_.IsValidUpdate(one);
  }

  void Try(Pool& pool, Case one) {
    if (!MakeValid(pool, one)) return;
    ++out_.objects;
    ++pool.objects;
    bool is_matched = false;
    trial_.TakeRecordedLookups();
    const Decision before = trial_.Decide(one, 0, &logs_[0], is_matched);
    const Decision after = trial_.Decide(one, 1, &logs_[1], is_matched);
    if (is_matched) ++out_.matched;
    pool.is_matched = pool.is_matched || is_matched;
    if (before.by_error && after.by_error && errors_++ == 0)
      first_error_ = after.objections.front().message;
    Keep(pool, one, before, after, is_matched);
    const std::vector<Change> changes = Compare(before, after);
    if (!changes.empty()) NoteDifference(one, changes, before, after);
  }

  void Keep(Pool& pool, const Case& one, const Decision& before, const Decision& after,
            bool is_matched) {
    // Cases are ranked by their number of objections first, and then by their number of unmet
    // conditions.
    constexpr std::size_t kPerObjection = 1000;
    const std::size_t objections = before.objections.size() + after.objections.size();
    std::string context = std::string(pool.generator.kind().kind) + (is_matched ? "+" : "-") +
                          std::to_string(objections) + "/" + std::to_string(after.effects.size());
    if (!after.objections.empty()) context += after.objections.front().policy_path;
    const std::size_t base = std::hash<std::string>()(context);
    bool is_new = features_.insert(base).second;
    std::size_t unmet = 0;
    for (const std::size_t side : {0U, 1U}) {
      for (const std::size_t outcome : logs_[side].TakeOutcomes()) {
        is_new = features_.insert(base + 1 + (2 * outcome) + side).second || is_new;
        if (outcome % 2 == 0) ++unmet;
      }
    }
    is_new = features_.insert(base - 1 - unmet).second || is_new;
    RecordedLookups recorded_lookups = trial_.TakeRecordedLookups();
    out_.has_unanswered_lookups = out_.has_unanswered_lookups || recorded_lookups.has_unanswered;
    // A new number of cluster objects counts as progress, because a policy may count them and its
    // limit may be far away.
    const std::size_t cluster =
        (100 * doc::Items(one.parts, "cluster").size()) + recorded_lookups.open.size();
    is_new = features_.insert(~base + cluster).second || is_new;
    if (!is_new) return;
    std::size_t distance = 0;
    if (!is_matched) {
      distance = kPerObjection;
    } else if (objections != 0) {
      distance = (objections * kPerObjection) + unmet;
    }
    pool.cases.push_back({one, distance, std::move(recorded_lookups.open)});
  }

  // Keeps one case for each type of difference. The keys sort in the order of importance.
  void NoteDifference(const Case& one, const std::vector<Change>& changes, const Decision& before,
                      const Decision& after) {
    std::string key(1, static_cast<char>('a' + static_cast<int>(changes.front())));
    key.insert(0, before.by_error || after.by_error ? "1" : "0");
    key += before.ToString() + after.ToString();
    for (const Decision* side : {&before, &after}) {
      if (!side->objections.empty()) key += side->objections.front().policy_path;
    }
    const auto known = found_.find(key);
    // Prefer the simpler example: a CREATE is easier to read than an UPDATE, and a Pod is easier
    // than its controller.
    const auto effort = [](const Case& shown) {
      return std::pair(shown.operation != Operation::kCreate,
                       shown.object().StringAt("kind") != "Pod");
    };
    if (known != found_.end() && effort(known->second) <= effort(one)) return;
    if (!trial_.Confirm(one).empty()) found_[key] = one;
  }

  Result Finish() {
    for (const auto& [key, one] : found_) {
      if (out_.counterexamples.size() == options_.max_counterexamples) break;
      Counterexample example;
      if (!trial_.Confirm(trial_.Shrink(one, out_.counterexamples.size() + 1), &example).empty())
        out_.counterexamples.push_back(std::move(example));
    }
    for (const std::size_t side : {0U, 1U}) out_.one_sided[side] = logs_[side].OneSided();
    out_.gaps.assign(targets_.gaps.begin(), targets_.gaps.end());
    for (const Pool& pool : pools_) {
      if (pool.objects == 0)
        out_.gaps.push_back("no valid " + std::string(pool.generator.kind().kind) +
                            " could be built; pass one with -r");
    }
    if (out_.has_unanswered_lookups)
      out_.gaps.emplace_back(
          "some lookups had no answer; the search makes up only objects of known kinds");
    if (errors_ != 0)
      out_.gaps.push_back("errors decided on both sides for " + std::to_string(errors_) +
                          " of the objects, such as: " + first_error_);
    return std::move(out_);
  }

  const Options& options_;
  base::Arena& arena_;
  Random random_;
  Trial trial_;
  Targets targets_;
  Reads reads_;
  std::optional<ClusterGenerator> cluster_;
  std::deque<Pool> pools_;
  ConditionLog logs_[2];
  std::unordered_set<std::size_t> tried_;
  std::unordered_set<std::size_t> features_;
  std::map<std::string, Case> found_;
  std::size_t errors_ = 0;
  std::string first_error_;
  Result out_;
};

}  // namespace

Result FindDifferences(const Side& before, const Side& after, const Options& options,
                       base::Arena& arena) {
  return Search(before, after, options, arena).Run();
}

}  // namespace portcullis::search
