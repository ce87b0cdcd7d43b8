// Scripts that complete command lines, made from the declarations. Each finds out which
// command the words so far name, and then offers what may follow: commands, options with their
// help, and the values of an option. Where none of these fit, the shell offers files.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/join.h"
#include "cli/args/parser.h"

namespace portcullis::cli {
namespace {

struct Choice {
  std::string word;
  std::string help;
};

struct OptionChoice {
  const Flag& flag;
  std::vector<std::string> values;  // empty: any
  bool takes_files;
};

// What may follow a command.
struct Place {
  std::string path;  // its words, such as "cel eval"; empty at the beginning of the line
  std::vector<Choice> words;
  std::vector<OptionChoice> options;
};

std::string Quoted(std::string_view text) {
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

void Collect(const Command& command, const std::string& path, std::vector<Place>& places) {
  Place place{path, {}, {}};
  for (const Command& inner : command.commands)
    place.words.push_back({std::string(inner.name), std::string(inner.summary)});
  for (const Flag& flag : command.flags) {
    if (flag.names.empty()) {
      for (const std::string& value : flag.choices) place.words.push_back({value, {}});
    } else if (&flag == command.Find("--output")) {
      place.options.push_back({flag, command.formats, true});
    } else if (flag.group != kHiddenGroup) {
      place.options.push_back({flag, flag.choices, flag.choices.empty()});
    }
  }
  places.push_back(std::move(place));
  for (const Command& inner : command.commands) {
    // Behind `help` come the commands, as at the beginning.
    if (inner.name != "help") Collect(inner, inner.path.substr(inner.path.find(' ') + 1), places);
  }
}

// For `case`, which compares the command so far and the next word: `" apply"|"cel eval"`.
std::string Paths(const std::vector<Place>& places, std::string_view separator) {
  std::vector<std::string> out;
  for (const Place& place : places) {
    const bool is_inner = place.path.find(' ') != std::string::npos;
    if (!place.path.empty())
      out.push_back('"' + std::string(is_inner ? "" : " ") + place.path + '"');
  }
  return base::Join(out, separator);
}

// The branches of a `case` over the command and the option before the word: `before` VALUES
// `after`.
std::string ValueBranches(const std::vector<Place>& places, std::string_view before,
                          std::string_view after) {
  std::map<std::string, std::vector<std::string>> options;  // by values
  for (const Place& place : places) {
    for (const OptionChoice& option : place.options) {
      if (option.values.empty()) continue;
      for (const std::string& word : option.flag.names) {
        options[base::Join(option.values, " ")].push_back('"' + place.path + " " + word + '"');
      }
    }
  }
  std::string out;
  for (const auto& [values, patterns] : options) {
    out += "    " + base::Join(patterns, "|") + ") values=" + std::string(before) + values +
           std::string(after) + " ;;\n";
  }
  return out;
}

// Finds the command that the words so far name, and sets what may follow it. Bash and zsh agree so
// far. `branches`: of a `case` over the commands.
std::string FindPlace(const std::vector<Place>& places, std::string_view words,
                      const std::string& branches) {
  return "  for word in " + std::string(words) +
         "; do\n"
         "    case \"$place $word\" in\n"
         "    " +
         Paths(places, "|") +
         ") place=\"${place:+$place }$word\" ;;\n"
         "    esac\n"
         "  done\n"
         "  case \"$place\" in\n" +
         branches + "  esac\n";
}

std::string ForBash(const std::vector<Place>& places) {
  std::string branches;
  for (const Place& place : places) {
    std::vector<std::string> options;
    for (const OptionChoice& option : place.options) {
      for (const std::string& name : option.flag.names) {
        if (name.starts_with("--")) options.push_back(name);
      }
    }
    branches += "    \"" + place.path + "\") words=\"" +
                base::Join(place.words, " ", &Choice::word) + "\" options=\"" +
                base::Join(options, " ") + "\" ;;\n";
  }
  return "_portcullis() {\n"
         "  local place= word words= options= values=\n"
         "  local current=\"${COMP_WORDS[COMP_CWORD]}\" previous=\"${COMP_WORDS[COMP_CWORD-1]}\"\n"
         "  # --option=value comes as three words.\n"
         "  if [ \"$current\" = = ]; then\n"
         "    current=\n"
         "  elif [ \"$previous\" = = ]; then\n"
         "    previous=\"${COMP_WORDS[COMP_CWORD-2]}\"\n"
         "  fi\n" +
         FindPlace(places, "\"${COMP_WORDS[@]:1:COMP_CWORD-1}\"", branches) +
         "  case \"$place $previous\" in\n" + ValueBranches(places, "\"", "\"") +
         "  esac\n"
         "  if [ -n \"$values\" ]; then\n"
         "    words=\"$values\"\n"
         "  elif [[ $current = -* ]]; then\n"
         "    words=\"$options\"\n"
         "  fi\n"
         "  COMPREPLY=($(compgen -W \"$words\" -- \"$current\"))\n"
         "}\n"
         "complete -o default -F _portcullis portcullis\n";
}

std::string ForZsh(const std::vector<Place>& places) {
  std::string branches;
  for (const Place& place : places) {
    branches += "    \"" + place.path + "\")\n      commands=(";
    for (const Choice& choice : place.words) {
      branches +=
          "\n        " + Quoted(choice.word + (choice.help.empty() ? "" : ":" + choice.help));
    }
    branches += ")\n      options=(";
    for (const OptionChoice& option : place.options) {
      for (const std::string& name : option.flag.names) {
        if (name.starts_with("--"))
          branches += "\n        " + Quoted(name + ":" + option.flag.help);
      }
    }
    branches += ") ;;\n";
  }
  return "#compdef portcullis\n"
         "_portcullis() {\n"
         "  local place= word previous=${words[CURRENT-1]}\n"
         "  local -a commands options values\n" +
         FindPlace(places, "${words[2,CURRENT-1]}", branches) +
         "  if [[ $PREFIX = --*=* ]]; then\n"
         "    previous=${PREFIX%%=*}\n"
         "    compset -P '*='\n"
         "  fi\n"
         "  case \"$place $previous\" in\n" +
         ValueBranches(places, "(", ")") +
         "  esac\n"
         "  if (( $#values )); then\n"
         "    compadd -a values && return\n"
         "  elif [[ $PREFIX = -* ]]; then\n"
         "    _describe -o option options && return\n"
         "  elif (( $#commands )); then\n"
         "    _describe command commands && return\n"
         "  fi\n"
         "  _files\n"
         "}\n"
         "# Found by the shell in a folder, this is the function itself; otherwise it was read "
         "from\n"
         "# `portcullis completion zsh`.\n"
         "if [ \"$funcstack[1]\" = _portcullis ]; then\n"
         "  _portcullis \"$@\"\n"
         "else\n"
         "  compdef _portcullis portcullis\n"
         "fi\n";
}

std::string ForFish(const std::vector<Place>& places) {
  std::string out =
      "function __portcullis_at\n"
      "  set -l place\n"
      "  for word in (commandline -opc)\n"
      "    if contains -- \"$place $word\" " +
      Paths(places, " ") +
      "\n"
      "      set place (string trim -- \"$place $word\")\n"
      "    end\n"
      "  end\n"
      "  test \"$place\" = \"$argv\"\n"
      "end\n";
  for (const Place& place : places) {
    const std::string start =
        "complete -c portcullis -n " +
        Quoted(place.path.empty() ? "__portcullis_at" : "__portcullis_at " + place.path);
    for (const Choice& choice : place.words) {
      out += start + " -f -a " + choice.word + " -d " + Quoted(choice.help) + "\n";
    }
    for (const OptionChoice& option : place.options) {
      out += start;
      for (const std::string& name : option.flag.names)
        out += name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
      if (!option.flag.is_switch()) out += option.takes_files ? " -r" : " -x";
      if (!option.values.empty()) out += " -a " + Quoted(base::Join(option.values, " "));
      out += " -d " + Quoted(option.flag.help) + "\n";
    }
  }
  return out;
}

}  // namespace

std::string CompletionScript(const Command& program, const std::string& shell) {
  std::vector<Place> places;
  Collect(program, {}, places);
  if (shell == "fish") return ForFish(places);
  return shell == "zsh" ? ForZsh(places) : ForBash(places);
}

}  // namespace portcullis::cli
