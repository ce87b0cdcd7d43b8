#ifndef PORTCULLIS_CLI_OUTPUT_ITEM_OUTPUT_H_
#define PORTCULLIS_CLI_OUTPUT_ITEM_OUTPUT_H_

// Streams the list that `scan --plan` or `scan --compare-reports` prints, as text, JSON or YAML.
// Not thread-safe.

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "doc/value.h"

namespace portcullis::cli {

class ItemOutput {
 public:
  ItemOutput(std::string format, const std::string& schema, const std::string& list);

  // Prints one item. The text format prints `text`, and JSON and YAML print `fields`.
  void Add(const std::string& text, const doc::Value& fields);
  void Finish(std::initializer_list<std::pair<std::string_view, std::size_t>> counts);
  std::size_t size() const { return size_; }

 private:
  std::string format_;
  std::size_t size_ = 0;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_OUTPUT_ITEM_OUTPUT_H_
