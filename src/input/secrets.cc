#include "input/secrets.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "base/find_text.h"
#include "base/strings.h"
#include "base/work_meter.h"
#include "doc/path.h"
#include "go/encoding.h"
#include "json/json.h"

namespace portcullis::input {
namespace {

using doc::Value;

constexpr std::string_view kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";
constexpr std::size_t kStart = 3;     // bytes by which texts are found
constexpr std::size_t kMinPlain = 4;  // shorter values are replaced between quotes only
constexpr std::size_t kMinPart = 16;  // bytes of a longer value that give it away
constexpr std::size_t kMinLine = 8;   // shorter parts of a value are structure: `}`, `proxy`
// Bytes and comparisons for one resource.
constexpr std::size_t kMaxFollowed = std::size_t{256} << 20;
// A unit of the work meter counts as this many of them, so following takes under a second.
constexpr std::size_t kFollowedPerUnit = 4;
// The work to mask one text. It takes more only if very many values begin as its words do.
constexpr std::uint64_t kWorkOfText = 200'000;
constexpr std::uint64_t kWorkOfByte = 32;
constexpr int kMaxObjectDepth = 64;     // of objects that hold Secrets
constexpr int kMaxAnnotationDepth = 4;  // of objects in annotations in objects ...

bool IsSecret(const Value& value) { return value.is_map() && value.StringAt("kind") == "Secret"; }

// An object with a name of its own holds no Secrets, and need not be searched.
bool IsOtherObject(const Value& value) {
  if (!value.is_map() || value.StringAt("kind").empty()) return false;
  const Value* name = doc::LookupKeys(value, {"metadata", "name"});
  return name != nullptr && name->is_string();
}

std::uint32_t StartOf(std::string_view text) {
  return static_cast<unsigned char>(text[0]) |
         (static_cast<std::uint32_t>(static_cast<unsigned char>(text[1])) << 8U) |
         (static_cast<std::uint32_t>(static_cast<unsigned char>(text[2])) << 16U);
}

std::size_t SameStart(std::string_view a, std::string_view b) {
  const std::size_t most = std::min(a.size(), b.size());
  return static_cast<std::size_t>(std::mismatch(a.begin(), a.begin() + most, b.begin()).first -
                                  a.begin());
}

// These stand in every other message.
bool SaysNothing(std::string_view value) {
  return value.empty() || value == "true" || value == "false" || value == "null";
}

bool IsWordByte(char c) { return base::IsAlnum(c) || static_cast<unsigned char>(c) >= 0x80U; }

template <typename Take>
void ForEachWord(std::string_view text, Take&& take) {
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = at;
    while (end < text.size() && IsWordByte(text[end])) ++end;
    if (end > at) take(text.substr(at, end - at));
    at = end + 1;
  }
}

bool IsWithin(std::string_view path, std::string_view member) {
  return path.starts_with(member) &&
         (path.size() == member.size() || path[member.size()] == '.' || path[member.size()] == '[');
}

}  // namespace

void SecretMask::Add(std::string text, Shown shown, bool within) {
  const auto [at, is_new] = texts_.shown.try_emplace(std::move(text), std::move(shown));
  if (is_new && within) texts_.by_start[StartOf(at->first)].push_back(&*at);
}

void SecretMask::AddValue(std::string_view value) {
  if (SaysNothing(value)) return;
  const Shown hidden{std::string(kMasked), true};
  std::string quoted = json::ToString(Value::String(value));
  if (value.size() < kMinPlain) {
    Add(std::move(quoted), hidden, true);
    // `1` is too little to be recognised even where it stands alone.
    if (value.size() > 1) Add(std::string(value), hidden, false);
    return;
  }
  quoted = quoted.substr(1, quoted.size() - 2);
  if (quoted != value) Add(std::move(quoted), hidden, true);
  Add(std::string(value), hidden, true);
}

