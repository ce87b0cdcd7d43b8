#ifndef PORTCULLIS_BASE_FIND_TEXT_H_
#define PORTCULLIS_BASE_FIND_TEXT_H_

// Searches one text for another in linear time. Use these functions if both texts can come from a
// request: string_view::find compares the whole part at each position, which takes seconds for
// `aaa...b` in a megabyte of `aaa...`. They are pure and thread-safe.

#include <cstddef>
#include <string_view>

namespace portcullis::base {

// Returns the same result as text.find(part, from), in linear time.
std::size_t FindText(std::string_view text, std::string_view part, std::size_t from = 0);
// Returns the same result as text.rfind(part, from), in linear time.
std::size_t FindLastText(std::string_view text, std::string_view part, std::size_t from);

}  // namespace portcullis::base

#endif  // PORTCULLIS_BASE_FIND_TEXT_H_
