#include "policy/kyverno/classic/mutate.h"

#include <utility>

#include "base/work_meter.h"
#include "doc/expansion.h"
#include "pattern/overlay.h"
#include "policy/common/object_size.h"
#include "policy/kyverno/classic/loop.h"
#include "policy/kyverno/classic/loop_changes.h"
#include "policy/kyverno/classic/targets.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using variables::Rendered;
using variables::Template;

// Where variables stand for messages: Kyverno fills a rule as a whole, and loops each on its own.
std::string FilledPath(const model::Change& change, const model::Field& patch) {
  return (change.path == "mutate" ? "/mutate/" : "/") + patch.name();
}

// The API server rejects an update that reorders a list of a Pod or of a Job's template.
patch::Positions PositionsIn(const Value& object, const RuleRun& run) {
  const bool is_stored = run.rule.kind == RuleKind::kMutateExisting ||
                         run.request.request.operation != match::Operation::kCreate;
  if (!is_stored) return patch::Positions::kMayChange;
  const std::string_view kind = object.StringAt("kind");
  return kind == "Pod" || kind == "Job" ? patch::Positions::kFixed : patch::Positions::kMayChange;
}

// `patchStrategicMerge`.
class MergeChange final : public Change {
 public:
  MergeChange(const Value& patch, const std::string& path, base::Arena& arena)
      : patch_(Template::Compile(patch, {.path = path}, arena)) {}

  Changed Apply(RuleRun& run, const Value& object) const override {
    const Rendered patch = patch_.RenderToApply(run.context, run.arena());
    if (!patch.ok()) return {{}, run.Join({"variable substitution failed: ", patch.error})};
    const pattern::Overlaid merged =
        pattern::ApplyOverlay(patch.value, object, run.arena(), PositionsIn(object, run));
    if (!merged.ok()) return {{}, run.Join({"failed to patch resource: ", merged.error})};
    return {merged.object, {}};
  }

  const Template* merge() const override { return &patch_; }

 private:
  Template patch_;
};

Changed ApplyOperations(RuleRun& run, const Value& object,
                        std::span<const patch::Operation> operations) {
  // A loop has collected these, so no variable's size has said how large they are together.
  constexpr std::size_t kMost = base::Arena::kLargestExpansion;
  std::size_t bytes = 0;
  for (const patch::Operation& operation : operations) {
    if (bytes > kMost || !base::CountWork(doc::kBytesToCopy / base::kBytesPerUnit)) break;
    bytes += operation.path.value_or("").size() +
             doc::Weight(operation.value, kMost + 1, doc::kBytesToCopy);
  }
  if (!run.arena().MayExpand(bytes)) return {{}, doc::kTooLargeToExpand};
  patch::JsonPatchLimits limits;
  limits.interrupt = run.request.interrupt;
  limits.rules = patch::JsonPatchRules::kKyverno;
  const patch::JsonPatchResult result =
      patch::ApplyJsonPatch(run.arena(), object, operations, limits);
  if (!result.ok()) return {{}, run.Join({"failed to patch resource: ", result.error})};
  if (!result.value.is_map()) return {{}, "failed to patch resource: the result is not an object"};
  return {result.value, {}};
}

// `patchesJson6902`.
class PatchChange final : public Change {
 public:
  PatchChange(std::string_view text, const std::string& path, base::Arena& arena)
      : text_(PatchText::Compile(text, path, arena)) {}

  Changed Apply(RuleRun& run, const Value& object) const override {
    const PatchText::Rendered patch = text_.Render(run);
    if (!patch.error.empty()) return {{}, patch.error};
    return ApplyOperations(run, object, patch.operations);
  }
  const PatchText* operations() const override { return &text_; }

 private:
  PatchText text_;
};

// `foreach`: each loop begins with what the one before it left.
class LoopChange final : public Change {
 public:
  LoopChange(std::span<const model::Change> loops, CompileContext& compile) {
    for (const model::Change& loop : loops) {
      Entry entry{Loop::Compile(loop.value, loop.path, compile), CompileChange(loop, compile)};
      entry.loop.set_descending(loop.descends);
      entries_.push_back(std::move(entry));
    }
  }

  Changed Apply(RuleRun& run, const Value& object) const override {
    Changed out{object, {}, false};
    for (const Entry& entry : entries_) {
      const LoopEnd end = RunEntry(run, entry, out);
      // A result that has filled the policy's memory could not be stored either.
      if (run.arena().exhausted()) run.request.MayStore(out.object);
      if (!end.error.empty()) {
        // Kyverno says the cause twice.
        out.error = run.Join(
            {"failed to evaluate list ", entry.loop.list(), ": ", end.error, ": ", end.error});
        return out;
      }
      if (!out.error.empty()) {
        out.error = run.Join({"failed to mutate elements: ", out.error});
        return out;
      }
      // The next loop sees what this one made.
      if (run.rule.kind == RuleKind::kMutate) {
        if (&entry != &entries_.back() && !run.request.MayStore(out.object))
          return {object, kObjectTooLarge};
        run.context.ReplaceObject(out.object);
      } else {
        run.context.SetTarget(out.object);
      }
    }
    // An element of which nothing comes does not count.
    out.applied = out.applied && !doc::DataEqual(out.object, object);
    return out;
  }

 private:
  struct Entry {
    Loop loop;
    std::unique_ptr<const Change> change;
  };

