#ifndef PORTCULLIS_EXE_LOADED_IMAGE_H_
#define PORTCULLIS_EXE_LOADED_IMAGE_H_

// Holds the load address and build ID, which are needed to look up an address of the running
// executable in its symbol file.

#include <array>
#include <cstdint>

namespace portcullis::exe {

struct LoadedImage {
  std::uintptr_t load_address = 0;
  std::array<char, 65> build_id = {"unknown"};  // hexadecimal digits, and a null byte
};

LoadedImage FindLoadedImage();

}  // namespace portcullis::exe

#endif  // PORTCULLIS_EXE_LOADED_IMAGE_H_
