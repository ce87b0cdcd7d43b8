#ifndef PORTCULLIS_VARIABLES_PROGRAM_H_
#define PORTCULLIS_VARIABLES_PROGRAM_H_

// What a Template renders: the document without holes, and for each part of it that has some, how
// it is made. Parts without holes have no node, so that they cost nothing. Internal to this folder.

#include <cstdint>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "variables/hole.h"
#include "variables/template.h"

namespace portcullis::variables {

inline constexpr std::uint32_t kNoNode = 0xFFFFFFFFU;
inline constexpr std::size_t kMaxHoles = 10'000;

struct TemplateNode {
  enum class Kind : std::uint8_t { kHole, kText, kList, kMap };
  // Text that stays, or a hole.
  struct Segment {
    std::string_view text;
    const HoleCode* hole = nullptr;
  };
  // A member that has holes.
  struct Child {
    std::uint32_t at = 0;  // in the list or map
    std::uint32_t key = kNoNode;
    std::uint32_t value = kNoNode;
  };

  Kind kind = Kind::kText;
  bool has_key_holes = false;
  bool is_embedded = false;  // texts: their holes stand in a longer string
  // With holes in keys: the entries in the order of their keys.
  std::vector<std::uint32_t> order;
  doc::Value document;            // the part, as it is without filling
  std::vector<Segment> segments;  // kText; one for kHole
  std::vector<Child> children;    // kMap: in the order of the keys
  std::string path;               // texts: for messages
};

struct TemplateProgram {
  doc::Value document;
  bool is_url = false;
  std::uint32_t root = kNoNode;
  std::vector<TemplateNode> nodes;
  std::list<HoleCode> codes;  // they never move, and an empty list allocates nothing
  std::vector<Hole> holes;
  std::vector<std::string> unterminated;
  // Why there is never a document: a reference leads nowhere, or the document is too large.
  std::string error;
  std::string error_expression;
  std::string error_path;
};

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_PROGRAM_H_