// A value and the parts that a policy is likely to take out of it.
void SecretMask::AddDecoded(std::string_view value) {
  AddValue(value);
  if (value.starts_with('{') || value.starts_with('[')) {
    base::Arena arena;
    const auto document = json::Parse(value, arena);
    std::vector<Value> open;
    if (document.ok()) open.push_back(*document);
    while (!open.empty()) {
      const Value next = open.back();
      open.pop_back();
      if (next.is_list()) {
        open.insert(open.end(), next.as_list().begin(), next.as_list().end());
      } else if (next.is_map()) {
        for (const doc::MapEntry& entry : next.as_map()) open.push_back(entry.value);
      } else if (next.is_string() && next.size() >= kMinLine) {
        AddValue(next.as_string());
        // `auth` of a registry is user and password in base64.
        if (const auto inner = go::Base64Decode(next.as_string()); inner.ok()) AddValue(*inner);
      }
    }
    return;
  }
  if (value.find('\n') == std::string_view::npos) return;
  for (std::size_t at = 0; at < value.size();) {
    const std::size_t end = std::min(value.find('\n', at), value.size());
    std::string_view line = value.substr(at, end - at);
    while (!line.empty() && (line.front() == ' ' || line.front() == '\t')) line.remove_prefix(1);
    while (!line.empty() && (line.back() == ' ' || line.back() == '\r')) line.remove_suffix(1);
    if (line.size() >= kMinLine) AddValue(line);
    at = end + 1;
  }
}

void SecretMask::AddSecret(const Value& secret, int depth) {
  const Value* metadata = doc::Member(secret, "metadata");
  // Tokens of service accounts hold the name of their namespace, which is no secret.
  const auto is_public = [&](std::string_view value) {
    return metadata != nullptr &&
           (value == metadata->StringAt("name") || value == metadata->StringAt("namespace"));
  };
  for (const std::string_view member : {"data", "stringData"}) {
    const Value* values = doc::Member(secret, member);
    if (values == nullptr || !values->is_map()) continue;
    for (const doc::MapEntry& entry : values->as_map()) {
      if (!entry.value.is_string()) {
        AddValue(json::ToString(entry.value));  // a mistake that error texts may quote
        continue;
      }
      const std::string_view text = entry.value.as_string();
      if (member == "data") {
        const auto decoded = go::Base64Decode(text);
        if (decoded.ok() && is_public(*decoded)) continue;
        AddValue(text);
        if (decoded.ok()) AddDecoded(*decoded);
      } else if (!is_public(text)) {
        AddValue(go::Base64Encode(text));
        AddDecoded(text);
      }
    }
  }
  const Value* applied = doc::LookupKeys(secret, {"metadata", "annotations", kLastApplied});
  if (applied == nullptr || !applied->is_string() || depth >= kMaxAnnotationDepth) return;
  base::Arena arena;
  const auto before = json::Parse(applied->as_string(), arena);
  if (before.ok() && before->is_map()) AddSecret(*before, depth + 1);
}

void SecretMask::Collect(const Value& value, int depth) {
  if (!is_on_ || depth > kMaxObjectDepth) return;
  if (IsSecret(value)) {
    AddSecret(value, 0);
  } else if (value.is_map() && value.StringAt("kind") == "SecretList") {
    // Its items need not name their kind.
    for (const Value& item : doc::Items(value, "items")) AddSecret(item, 0);
  } else if (IsOtherObject(value)) {
    return;
  } else if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) Collect(entry.value, depth + 1);
  } else if (value.is_list()) {
    for (const Value& item : value.as_list()) Collect(item, depth + 1);
  }
}

