#include "convert/repository/summary.h"

#include <algorithm>
#include <map>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "convert/repository/remaining.h"
#include "report/output.h"

namespace portcullis::convert {

std::string ConversionInventory(const Inputs& inputs, std::span<const Conversion> conversions) {
  std::string out;
  for (std::size_t i = 0; i < conversions.size(); ++i) {
    const Conversion& result = conversions[i];
    const std::string name = report::PrintableLine(KeyOfClassic(inputs.policies()[i]));
    if (!result.is_converted()) {
      out += (result.state == Conversion::State::kInvalid ? "invalid    " : "declined   ") + name +
             ": " + report::PrintableLine(result.problems[0].message) + "\n";
      continue;
    }
    out += "converted  " + name + ": " + base::Join(result.policies, ", ", [](const NewPolicy& p) {
             return p.kind + " " + p.name;
           });
    if (result.objects != 0)
      out += "; no difference on " + base::CountText(result.objects, "object", "objects");
    out += "\n";
    if (!result.unchecked.empty())
      out +=
          "           The search did not try " + result.unchecked + ". Test that part yourself.\n";
    for (const auto* lines : {&result.notes, &result.hand_over}) {
      for (const std::string& line : *lines) out += "           " + line + "\n";
    }
  }
  return out;
}

std::string ConversionNotes(const Inputs& inputs, std::span<const Conversion> conversions,
                            const Options& options, bool is_verbose) {
  constexpr std::size_t kMostNames = 8;
  std::map<DifferenceNote, std::vector<std::string>> affected;
  bool validates = false;
  for (std::size_t i = 0; i < conversions.size(); ++i) {
    const Conversion& result = conversions[i];
    if (!result.is_converted()) continue;
    validates = validates || std::ranges::any_of(result.policies, &NewPolicy::validates);
    for (const DifferenceNote& how : result.differences)
      affected[how].push_back(KeyOfClassic(inputs.policies()[i]));
  }
  std::string out;
  if (!options.keeps_tolerance)
    out +=
        "note       As you asked, updates of objects that already violate a rule are now denied\n";
  std::string brief;
  for (const auto& [how, names] : affected) {
    if (is_verbose || how.title.empty()) {
      out += "note       " + how.text + ": " + base::JoinSome(names, kMostNames) + "\n";
    } else {
      brief += "note       " + how.title + ": " + base::JoinSome(names, kMostNames) + ". See " +
               how.link + "\n";
    }
  }
  if (!brief.empty()) out += brief + "tip        -v shows the notes in full\n";
  if (validates && options.keeps_tolerance)
    out +=
        "tip        --deny-existing-violations shortens the expressions of enforced rules. An "
        "object "
        "that already violates such a rule can then not be updated until it complies\n";
  if (validates && !options.takes_values_literally)
    out +=
        "tip        --literal-values shortens the expressions for AnyIn and its relatives. A * in "
        "the "
        "checked object is then no wildcard, so a rule that forbids the verb delete admits the "
        "verb *\n";
  return out;
}

}  // namespace portcullis::convert
