#include "world/environments_of_files.h"

#include <set>
#include <string>
#include <string_view>

#include "input/source_names.h"
#include "world/environment_names.h"
#include "world/places.h"

namespace portcullis::world {

bool MayNameSeveralEnvironments(const FileNames& files,
                                const std::vector<input::DocumentStream*>& streams) {
  if (files.empty()) return false;
  std::set<std::string_view> names;
  AddEnvironmentsOfPath(AbsoluteName("."), names);
  for (const std::string& file : files) AddEnvironmentsOfPath(input::RenderedSource(file), names);
  if (names.empty()) return false;
  for (const input::DocumentStream* stream : streams) {
    for (const input::InputFile& file : stream->files()) {
      if (names.size() > 1) return true;
      if (file.path == "-") return true;  // its documents may name their own files
      AddEnvironmentsOfPath(input::RenderedSource(file.path), names);
    }
  }
  return names.size() > 1;
}

}  // namespace portcullis::world
