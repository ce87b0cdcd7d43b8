// Records the inputs that the old or the new side of `diff --since` could not check or build, such
// as a remote chart. A change to such an input cannot be compared, so it gets a warning, and exit
// status 3 if `failOn` or `strict` in portcullis.yaml asks for that.

#include "cli/diff/diff_unchecked.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/count_text.h"
#include "baseline/input_identities.h"
#include "functions/crypto.h"
#include "input/source_names.h"
#include "json/json.h"
#include "pipeline/gate/outcome.h"
#include "project/graph/build.h"

namespace portcullis::cli {
namespace {

Args WithBaseline(Args args, const UncomparedSettings& settings) {
  args.apply.baseline = settings.of_apply.baseline;
  args.apply.accept = settings.of_apply.accept;
  return args;
}

// Returns a hash of the unchecked content, which shows whether it differs between the sides.
std::string ContentOf(const project::UncheckedInput& unchecked) {
  const project::UncheckedReason& reason = unchecked.reason;
  std::string hashes;
  const auto add = [&hashes](const std::vector<std::string>& texts) {
    for (const std::string& text : texts) hashes += functions::Sha256(text).view();
    hashes += '\n';
  };
  add(reason.unread);
  add(reason.verbatim);
  if (reason.possible) add(*reason.possible);
  if (unchecked.document != nullptr) add({json::ToString(unchecked.document->root)});
  return std::string(functions::Sha256(hashes).view());
}

// Returns true if a file of the input at `path` has changed. The input is a file, a chart or a
// kustomization.
bool HasChangedFile(const std::string& path, const project::ChangedFiles& changed,
                    project::Graph& graph) {
  const std::string root = project::SourcePath(path);
  if (graph.KustomizationIn(root) == nullptr) return changed.Contains(root);
  return std::ranges::any_of(project::KustomizeBuild(graph, root, {}).paths(),
                             [&](const std::string& part) {
                               return !project::IsDirectory(part) && changed.Contains(part);
                             });
}

// Returns the key that identifies the part's input on both sides.
auto InputOf(const UncheckedPart& part) {
  return std::tie(part.environment, part.source, part.object);
}

// Pairs each entry of `wanted` with an entry of `old_parts` that has the same key. Returns the
// entries of `wanted` that have no partner, and removes the paired entries from `old_parts`.
template <class KeyOf>
std::vector<const UncheckedPart*> Unpaired(const std::vector<const UncheckedPart*>& wanted,
                                           std::vector<const UncheckedPart*>& old_parts,
                                           const KeyOf& key_of) {
  std::multimap<decltype(key_of(*wanted.front())), const UncheckedPart*> open;
  for (const UncheckedPart* part : old_parts) open.emplace(key_of(*part), part);
  std::vector<const UncheckedPart*> left;
  for (const UncheckedPart* part : wanted) {
    if (const auto same = open.find(key_of(*part)); same != open.end()) {
      open.erase(same);
    } else {
      left.push_back(part);
    }
  }
  old_parts.clear();
  for (const auto& [key, part] : open) old_parts.push_back(part);
  return left;
}

std::vector<const UncheckedPart*> AddressesOf(const std::vector<UncheckedPart>& parts) {
  std::vector<const UncheckedPart*> addresses;
  addresses.reserve(parts.size());
  for (const UncheckedPart& part : parts) addresses.push_back(&part);
  return addresses;
}

// Returns the entries of `after` that a baseline made from `before` would not accept. An entry
// whose file has only moved is accepted.
std::vector<const UncheckedPart*> WithNewDigests(const std::vector<UncheckedPart>& before,
                                                 const std::vector<UncheckedPart>& after) {
  std::vector<const UncheckedPart*> old_parts = AddressesOf(before);
  const auto left = Unpaired(AddressesOf(after), old_parts, [](const UncheckedPart& part) {
    return std::tuple_cat(InputOf(part), std::tie(part.reason, part.digest));
  });
  return Unpaired(left, old_parts, [](const UncheckedPart& part) {
    return std::tie(part.environment, part.object, part.reason, part.digest);
  });
}

std::string NameOfPart(const UncheckedPart& part) {
  return part.object.empty() ? part.source : part.object;
}

// Returns the reasons for exit status 3. It groups the parts that fail the run by their class and
// by the setting that fails them.
std::vector<report::Cause> CausesFor(const std::vector<const UncheckedPart*>& parts) {
  constexpr std::size_t kMostListed = 3;
  std::map<std::pair<std::string, std::string_view>, report::Cause> by_class;
  std::set<decltype(InputOf(*parts.front()))> counted;
  for (const UncheckedPart* part : parts) {
    if (part->failing_key.empty() || !counted.insert(InputOf(*part)).second) continue;
    report::Cause& cause = by_class[{part->gap, part->failing_key}];
    if (++cause.count <= kMostListed)
      cause.examples.push_back(pipeline::ExampleLine(part->description, /*is_whole=*/false));
  }
  std::vector<report::Cause> causes;
  for (auto& [reason, cause] : by_class) {
    const auto& [gap, key] = reason;
    cause.status = pipeline::kExitNothing;
    cause.name = gap;
    cause.text =
        "`" + std::string(key) + "` fails on " +
        base::CountText(cause.count, "changed input that was", "changed inputs that were") +
        " not checked: " + gap;
    causes.push_back(std::move(cause));
  }
  return causes;
}

}  // namespace

UncheckedWatch::UncheckedWatch(const Args& args, const DiffInputs& inputs, Session& session,
                               DiagnosticSink& sink, report::Writer& problems,
                               std::vector<UncheckedPart>& parts,
                               const std::vector<UncheckedPart>* old_parts)
    : args_(WithBaseline(args, inputs.settings())),
      inputs_(inputs),
      session_(session),
      sink_(sink),
      problems_(problems),
      parts_(parts),
      old_parts_(old_parts),
      gate_(args_, 1, *this) {
  session.record().Observe(
      [this](const project::UncheckedInput& unchecked) { return AddUnchecked(unchecked); });
  sink.Start([this](const input::Diagnostic& problem, const input::Document* object) {
    return object == nullptr && AddProblem(problem);
  });
}

baseline::InputFiles UncheckedWatch::Files() {
  project::RepositoryReader& reader = session_.reader();
  return {reader.graph(), args_.apply.baseline, &secret_patches_, &reader.index()};
}

// Starts a record for `input`. `built` is the path of the file, chart or kustomization whose
// content was not checked, or empty.
UncheckedPart UncheckedWatch::PartOf(const std::string& input, const std::string& built) {
  UncheckedPart part;
  part.environment = args_.environment;
  part.source = inputs_.CommonName(args_, std::string(input::RenderedSource(input)));
  if (part.source.empty()) part.source = ".";
  part.description.span.file = input;
  part.has_changed_files = old_parts_ != nullptr && !built.empty() &&
                           HasChangedFile(built, *inputs_.changed(), session_.reader().graph());
  return part;
}

bool UncheckedWatch::AddUnchecked(const project::UncheckedInput& unchecked) {
  const project::UncheckedReason& reason = unchecked.reason;
  // --search generates its own objects, so an unchecked input matters only if its build has failed.
  if (args_.diff.search && !reason.error) return false;
  const std::string input(unchecked.file);
  UncheckedPart part = PartOf(input, unchecked.object.empty() ? input : reason.unbuilt);
  part.object = unchecked.object;
  part.gap = project::kGapNames.at(static_cast<std::size_t>(reason.gap));
  part.reason = part.gap + " " + reason.code;
  part.content = ContentOf(unchecked);
  part.description.message = (part.object.empty() ? "" : part.object + ": ") + reason.text;
  secrets().Mask(&part.description.message);
  if (!reason.error && gate_.IsNamed(reason.gap) && !gate_.IsAccepted(reason.gap)) {
    part.failing_key = "failOn";
  } else if (!reason.error && args_.strict && gate_.LooksFor(part.gap)) {
    part.failing_key = "strict";
  }
  if (!part.failing_key.empty() || reason.error)
    part.digest = baseline::IdentityOfUnchecked(unchecked, Files()).digest;
  if (!reason.error) {
    parts_.push_back(std::move(part));
    return false;
  }
  part.failure = reason.error;
  return AddFailure(std::move(part), [&] { return gate_.AddFailedRelease(unchecked); });
}

bool UncheckedWatch::AddProblem(const input::Diagnostic& problem) {
  const base::Error& error = problem.error;
  if (problem.severity != input::Severity::kError || !pipeline::IsMistakeInInput(error) ||
      !project::IsDirectory(error.span.file))
    return false;
  UncheckedPart part = PartOf(error.span.file, error.span.file);
  const baseline::Identity id = baseline::IdentityOfError(error, nullptr, Files());
  part.reason = id.check + " " + id.part;
  part.digest = id.digest;
  part.description.message = "it fails to build";
  part.failure = error;
  return AddFailure(std::move(part), [&] { return gate_.Excuses(problem, nullptr); });
}

bool UncheckedWatch::AddFailure(UncheckedPart part, const std::function<bool()>& is_in_baseline) {
  const auto fails_alike = [&part](const UncheckedPart& old) {
    return old.failure && std::tie(old.object, old.reason, old.digest) ==
                              std::tie(part.object, part.reason, part.digest);
  };
  if (old_parts_ != nullptr && !args_.apply.baseline.empty() &&
      std::ranges::any_of(*old_parts_, fails_alike)) {
    if (!excuses_) {
      input::Diagnostics reported_by_apply;
      excuses_.emplace(baseline::ExcuseOptions{.baseline = args_.apply.baseline,
                                               .resources = args_.resources,
                                               .inputs = InputPathsOf(args_),
                                               .scope = {args_.environment, "apply"}},
                       reported_by_apply);
      gate_.Use(*excuses_, session_.reader());
    }
    part.is_accepted = is_in_baseline();
  }
  parts_.push_back(std::move(part));
  return old_parts_ == nullptr || parts_.back().is_accepted;
}

UncheckedChanges CompareUnchecked(const std::vector<UncheckedPart>& before,
                                  const std::vector<UncheckedPart>& after, DiagnosticSink& old_sink,
                                  DiagnosticSink& new_sink) {
  UncheckedChanges out;
  std::set<decltype(InputOf(after.front()))> reported_inputs;
  // An input that still fails to build is reported as an error, so it needs no warning.
  for (const UncheckedPart& part : after) {
    if (part.failure && !part.is_accepted) reported_inputs.insert(InputOf(part));
  }
  for (const UncheckedPart& part : before) {
    if (part.failure && reported_inputs.contains(InputOf(part))) old_sink.Error(*part.failure);
  }
  const auto warn_once = [&](const UncheckedPart& part, DiagnosticSink& sink, const char* text) {
    if (!reported_inputs.insert(InputOf(part)).second) return;
    base::Error warning = part.description;
    warning.hint = std::exchange(warning.message, NameOfPart(part) + text);
    sink.Advice(warning);
    if (std::ranges::count(out.names, NameOfPart(part)) == 0) out.names.push_back(NameOfPart(part));
  };
  std::vector<const UncheckedPart*> old_parts = AddressesOf(before);
  std::vector<const UncheckedPart*> changed =
      Unpaired(AddressesOf(after), old_parts, [](const UncheckedPart& part) {
        return std::tuple_cat(InputOf(part), std::tie(part.reason, part.content, part.digest));
      });
  for (const UncheckedPart& part : after) {
    if (part.has_changed_files) changed.push_back(&part);
  }
  for (const UncheckedPart* part : changed)
    warn_once(*part, new_sink, " has changed, but was not fully checked");
  for (const UncheckedPart* part : old_parts)
    warn_once(*part, old_sink, " was not checked on the old side, and has changed or is gone");
  out.causes = CausesFor(WithNewDigests(before, after));
  return out;
}

}  // namespace portcullis::cli