// What is known of `text` from `at` on; of several texts the longest.
SecretMask::Match SecretMask::MatchAt(std::string_view text, std::size_t at) const {
  const auto found = texts_.by_start.find(StartOf(text.substr(at)));
  if (found == texts_.by_start.end()) return {};
  const std::string_view rest = text.substr(at);
  Match best;
  for (const Texts::value_type* entry : found->second) {
    const auto& [known, shown] = *entry;
    const std::size_t same = SameStart(known, rest);
    if (!base::CountWork(1 + same / base::kBytesPerUnit)) break;
    if (same <= best.length) continue;
    if (same == known.size()) {
      best = {same, shown.text};
    } else if (rest.substr(same).starts_with("...") || (shown.is_value && same >= kMinPart)) {
      // Only a part of it is there; what it shares with what is shown may stay.
      const std::size_t open = SameStart(known, shown.text);
      if (open < same) best = {same, shown.text.substr(0, open) + std::string(kMasked)};
    }
  }
  // A part may end within a character.
  while (best.length != 0 && best.length < rest.size() &&
         (static_cast<unsigned char>(rest[best.length]) & 0xC0U) == 0x80U) {
    ++best.length;
  }
  return best;
}

void SecretMask::Mask(std::string* text) const {
  if (empty() || text->empty()) return;
  if (texts_.lost) {
    *text = kMasked;
    return;
  }
  if (const auto whole = texts_.shown.find(*text); whole != texts_.shown.end()) {
    *text = whole->second.text;
    return;
  }
  const base::WorkAllowance allowance(kWorkOfText + kWorkOfByte * text->size());
  std::string out;
  std::size_t done = 0;  // bytes of `text` that `out` accounts for
  for (std::size_t at = 0; at + kStart <= text->size();) {
    const Match match = MatchAt(*text, at);
    if (!base::CountWork(1)) {
      *text = kMasked;  // what has not been searched may hold a value
      return;
    }
    if (match.length == 0) {
      ++at;
      continue;
    }
    out.append(*text, done, at - done);
    out += match.shown;
    at += match.length;
    done = at;
  }
  if (done == 0) return;
  out.append(*text, done);
  *text = std::move(out);
}

// ---- what becomes of values ---------------------------------------------------------------------

// The arguments of a function: what they show of Secrets, and what they hold beside that.
struct SecretMask::Given {
  struct Hidden {
    std::string_view text;
    std::string shown;
  };
  std::vector<Hidden> hidden;
  bool object = false;  // an object that was made of a value
  std::vector<std::string> open;
  std::unordered_set<std::string_view> open_words;  // of `open`
  std::unordered_map<std::uint32_t, std::vector<const Hidden*>> by_start;

  bool HoldsSecrets() const { return object || !hidden.empty(); }
  void AddOpen(std::string text) { open.push_back(std::move(text)); }
  // To be called once, when all is there.
  void Index() {
    constexpr std::uint64_t kWorkOfWord = 4;
    for (const std::string& text : open) {
      ForEachWord(text, [&](std::string_view word) {
        if (base::CountWork(kWorkOfWord)) open_words.insert(word);
      });
    }
    // The longest first, for one may stand in another.
    std::ranges::sort(hidden, [](const Hidden& a, const Hidden& b) {
      return std::pair(a.text.size(), a.text) > std::pair(b.text.size(), b.text);
    });
    const auto [first, last] = std::ranges::unique(hidden, {}, &Hidden::text);
    hidden.erase(first, last);
    for (const Hidden& item : hidden) {
      if (!item.text.empty()) by_start[KeyOf(item.text, kStart)].push_back(&item);
    }
  }
  // The hidden text that stands at `at`.
  const Hidden* Find(std::string_view text, std::size_t at) const {
    for (std::size_t size = std::min(kStart, text.size() - at); size != 0; --size) {
      const auto bucket = by_start.find(KeyOf(text.substr(at), size));
      if (bucket == by_start.end()) continue;
      for (const Hidden* item : bucket->second) {
        const std::size_t same = SameStart(item->text, text.substr(at));
        if (!base::CountWork(1 + same / base::kBytesPerUnit)) return nullptr;
        if (same != item->text.size()) continue;
        // One letter may be any.
        const std::size_t end = at + item->text.size();
        const bool is_word = (at == 0 || !IsWordByte(text[at - 1])) &&
                             (end == text.size() || !IsWordByte(text[end]));
        if (item->text.size() >= kMinPlain || is_word) return item;
      }
    }
    return nullptr;
  }
  // Of at most `most` first bytes, and how many these are.
  static std::uint32_t KeyOf(std::string_view text, std::size_t most) {
    const std::size_t size = std::min(text.size(), most);
    std::uint32_t key = static_cast<std::uint32_t>(size);
    for (std::size_t i = 0; i < size; ++i) key = key << 8U | static_cast<unsigned char>(text[i]);
    return key;
  }
  bool IsOpen(std::string_view word) const {
    if (open_words.contains(word)) return true;
    constexpr std::size_t kMaxSearched = 64;  // texts: beyond that whole words only
    return open.size() <= kMaxSearched && std::ranges::any_of(open, [&](const std::string& text) {
             return base::CountWork(1 + text.size() / base::kBytesPerUnit) &&
                    base::FindText(text, word) != std::string::npos;
           });
  }
};

