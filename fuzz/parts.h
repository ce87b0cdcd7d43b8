#ifndef PORTCULLIS_FUZZ_PARTS_H_
#define PORTCULLIS_FUZZ_PARTS_H_

#include <array>
#include <cstdint>
#include <string_view>

// Splits a fuzzer's input at lines of "~~". Missing parts are empty.
inline std::array<std::string_view, 10> SplitParts(const std::uint8_t* data, std::size_t size) {
  constexpr std::string_view kSeparator = "\n~~\n";
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  std::array<std::string_view, 10> parts;
  for (std::string_view& part : parts) {
    part = rest.substr(0, rest.find(kSeparator));
    rest.remove_prefix(part.size() == rest.size() ? rest.size() : part.size() + kSeparator.size());
  }
  return parts;
}

#endif  // PORTCULLIS_FUZZ_PARTS_H_
