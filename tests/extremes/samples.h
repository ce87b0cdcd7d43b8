#ifndef PORTCULLIS_TESTS_EXTREMES_SAMPLES_H_
#define PORTCULLIS_TESTS_EXTREMES_SAMPLES_H_

// The extreme values of each type, and the argument lists that are made of them. The values live
// until the program ends. One thread.

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::extremes {

struct Sample {
  std::string text;  // a literal, or in <> the description of a value that has none
  doc::Value value;  // built in an arena, like the result of a function
  bool is_large = false;
  bool is_common = false;  // one of the few that meet each other even if they are large

  bool has_literal() const { return !text.starts_with('<'); }
};
using Samples = std::vector<Sample>;
using Arguments = std::vector<const Sample*>;

// The size of a large value in bytes: 128 KiB, or PORTCULLIS_EXTREME_BYTES.
std::size_t LargeBytes();
base::Arena& SampleArena();

// The literals of these are JSON, which CEL reads too.
const Samples& Strings();
const Samples& Integers();
const Samples& Doubles();
Samples ListsOf(const Samples& items);
const Samples& AnyLists();
const Samples& Maps();
// Values of every JSON type.
const Samples& Anything();
// One value of each JSON type, for parameters that expect another type.
const Samples& WrongTypes();

Samples Joined(std::initializer_list<Samples> parts);

// Calls `visit` with argument lists that have each value in each position, and in which any two
// small values meet, and any two common ones. Other arguments are small common values, drawn with a
// fixed seed.
void ForEachPair(const std::vector<Samples>& parameters,
                 const std::function<void(const Arguments&)>& visit);
// Calls `visit` with argument lists of literals, which have each literal in each position.
void ForEachLiteral(const std::vector<Samples>& parameters,
                    const std::function<void(const Arguments&)>& visit);

std::vector<std::string> TextsOf(const Arguments& arguments);

}  // namespace portcullis::extremes

#endif  // PORTCULLIS_TESTS_EXTREMES_SAMPLES_H_