namespace {

// Calls `take(text, is_error)` for each text in a value, and `number` for each number in a
// container.
template <typename Take, typename Number, typename Object>
void ForEachText(const Value& value, Take&& take, Number&& number, Object&& object) {
  std::vector<Value> open = {value};
  constexpr std::uint64_t kWorkOfValue = 16;
  while (!open.empty() && base::CountWork(kWorkOfValue)) {
    const Value next = open.back();
    open.pop_back();
    switch (next.tag()) {
      case doc::Tag::kString:
      case doc::Tag::kBytes:
        take(next.as_string(), false);
        break;
      case doc::Tag::kError:
        take(next.error()->message, true);
        break;
      case doc::Tag::kList:
        open.insert(open.end(), next.as_list().begin(), next.as_list().end());
        break;
      case doc::Tag::kMap:
        for (const doc::MapEntry& entry : next.as_map()) open.push_back(entry.value);
        break;
      case doc::Tag::kOptional:
        if (next.has_value()) open.push_back(next.held());
        break;
      case doc::Tag::kHost:
        object(next.host());
        break;
      case doc::Tag::kInt:
      case doc::Tag::kUint:
      case doc::Tag::kDouble:
        number(next);
        break;
      default:
        break;
    }
  }
}

}  // namespace

void SecretMask::Follow(std::span<const Value> given, const Value& made) {
  const bool may_show = made.is_string() || made.is_list() || made.is_map() || made.is_error() ||
                        made.tag() == doc::Tag::kBytes || made.tag() == doc::Tag::kOptional ||
                        made.tag() == doc::Tag::kHost;
  if (empty() || !may_show || texts_.lost) return;
  texts_.followed += doc::Weight(made, kMaxFollowed);
  for (const Value& value : given) texts_.followed += doc::Weight(value, kMaxFollowed);
  if (texts_.followed > kMaxFollowed) {
    texts_.lost = true;
    return;
  }
  const base::WorkAllowance allowance((kMaxFollowed - texts_.followed) / kFollowedPerUnit);
  // An interrupted search may have missed a value.
  const absl::Cleanup account = [&] {
    texts_.followed += allowance.used() * kFollowedPerUnit;
    texts_.lost = allowance.has_refused();
  };
  Given all;
  for (const Value& value : given) {
    ForEachText(
        value,
        [&](std::string_view text, bool) {
          std::string shown = Masked(std::string(text));
          if (shown != text) {
            all.AddOpen(shown);
            all.hidden.push_back({text, std::move(shown)});
          } else {
            all.AddOpen(std::move(shown));
          }
        },
        [&](const Value& number) { all.AddOpen(json::ToString(number)); },
        [&](const void* object) { all.object = all.object || texts_.objects.contains(object); });
  }
  if (!all.HoldsSecrets()) return;
  all.Index();
  ForEachText(
      made, [&](std::string_view text, bool is_error) { FollowText(all, text, is_error); },
      [&](const Value& number) {
        const std::string text = json::ToString(number);
        if (text.size() >= kMinPlain && !all.IsOpen(text)) AddMade(text, std::string(kMasked));
      },
      [&](const void* object) { texts_.objects.insert(object); });
}

