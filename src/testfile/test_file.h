#ifndef PORTCULLIS_TESTFILE_TEST_FILE_H_
#define PORTCULLIS_TESTFILE_TEST_FILE_H_

// What is wrong with a file of the test command. Paths are relative to the document; whoever read
// the file adds where that is. Value type.
//
// Strict reading of one object as Go decodes it (docs/spec/cli-and-server.md 2.1): names match
// without regard to letter case, null is absent, every other field than those asked for is an
// error. Ask for all fields, then call Finish. Borrows the object and the problems. One thread.
//
// The kinds Values and UserInfo of cli.kyverno.io/v1alpha1 as plain values
// (docs/spec/cli-and-server.md 2.5, 2.6). Decoding is strict. Values of the documents are borrowed;
// what is built lives in the arena given. Value types, thread-safe to read.
//
// One document of kind Test as plain values (docs/spec/cli-and-server.md 2.2, 2.3, 2.12). Decoding
// is strict; the spellings of older versions are read with a warning. Values of the document are
// borrowed. Value types, thread-safe to read.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::testfile {

struct Problems {
  base::ErrorList errors;             // the document cannot be used as it is
  base::ErrorList warnings;           // deprecated spellings and the like
  base::ErrorList deprecations = {};  // those of the warnings that are about a deprecated form

  void Error(base::ErrorCode code, std::string message, std::string path, std::string hint = {}) {
    errors.emplace_back(code, std::move(message), std::move(path));
    errors.back().hint = std::move(hint);
  }
  void Warning(std::string message, std::string path, std::string hint = {}) {
    warnings.emplace_back(base::ErrorCode::kInvalid, std::move(message), std::move(path));
    warnings.back().hint = std::move(hint);
  }
  void Deprecated(std::string message, std::string path, std::string hint = {}) {
    Warning(std::move(message), std::move(path), std::move(hint));
    deprecations.push_back(warnings.back());
  }
};

class Fields {
 public:
  // `object` may be anything: what is no map is reported and has no fields.
  Fields(const doc::Value& object, std::string path, Problems& problems);

  std::string Text(std::string_view name);
  std::vector<std::string> Texts(std::string_view name);
  bool Flag(std::string_view name);
  std::optional<std::int64_t> Number(std::string_view name);
  // The value of any type; null when absent.
  doc::Value Any(std::string_view name);
  // A map, or null; a list, or an empty one.
  doc::Value Map(std::string_view name);
  std::vector<doc::Value> Items(std::string_view name);
  // A map of strings as pairs, in order.
  std::vector<std::pair<std::string, std::string>> TextMap(std::string_view name);
  // Whether the field is there and not null.
  bool Has(std::string_view name);

  // "path.name", "path.name[index]".
  std::string PathOf(std::string_view name) const;
  std::string PathOf(std::string_view name, std::size_t index) const;

  // Reports the fields that nobody asked for.
  void Finish();

 private:
  const doc::Value* Take(std::string_view name);
  void Mismatch(std::string_view name, std::string_view wanted, const doc::Value& value);

  doc::Value object_;
  std::string path_;
  Problems& problems_;
  std::vector<bool> used_;
  std::vector<std::string> known_;
};

using ValueMap = std::map<std::string, doc::Value, std::less<>>;

struct RuleValues {
  std::string name;
  ValueMap values;
  std::map<std::string, std::vector<doc::Value>, std::less<>> foreach_values;
};

struct PolicyValues {
  std::string name;
  std::vector<std::pair<std::string, ValueMap>> resources;  // by resource name
  std::vector<RuleValues> rules;
};

struct TypeRef {
  std::string name, kind, group, version;
};

struct Values {
  ValueMap globals;
  std::vector<PolicyValues> policies;
  std::vector<doc::Value> namespaces;                     // Namespace objects, each name once
  std::vector<std::pair<TypeRef, TypeRef>> subresources;  // subresource, parent

  // The value of a key for one policy and resource: the resource's own, else the global one; null
  // if there is none.
  const doc::Value* Find(std::string_view key, std::string_view policy,
                         std::string_view resource) const;
};

// Decodes a map of variables, such as `globalValues`. A nested `request` becomes dotted keys, such
// as `request.operation`, so that it changes only those parts of the request. It wins over a dotted
// key of the same name.
ValueMap DecodeVariables(const doc::Value& map);

// `object` is the whole document, or the `values` of a Test when `path` is not empty.
Values DecodeValues(const doc::Value& object, const std::string& path, base::Arena& arena,
                    Problems& problems);

struct UserInfo {
  std::vector<std::string> roles, cluster_roles;
  doc::Value user_info;  // a map, null when absent
  bool dry_run = false;
};

UserInfo DecodeUserInfo(const doc::Value& root, Problems& problems);

struct ResourceSpec {
  std::string group, version, kind, subresource, ns, name;

  std::string ApiVersion() const { return group.empty() ? version : group + "/" + version; }
};

// One entry of `results`.
struct Expectation {
  std::string path;    // "results[3]"
  std::string policy;  // "name" or "namespace/name"
  std::string rule;
  std::string result;  // pass, fail, skip, warn or error
  std::vector<std::string> resources;
  bool has_resources = false;  // `resources` is there, maybe empty
  std::vector<ResourceSpec> specs;
  std::string kind;
  std::string operation;               // CREATE, UPDATE, DELETE; empty: the default run
  std::optional<std::int64_t> now_ns;  // `now`, since 1970; none: that of the test
  std::string old_resources;           // file with what the resources were before an UPDATE
  std::string patched_resources;       // file
  std::vector<std::string> generated_resources;
  std::string clone_source;
  bool fail_on_missing = false;
  bool deletes = false;  // isDeletingPolicy

  // The last segment of `policy`, and what stands before it.
  std::string_view policy_name() const;
  std::string_view policy_namespace() const;
  // Equal for expectations that one evaluation answers; empty for the default one.
  std::string run() const {
    return operation + (now_ns ? "@" + std::to_string(*now_ns) : "") +
           (old_resources.empty() ? "" : " of " + old_resources);
  }
};

// One entry of `checks`: assertion trees about the responses that it selects.
struct Check {
  std::string path;  // "checks[0]"
  doc::Value match_resource, match_policy, match_rule;
  doc::Value assert_tree, error_tree;
};

struct TestFile {
  std::string name;
  std::vector<std::string> policies, resources, target_resources, param_resources, exceptions;
  std::string variables, userinfo, context;
  std::optional<std::int64_t> now_ns;  // `now`, since 1970; none: that of the run
  doc::Value values;                   // inline; null: `variables` counts
  std::vector<std::string> cluster_resources;
  std::vector<std::string> json_payloads, http_payloads, envoy_payloads;
  doc::Value api_call_responses, global_context_entries;  // lists; null when absent
  std::vector<Expectation> results;
  std::vector<Check> checks;
};

TestFile DecodeTest(const doc::Value& root, Problems& problems);

// "./a//b/../c.json" -> "a/c.json", as payloads are named.
std::string CleanPath(std::string_view path);

}  // namespace portcullis::testfile

#endif  // PORTCULLIS_TESTFILE_TEST_FILE_H_
