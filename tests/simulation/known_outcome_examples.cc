// Checks the bookkeeping of the known outcomes.

#include <cstddef>
#include <fstream>
#include <string>
#include <vector>

#include "example.h"
#include "known_outcomes.h"

namespace portcullis::simulation {
namespace {

void TheReadmeHasARowForEachKnownOutcome() {
  std::ifstream readme("tests/simulation/README.md");
  std::vector<std::string> rows;
  for (std::string line; std::getline(readme, line);) {
    if (line.starts_with("| `")) rows.push_back(line.substr(3, line.find('`', 3) - 3));
  }
  Expect(rows == std::vector<std::string>(kKnownOutcomeNames.begin(), kKnownOutcomeNames.end()));
}

void OnlyARareOutcomeIsTolerated() {
  Expect(!IsTooFrequent(3, 10) && !IsTooFrequent(20, 2000));
  Expect(IsTooFrequent(4, 300) && IsTooFrequent(21, 2000));
}

}  // namespace

void RunKnownOutcomeExamples() {
  TheReadmeHasARowForEachKnownOutcome();
  OnlyARareOutcomeIsTolerated();
}

}  // namespace portcullis::simulation
