#include "cli/args/command.h"

#include <algorithm>

#include "base/join.h"

namespace portcullis::cli {
namespace {

// Splits a part of a flag's declaration, such as "-r,--resource" or "on|off", at `separator`.
std::vector<std::string> SpecParts(std::string_view text, char separator) {
  std::vector<std::string> parts(1);
  for (const char c : text) {
    if (c == separator) {
      parts.emplace_back();
    } else {
      parts.back() += c;
    }
  }
  return parts;
}

}  // namespace

Flag::Flag(std::string_view title, std::string_view spec, Target to, std::string text)
    : group(title), target(std::move(to)), help(std::move(text)) {
  const std::size_t blank = spec.find(' ');
  names = SpecParts(spec.substr(0, blank), ',');
  if (!names.front().starts_with('-')) {
    argument = names.front();
    names.erase(names.begin());
  }
  if (blank != std::string_view::npos) value = spec.substr(blank + 1);
  if (value.contains('|')) choices = SpecParts(value, '|');
  if (const std::string usual = ValueText(); !usual.empty() && !help.contains("(default"))
    help += " (default: " + usual + ")";
}

std::string Flag::ValueText() const {
  constexpr std::size_t kMebibyte = std::size_t{1} << 20U;
  if (const auto* text = std::get_if<std::string*>(&target)) return **text;
  if (const auto* on = std::get_if<bool*>(&target)) return **on ? "true" : "";
  if (const auto* number = std::get_if<int*>(&target))
    return **number == 0 ? "" : std::to_string(**number);
  const auto* size = std::get_if<std::size_t*>(&target);
  if (size == nullptr || **size == 0) return {};
  return value == "SIZE" ? std::to_string(**size / kMebibyte) + "MiB" : std::to_string(**size);
}

Flag& Flag::OneOf(std::vector<std::string> words) {
  choices = std::move(words);
  help += ". Values: " + base::Join(choices);
  return *this;
}

Flag& FlagGroup::Add(std::string_view spec, Flag::Target target, std::string help) const {
  return flags_.emplace_back(title_, spec, std::move(target), std::move(help));
}

Flag& FlagGroup::AddInput(std::string_view spec, Args& args, pipeline::InputMember member,
                          std::string help) const {
  const auto as_target = [](auto* paths) { return Flag::Target(paths); };
  Flag& flag = Add(spec, std::visit(as_target, member(args)), std::move(help));
  flag.input = member;
  return flag;
}

Command::Command(About about, std::string typed) : About(std::move(about)), path(std::move(typed)) {
  Group().Add("-h,--help", [] {}, "show the common flags, or with --help all");
}

Command& Command::Add(About about) {
  std::string typed = path + " " + std::string(about.name);
  Command& added = commands.emplace_back(std::move(about), std::move(typed));
  added.heading = next_heading;
  return added;
}

const Flag* Command::Find(std::string_view flag) const {
  const auto found = std::ranges::find_if(flags, [flag](const Flag& known) {
    return known.argument == flag || std::ranges::count(known.names, flag) != 0;
  });
  return found == flags.end() ? nullptr : &*found;
}

bool Command::IsGiven(std::string_view flag) const {
  const Flag* found = Find(flag);
  return found != nullptr && found->is_given;
}

void Command::Refuse(std::initializer_list<std::string_view> refused, std::string_view reason,
                     Parsed& parsed) const {
  for (const std::string_view flag : refused) {
    if (parsed.refused.empty() && IsGiven(flag)) parsed.refused = std::string(flag).append(reason);
  }
}

}  // namespace portcullis::cli
