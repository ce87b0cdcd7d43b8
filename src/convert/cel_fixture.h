#ifndef PORTCULLIS_CONVERT_CEL_FIXTURE_H_
#define PORTCULLIS_CONVERT_CEL_FIXTURE_H_

// A test fixture that evaluates the CEL that the converter writes.

#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <vector>

#include "cel/check/environments.h"
#include "cel/eval/program.h"
#include "json/json.h"
#include "yaml/yaml.h"

namespace portcullis::convert {

class CelFixture : public testing::Test {
 protected:
  doc::Value Parsed(const std::string& text) {
    return yaml::Parse(arena.CopyString(text), arena).value();
  }

  // Evaluates `expression` with `value` as both `object` and `request`. Returns the result as JSON,
  // or "error".
  std::string ResultOf(const std::string& expression, const doc::Value& value) {
    cel::CompileFailure failure;
    const auto program = cel::Compile(cel::EnvironmentByName("k8s-admission"), expression, failure);
    if (program == nullptr) {
      ADD_FAILURE() << expression << ": " << failure.message;
      return {};
    }
    cel::MapActivation variables;
    variables.Bind("object", value);
    variables.Bind("request", value);
    const doc::Value result = cel::Evaluate(*program, variables, arena).value;
    return result.is_error() ? "error" : json::ToString(result);
  }

  // Returns a pseudo-random number that is less than `count`.
  std::size_t Below(std::size_t count) { return random_() % count; }
  std::string OneOf(const std::vector<std::string>& texts) { return texts[Below(texts.size())]; }

  base::Arena arena;

 private:
  std::mt19937 random_{1};  // NOLINT(cert-msc32-c,cert-msc51-cpp): tests are repeatable
};

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_CEL_FIXTURE_H_
