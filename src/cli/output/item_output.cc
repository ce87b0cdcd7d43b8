#include "cli/output/item_output.h"

#include <cstddef>
#include <cstdio>
#include <string>
#include <string_view>
#include <utility>

#include "base/progress_counter.h"
#include "doc/edit.h"
#include "report/output.h"
#include "yaml/yaml.h"

namespace portcullis::cli {

ItemOutput::ItemOutput(std::string format, const std::string& schema, const std::string& list)
    : format_(std::move(format)) {
  if (format_ == "json")
    base::WriteBesideCounter(R"({"schema": ")" + schema + R"(", ")" + list + R"(": [)", stdout);
  if (format_ == "yaml") std::printf("schema: %s\n%s:\n", schema.c_str(), list.c_str());
}

void ItemOutput::Add(const std::string& text, const doc::Value& fields) {
  const std::string out = format_ == "json" ? (size_ == 0 ? "\n" : ",\n") + report::JsonText(fields)
                          : format_ == "yaml" ? yaml::ToString(doc::Value::List({&fields, 1}))
                                              : report::PrintableText(text);
  base::WriteBesideCounter(out, stdout);
  ++size_;
}

void ItemOutput::Finish(std::initializer_list<std::pair<std::string_view, std::size_t>> counts) {
  doc::MapBuilder summary;
  std::string text;
  for (const auto& [name, count] : counts) {
    summary.Set(name, doc::Value::Uint(count));
    text.append(text.empty() ? "" : ", ").append(name).append(": ").append(std::to_string(count));
  }
  base::Arena arena;
  const std::string json = report::JsonText(summary.Build(arena));
  if (format_ == "json") {
    std::printf("],\n\"summary\": %s}\n", json.c_str());
  } else if (format_ == "yaml") {
    std::printf("%ssummary: %s\n", size_ == 0 ? "  []\n" : "", json.c_str());
  } else {
    std::printf("%s%s\n", size_ == 0 ? "" : "\n", text.c_str());
  }
}

}  // namespace portcullis::cli
