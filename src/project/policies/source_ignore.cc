#include "project/policies/source_ignore.h"

#include <cstddef>

#include "base/strings.h"
#include "project/system/paths.h"

namespace portcullis::project {

SourceIgnore::Rules SourceIgnore::RulesIn(std::string_view text) {
  Rules rules;
  for (const std::string_view line : base::SplitNonEmpty(text, '\n'))
    rules.emplace_back().AddLine(line);
  return rules;
}

bool SourceIgnore::LeavesOut(const std::string& file) {
  if (root_.empty() || !file.starts_with(root_ + "/")) return false;
  bool is_ignored = false;
  // Applies the rules of the directory whose name ends at the offset `end` of `file`.
  const auto apply = [&](const Rules& rules, std::size_t end) {
    const std::string_view path = std::string_view(file).substr(end + 1);
    for (const IgnoreRules& rule : rules) {
      IgnoreRules::Verdict verdict = rule.Judge(path, /*is_folder=*/false);
      for (std::size_t at = path.find('/');
           at != std::string_view::npos && verdict == IgnoreRules::Verdict::kNone;
           at = path.find('/', at + 1))
        verdict = rule.Judge(path.substr(0, at), /*is_folder=*/true);
      if (verdict != IgnoreRules::Verdict::kNone)
        is_ignored = verdict == IgnoreRules::Verdict::kIgnored;
    }
  };
  for (std::size_t end = root_.size(); end != std::string::npos; end = file.find('/', end + 1)) {
    const auto [known, is_new] = by_file_.try_emplace(file.substr(0, end) + "/.sourceignore");
    if (is_new) known->second = RulesIn(FileText(known->first));
    apply(known->second, end);
  }
  apply(of_source_, root_.size());
  return is_ignored;
}

}  // namespace portcullis::project