// Takes the arguments out of a text that was made of them. If something is left that is in none of
// the open ones, it was made of a value.
void SecretMask::FollowText(const Given& given, std::string_view text, bool is_error) {
  if (SaysNothing(text) || texts_.shown.contains(std::string(text))) return;
  std::string shown;
  std::size_t done = 0;
  bool all_open = true;
  const auto keep = [&](std::size_t end) {
    const std::string_view rest = text.substr(done, end - done);
    if (!is_error) {
      ForEachWord(rest, [&](std::string_view word) { all_open = all_open && given.IsOpen(word); });
    }
    shown += rest;
  };
  for (std::size_t at = 0; at < text.size();) {
    const Given::Hidden* const found = given.Find(text, at);
    if (!base::CountWork(1)) return;
    if (found == nullptr) {
      ++at;
      continue;
    }
    keep(at);
    shown += found->shown;
    at += found->text.size();
    done = at;
  }
  keep(text.size());
  if (!all_open) shown = kMasked;
  if (shown != text) AddMade(text, std::move(shown));
}

void SecretMask::AddMade(std::string_view text, std::string shown) {
  const std::string quoted = json::ToString(Value::String(text));
  if (text.size() >= kMinLine) {
    const std::string inner = quoted.substr(1, quoted.size() - 2);
    if (inner != text) Add(inner, {shown, false}, true);
    Add(std::string(text), {std::move(shown), false}, true);
    return;
  }
  // So little stands in other texts, too.
  Add(quoted, {shown, false}, true);
  Add(std::string(text), {std::move(shown), false}, false);
}

void SecretMask::MaskMember(std::string_view kind, std::string_view path,
                            std::string* value) const {
  if (!is_on_ || value->empty()) return;
  const bool is_secret = kind == "Secret" && *value != "\"\"" && *value != "null" &&
                         (path.empty() || IsWithin(path, "data") || IsWithin(path, "stringData") ||
                          path == "metadata" || path == "metadata.annotations" ||
                          path.find(kLastApplied) != std::string_view::npos);
  if (is_secret) {
    *value = kMasked;
  } else {
    Mask(value);
  }
}

Value SecretMask::MaskObject(const Value& object, base::Arena& arena) const {
  if (!is_on_) return object;
  const auto hidden = [&](const Value& map, auto&& is_hidden) {
    std::vector<doc::MapEntry> entries(map.as_map().begin(), map.as_map().end());
    for (doc::MapEntry& entry : entries) {
      if (is_hidden(entry.key.as_string())) entry.value = Value::String(kMasked);
    }
    return doc::MakeMap(arena, entries);
  };
  if (object.is_list()) {
    std::vector<Value> items;
    for (const Value& item : object.as_list()) items.push_back(MaskObject(item, arena));
    return doc::MakeList(arena, items);
  }
  if (!object.is_map()) return object;
  std::vector<doc::MapEntry> entries(object.as_map().begin(), object.as_map().end());
  const bool is_secret = IsSecret(object);
  for (doc::MapEntry& entry : entries) {
    const std::string_view key = entry.key.as_string();
    if (!is_secret) {
      entry.value = MaskObject(entry.value, arena);
    } else if ((key == "data" || key == "stringData") && entry.value.is_map()) {
      entry.value = hidden(entry.value, [](std::string_view) { return true; });
    } else if (key == "metadata" && doc::LookupKeys(entry.value, {"annotations", kLastApplied})) {
      std::vector<doc::MapEntry> members(entry.value.as_map().begin(), entry.value.as_map().end());
      for (doc::MapEntry& member : members) {
        if (member.key.as_string() != "annotations") continue;
        member.value =
            hidden(member.value, [](std::string_view name) { return name == kLastApplied; });
      }
      entry.value = doc::MakeMap(arena, members);
    }
  }
  return doc::MakeMap(arena, entries);
}

}  // namespace portcullis::input
