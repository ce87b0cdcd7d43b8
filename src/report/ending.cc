#include "report/ending.h"

#include <algorithm>
#include <cstdint>

#include "base/count_text.h"
#include "base/join.h"
#include "report/findings.h"
#include "report/output.h"

namespace portcullis::report {
namespace {

doc::Value CountValue(std::size_t count) {
  return doc::Value::Int(static_cast<std::int64_t>(count));
}

}  // namespace

bool Ending::has_other_causes() const {
  return std::ranges::any_of(causes, [](const Cause& cause) { return cause.name != "findings"; });
}

std::vector<std::pair<std::string_view, std::size_t>> Ending::Counts() const {
  return {{"exitStatus", static_cast<std::size_t>(status())},
          {"errors", errors},
          {"checkedObjects", checked_objects},
          {"uncheckedObjects", unchecked_objects},
          {"uncheckedInputs", unchecked_inputs},
          {"checkedWorkloads", checked_workloads}};
}

std::string CoverageText(const Ending& ending) {
  std::string out = base::CountText(ending.checked_workloads, "workload", "workloads") + " among " +
                    base::CountText(ending.checked_objects, "object", "objects") + " checked, " +
                    std::to_string(ending.unchecked_objects) + " unchecked";
  if (ending.unchecked_inputs != 0)
    out += "; " + base::CountText(ending.unchecked_inputs, "input", "inputs") + " unchecked";
  return out;
}

std::string Headline(const Ending& ending) {
  return "exit status " + std::to_string(ending.status()) + (ending.causes.empty() ? "" : ": ") +
         base::Join(ending.causes, "; ", [](const Cause& cause) { return cause.text; });
}

std::string ClosingLines(const Ending& ending) {
  std::string out;
  for (const Cause& cause : ending.causes) {
    out += out.empty() ? "exit status " + std::to_string(cause.status) + ": " : "also: ";
    out += cause.text;
    const std::size_t more = cause.count - std::min(cause.count, cause.examples.size());
    // The errors have already been printed in full, so name only the first one here.
    if (cause.name == "errors") {
      if (!cause.examples.empty())
        out += (cause.count == 1 ? ": " : ", first: ") + cause.examples.front();
      out += '\n';
      continue;
    }
    out += '\n';
    for (const std::string& example : cause.examples) out += "    " + PrintableLine(example) + "\n";
    if (more != 0 && !cause.examples.empty())
      out += "    and " + std::to_string(more) + " more (-v lists them)\n";
  }
  return ending.hint.empty() ? out : out + ending.hint + "\n";
}

std::string EndingText(const Ending& ending) {
  return (ending.causes.empty() ? Headline(ending) + "\n" : ClosingLines(ending)) +
         CoverageText(ending);
}

doc::Value EndingDocument(base::Arena& arena, const Ending& ending) {
  Members out;
  for (const auto& [name, count] : ending.Counts()) out.Add(name, CountValue(count));
  std::vector<doc::Value> causes;
  for (const Cause& cause : ending.causes) {
    const std::vector<std::string_view> examples(cause.examples.begin(), cause.examples.end());
    Members item;
    item.Add("cause", cause.name);
    item.Add("count", CountValue(cause.count));
    item.Add("message", cause.text);
    item.Add("examples", TextsDocument(arena, examples));
    causes.push_back(item.Build(arena));
  }
  out.Add("causes", doc::MakeList(arena, causes));
  return out.Build(arena);
}

}  // namespace portcullis::report