  static LoopEnd RunEntry(RuleRun& run, const Entry& entry, Changed& out) {
    const PatchText* text = entry.change == nullptr ? nullptr : entry.change->operations();
    const Template* merge = entry.change == nullptr ? nullptr : entry.change->merge();
    CollectedOperations collected;
    LatestObject latest(run, out.object, PositionsIn(out.object, run));
    LoopResult* const result = text != nullptr ? static_cast<LoopResult*>(&collected) : &latest;
    const LoopEnd end = entry.loop.Run(run, result, [&](const Element& element) {
      if (!element.error.empty()) {
        out.error =
            run.Join({"failed to evaluate mutate.foreach[", Number(element.index, run.arena()),
                      "].preconditions: ", element.error});
      } else if (text != nullptr) {
        const PatchText::Rendered patch = text->Render(run);
        out.error = patch.error;
        collected.Add(patch.operations);
        out.applied = true;
      } else if (merge != nullptr) {
        const Rendered patch = merge->RenderToApply(run.context, run.arena());
        out.error = patch.ok() ? latest.Merge(patch.value)
                               : run.Join({"variable substitution failed: ", patch.error});
        if (patch.ok() && !out.error.empty()) {
          out.error = run.Join({"failed to patch resource: ", out.error});
        }
        out.applied = true;
      } else if (entry.change != nullptr) {
        Take(entry.change->Apply(run, latest.object()), out);
        if (out.error.empty()) latest.Replace(out.object);
      }
      return out.error.empty();
    });
    out.object = latest.object();
    if (out.error.empty() && !collected.operations().empty())
      Take(ApplyOperations(run, out.object, collected.operations()), out);
    return end;
  }

  static void Take(const Changed& changed, Changed& out) {
    out.error = changed.error;
    if (!changed.error.empty()) return;
    out.object = changed.object;
    out.applied = out.applied || changed.applied;
  }

  std::vector<Entry> entries_;
};

// "mutated Pod/web in namespace default".
std::string_view Describe(const Value& object, const RuleRun& run) {
  const std::string_view kind = object.StringAt("kind");
  if (kind.empty()) return "mutated resource";
  const Value* metadata = doc::Member(object, "metadata");
  const std::string_view name =
      metadata == nullptr ? std::string_view() : metadata->StringAt("name");
  const std::string_view ns =
      metadata == nullptr ? std::string_view() : metadata->StringAt("namespace");
  if (ns.empty()) return run.Join({"mutated ", kind, "/", name});
  return run.Join({"mutated ", kind, "/", name, " in namespace ", ns});
}

RuleResult ResultOf(const Changed& changed, const Value& before, const RuleRun& run) {
  RuleResult out;
  if (!changed.error.empty()) {
    out = RuleResult::Error(changed.error);
    out.rule_path = "mutate";
    return out;
  }
  if (!changed.applied) {
    out = RuleResult::Of(Outcome::kSkip, "0 elements processed");
  } else if (doc::DataEqual(changed.object, before)) {
    out = RuleResult::Of(Outcome::kSkip, "no patches applied");
  } else if (run.rule.kind == RuleKind::kMutate ? !run.request.MayStore(changed.object)
                                                : !IsStorable(changed.object, before)) {
    return ResultOf({before, kObjectTooLarge}, before, run);
  } else {
    out = RuleResult::Of(Outcome::kPass, Describe(changed.object, run));
  }
  out.object = changed.object;
  return out;
}

class MutateBody final : public RuleBody {
 public:
  explicit MutateBody(std::unique_ptr<const Change> change) : change_(std::move(change)) {}

  void Run(RuleRun& run, RuleResults& out) const override {
    const Value before = run.request.request.object;
    out.push_back(change_ == nullptr ? RuleResult::Error("empty mutate rule")
                                     : ResultOf(change_->Apply(run, before), before, run));
  }

 private:
  std::unique_ptr<const Change> change_;
};

// `targets`: objects that exist, each with a result of its own.
class TargetsBody final : public RuleBody {
 public:
  TargetsBody(std::unique_ptr<const Change> change, Targets targets)
      : change_(std::move(change)), targets_(std::move(targets)) {}

  void Run(RuleRun& run, RuleResults& out) const override {
    targets_.Visit(run, out, [&](const Value& target) {
      return change_ == nullptr ? RuleResult::Error("empty mutate rule")
                                : ResultOf(change_->Apply(run, target), target, run);
    });
  }

 private:
  std::unique_ptr<const Change> change_;
  Targets targets_;
};

}  // namespace

std::unique_ptr<const Change> CompileChange(const model::Change& change, CompileContext& compile) {
  using Form = model::Change::Form;
  switch (change.form) {
    case Form::kLoops:
      return std::make_unique<LoopChange>(change.loops, compile);
    case Form::kMerge:
      return std::make_unique<MergeChange>(change.merge.value, FilledPath(change, change.merge),
                                           compile.arena);
    case Form::kJsonPatch:
      return std::make_unique<PatchChange>(change.json_patch.text(),
                                           FilledPath(change, change.json_patch), compile.arena);
    case Form::kNone:
      break;
  }
  return nullptr;
}

std::unique_ptr<const RuleBody> CompileMutate(const model::Rule& rule, CompileContext& compile) {
  std::unique_ptr<const Change> change = CompileChange(rule.mutate, compile);
  if (rule.type == RuleKind::kMutate) return std::make_unique<MutateBody>(std::move(change));
  return std::make_unique<TargetsBody>(std::move(change), Targets::Compile(rule.targets, compile));
}

}  // namespace portcullis::policy::kyverno::classic
