#include "exe/loaded_image.h"

#include <cstddef>
#include <cstdio>
#include <cstring>
#include <span>
#include <string_view>

#ifdef __APPLE__
#include <dlfcn.h>
#else
#include <link.h>
#endif

namespace portcullis::exe {

#ifdef __APPLE__

LoadedImage FindLoadedImage() {
  Dl_info info{};
  ::dladdr(reinterpret_cast<const void*>(&FindLoadedImage), &info);
  return {.load_address = reinterpret_cast<std::uintptr_t>(info.dli_fbase)};
}

#else

namespace {

// Returns the bytes of the build ID in an ELF note segment, or an empty view if the segment has
// none.
std::string_view BuildIdAmong(std::string_view notes) {
  const auto padded = [](std::size_t size) { return (size + 3) / 4 * 4; };
  ElfW(Nhdr) header{};
  while (notes.size() >= sizeof header) {
    std::memcpy(&header, notes.data(), sizeof header);
    const std::size_t content = sizeof header + padded(header.n_namesz);
    const std::size_t end = content + padded(header.n_descsz);
    if (end > notes.size()) break;
    if (header.n_type == NT_GNU_BUILD_ID && notes.substr(sizeof header).starts_with("GNU"))
      return notes.substr(content, header.n_descsz);
    notes.remove_prefix(end);
  }
  return {};
}

// The callback for dl_iterate_phdr. It fills in the LoadedImage at `out`.
int ReadFirstImage(dl_phdr_info* info, std::size_t /*size*/, void* out) {
  LoadedImage& image = *static_cast<LoadedImage*>(out);
  image.load_address = info->dlpi_addr;
  for (const auto& segment : std::span(info->dlpi_phdr, info->dlpi_phnum)) {
    if (segment.p_type != PT_NOTE) continue;
    const auto* notes = reinterpret_cast<const char*>(info->dlpi_addr + segment.p_vaddr);
    const std::string_view id = BuildIdAmong({notes, segment.p_memsz});
    for (std::size_t i = 0; i < id.size() && i < image.build_id.size() / 2; ++i)
      std::snprintf(&image.build_id[2 * i], 3, "%02x", static_cast<unsigned char>(id[i]));
  }
  return 1;  // stop here: the first image is the executable
}

}  // namespace

LoadedImage FindLoadedImage() {
  LoadedImage image;
  ::dl_iterate_phdr(ReadFirstImage, &image);
  return image;
}

#endif

}  // namespace portcullis::exe
