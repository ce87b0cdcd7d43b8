#include "engine/spec_cost.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/classic.h"
#include "base/arena.h"
#include "base/shorten.h"
#include "base/work_meter.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "model/expressions.h"
#include "model/field_names.h"
#include "policy/kyverno/cel/generating.h"
#include "policy/kyverno/classic/marked_patch.h"
#include "variables/scan.h"
#include "yaml/yaml.h"

namespace portcullis::engine {
namespace {

using policy::kyverno::classic::MarkedPatch;

// The worst-case bytes that compiling each element takes, including the rules generated for Pod
// controllers. tests/growth checks that their sum is not an underestimate.
constexpr std::size_t kMemoryOfValue = 1300;
constexpr std::size_t kMemoryOfTextByte = 24;
constexpr std::size_t kMemoryOfExpression = 8000;
constexpr std::size_t kMemoryOfCelByte = 360;
// Each wildcard in a glob costs this much, because the glob becomes a regular expression.
constexpr std::size_t kMemoryOfWildcard = 16'000;
// Each kind that autogen adds to a list of kinds costs this much.
constexpr std::size_t kMemoryOfKind = 500;
constexpr std::size_t kLongestSpecPath = 1024;

std::size_t CountAnyOf(std::string_view text, std::string_view characters) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [&](char c) { return characters.find(c) != characters.npos; }));
}

std::size_t MemoryOfCel(std::string_view text) {
  return kMemoryOfExpression + text.size() * kMemoryOfCelByte;
}

// Returns the extra memory for `text` if its field holds a CEL expression or a glob, and otherwise
// 0. `place` is the field's place for model::RoleOfPlace, and `key` is its name.
std::size_t MemoryOfField(std::string_view place, std::string_view key, std::string_view text) {
  if (model::RoleOfPlace(place)) return MemoryOfCel(text);
  if (key == "glob") return MemoryOfCel(text) + CountAnyOf(text, "*?[{,") * kMemoryOfWildcard;
  return 0;
}

std::size_t MemoryOfVariables(const std::vector<variables::Piece>& pieces) {
  std::size_t memory = 0;
  for (const variables::Piece& piece : pieces) {
    for (const variables::ScannedHole& variable : piece.hole) {
      memory += kMemoryOfExpression + variable.source.size() * kMemoryOfTextByte +
                MemoryOfVariables(variable.pieces);
    }
  }
  return memory;
}

std::size_t MemoryOfPlaceholders(std::string_view text) {
  std::vector<policy::kyverno::Segment> segments;
  std::string error;  // ignored here; the loader reports it
  policy::kyverno::SplitPlaceholders(text, segments, error);
  std::size_t memory = 0;
  for (const policy::kyverno::Segment& segment : segments) {
    if (segment.is_expression) memory += MemoryOfCel(segment.text);
  }
  return memory;
}

std::string_view AutogenKindsOf(const doc::Value& policy) {
  return doc::MapAt(policy, {"metadata", "annotations"}).StringAt(autogen::kControllersAnnotation);
}

// Visits the values in a `spec`, and charges their estimated memory to base::MayCompile.
class SpecWalk {
 public:
  explicit SpecWalk(const doc::Value& policy)
      : is_classic_(policy.StringAt("apiVersion").starts_with("kyverno.io/")),
        memory_of_autogen_kinds_(CountAnyOf(AutogenKindsOf(policy), ",") * kMemoryOfKind +
                                 AutogenKindsOf(policy).size() * kMemoryOfTextByte) {}

  // Charges the memory for `value` and everything in it. `key` is the name of the field that holds
  // `value`, and `parent` is the name of the enclosing field.
  base::Result<void> Visit(const doc::Value& value, std::string_view key, std::string_view parent) {
    if (path_.size() > kLongestSpecPath)
      return Exceeded("the path of a field is longer than 1 KiB");
    PC_TRY(Add(kMemoryOfValue + (key == "kinds" ? memory_of_autogen_kinds_ : 0)));
    if (value.is_string()) return VisitString(value.as_string(), key, parent);
    const std::size_t length = path_.size();
    for (std::size_t i = 0; value.is_list() && i < value.size(); ++i) {
      doc::AppendStep(&path_, doc::PathStep(static_cast<std::int64_t>(i)));
      PC_TRY(Visit(value.as_list()[i], key, parent));
      path_.resize(length);
    }
    if (!value.is_map()) return {};
    for (const doc::MapEntry& entry : value.as_map()) {
      const std::string_view name = entry.key.as_string();
      PC_TRY(VisitString(name, {}, {}));
      doc::AppendStep(&path_, doc::PathStep(std::string(name)));
      const std::size_t place_length = place_.size();
      place_.append(place_.empty() ? "" : "/").append(name);
      PC_TRY(Visit(entry.value, name, key));
      place_.resize(place_length);
      path_.resize(length);
    }
    return {};
  }

 private:
  base::Result<void> Add(std::size_t memory) const {
    if (base::MayCompile(memory)) return {};
    return Exceeded(kSpecTakesTooMuchMemory);
  }

  base::Error Exceeded(const char* limit) const {
    return base::Error(base::ErrorCode::kResourceLimit, limit,
                       base::Shortened(path_, base::kLongestShownPath));
  }

  base::Result<void> VisitString(std::string_view text, std::string_view key,
                                 std::string_view parent) {
    std::string restored;
    if (patch_ != nullptr) text = restored = patch_->Restore(text);
    PC_TRY(Add(text.size() * kMemoryOfTextByte + MemoryOfField(place_, key, text)));
    if (is_classic_) PC_TRY(Add(MemoryOfVariables(variables::ScanText(text).pieces)));
    if (is_in_template_) PC_TRY(Add(MemoryOfPlaceholders(text)));
    if (is_classic_ && patch_ == nullptr && key == model::field::kJsonPatch)
      return VisitPatch(text);
    if (!is_classic_ && !is_in_template_ && parent == "template" && key == "value")
      return VisitTemplate(text);
    return {};
  }

  base::Result<void> VisitPatch(std::string_view text) {
    const MarkedPatch marked(text);
    patch_ = &marked;
    base::Result<void> result = VisitYaml(marked.text());
    patch_ = nullptr;
    return result;
  }

  base::Result<void> VisitTemplate(std::string_view text) {
    is_in_template_ = true;
    yaml::Splitter documents(text);
    for (yaml::Chunk chunk; documents.Next(&chunk).value_or(false);) PC_TRY(VisitYaml(chunk.text));
    is_in_template_ = false;
    return {};
  }

  // Charges the memory for embedded YAML. Invalid YAML is ignored here, because the loader reports
  // it.
  base::Result<void> VisitYaml(std::string_view text) {
    base::Arena arena;
    return Visit(yaml::Parse(text, arena).value_or({}), {}, {});
  }

  const bool is_classic_;
  const std::size_t memory_of_autogen_kinds_;
  std::string path_ = "spec";
  std::string place_;  // the keys of `path_`, in the form that model::RoleOfPlace takes
  const MarkedPatch* patch_ = nullptr;  // the patch whose YAML is being visited, or null
  bool is_in_template_ = false;
};

}  // namespace

base::Result<void> CheckSpecCost(const doc::Value& policy) {
  return SpecWalk(policy).Visit(doc::FieldAt(policy, "spec"), {}, {});
}

bool HasSameCost(const doc::Value& policy, const doc::Value& stored) {
  return doc::DataEqual(doc::FieldAt(policy, "spec"), doc::FieldAt(stored, "spec")) &&
         AutogenKindsOf(policy) == AutogenKindsOf(stored);
}

}  // namespace portcullis::engine
