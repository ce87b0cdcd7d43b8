// Reads the roles and bindings that a new cluster has from their table, rbac_table.cc.

#include <string_view>
#include <vector>

#include "apiserver/rbac.h"
#include "base/arena.h"
#include "base/strings.h"
#include "doc/edit.h"

namespace portcullis::apiserver {
namespace {

constexpr std::string_view kAggregateLabel = "rbac.authorization.k8s.io/aggregate-to-";

std::vector<std::string> Split(std::string_view text, char separator) {
  const std::vector<std::string_view> parts = base::SplitNonEmpty(text, separator);
  return {parts.begin(), parts.end()};
}

std::vector<std::string> Verbs(std::string_view text) {
  std::vector<std::string> out;
  for (std::string& verb : Split(text, ',')) {
    if (verb == "read") {
      out.insert(out.end(), {"get", "list", "watch"});
    } else if (verb == "write") {
      out.insert(out.end(), {"create", "delete", "deletecollection", "patch", "update"});
    } else {
      out.push_back(std::move(verb));
    }
  }
  return out;
}

// `text` up to `separator`, which is taken off together with what stands before it.
std::string_view Take(std::string_view& text, std::string_view separator) {
  const std::size_t end = text.find(separator);
  const std::string_view head = text.substr(0, end);
  text = end == std::string_view::npos ? std::string_view() : text.substr(end + separator.size());
  return head;
}

// "kube-system/x" -> {"kube-system", "x"}; "x" -> {"", "x"}.
void SetName(std::string_view text, std::string& ns, std::string& name) {
  if (text.find('/') != std::string_view::npos) ns = Take(text, "/");
  name = text;
}

class Reader {
 public:
  explicit Reader(RbacObjects& out) : out_(out) {}

  void Read(std::string_view text) {
    std::string line;
    for (const std::string& next : Split(text, '\n')) {
      if (next.starts_with("  ")) {
        line += next.substr(1);
        continue;
      }
      ReadLine(line);
      line = next;
    }
    ReadLine(line);
  }

 private:
  void ReadLine(std::string_view line) {
    if (line.empty()) return;
    if (!line.starts_with(' ')) {
      ReadRole(line);
      return;
    }
    line.remove_prefix(1);
    if (line.starts_with("to ")) {
      ReadBinding(line.substr(3));
      return;
    }
    RbacRule& rule = out_.roles.back().rules.emplace_back();
    rule.verbs = Verbs(Take(line, " "));
    if (line.starts_with("@ ")) {
      rule.paths = Split(line.substr(2), ' ');
      return;
    }
    rule.groups = Split(Take(line, ": "), ',');
    for (std::string& group : rule.groups) {
      if (group == "core") group.clear();
    }
    rule.resources = Split(Take(line, " = "), ' ');
    rule.names = Split(line, ' ');
  }

  void ReadRole(std::string_view line) {
    RbacRole& role = out_.roles.emplace_back();
    role.cluster = Take(line, " ") == "ClusterRole";
    SetName(Take(line, " into "), role.ns, role.name);
    if (!line.empty()) role.labels = Mark(line);
    if (role.name == "admin" || role.name == "edit" || role.name == "view") {
      const doc::MapEntry selector[] = {{doc::Value::String("matchLabels"), Mark(role.name)}};
      role.gathers.push_back(match::LabelSelector::Compile(doc::MakeMap(out_.arena, selector)));
    }
  }

  void ReadBinding(std::string_view line) {
    const RbacRole& role = out_.roles.back();
    const std::string_view kind = Take(line, " ");
    RbacSubject subject;
    subject.kind = kind;
    SetName(Take(line, " by "), subject.ns, subject.name);
    const std::string name(line.empty() ? role.name : line);
    if (out_.bindings.empty() || out_.bindings.back().name != name ||
        out_.bindings.back().ns != role.ns) {
      out_.bindings.push_back(
          {role.cluster, role.ns, name, role.cluster ? "ClusterRole" : "Role", role.name, {}});
    }
    out_.bindings.back().subjects.push_back(std::move(subject));
  }

  doc::Value Mark(std::string_view role) {
    const std::string label = std::string(kAggregateLabel) + std::string(role);
    const doc::MapEntry entry[] = {
        {doc::MakeString(out_.arena, label), doc::Value::String("true")}};
    return doc::MakeMap(out_.arena, entry);
  }

  RbacObjects& out_;
};

}  // namespace

const RbacObjects& BuiltinRbac() {
  static const RbacObjects* const objects = [] {
    auto* out = new RbacObjects();
    Reader(*out).Read(kBuiltinRoles);
    return out;
  }();
  return *objects;
}

}  // namespace portcullis::apiserver
