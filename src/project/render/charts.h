#ifndef PORTCULLIS_PROJECT_RENDER_CHARTS_H_
#define PORTCULLIS_PROJECT_RENDER_CHARTS_H_

// Gets a chart ready for `helm template`: pulls remote charts with `helm`, and supplies missing
// dependencies in a copy, so that the checkout is never written to. Thread-safe.

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "doc/value.h"
#include "project/files/search.h"
#include "project/graph/graph.h"
#include "project/system/cache.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

// Copies a chart's directory. Symbolic links become real files, so writing to the copy never
// changes the original.
base::Result<void> CopyChart(const std::string& chart, const std::string& copy);

// True for a semantic version such as `1.2.3`, and false for a range such as `1.x`.
bool IsExactVersion(std::string_view version);

struct ChartReference {
  std::string repository;  // an http, https or oci URL
  std::string name;        // empty if an oci URL names the chart itself
  std::string version;     // a version, a range, a tag or a digest; empty: the latest version
  bool may_move = false;   // it is a tag or a range, even if it looks like a version
  bool plain_http = false;

  // Whether `repository` is an http, https or oci URL, and no Flux variable is left in the
  // reference.
  bool IsValid() const;
  std::string ToString() const;
};

class ChartStore {
 public:
  ChartStore(Graph& graph, const SearchOptions& options)
      : graph_(graph), fetches_(options.fetch_charts), cache_("charts", options.cache) {}

  // The directory of the unpacked chart. Only exact versions and digests come from the cache.
  // The error is kForbidden if the repository refuses the chart, and kIo if it may be an outage.
  base::Result<std::string> Fetch(const ChartReference& chart);

  // The directory to render: `chart` itself if it is complete, or else a copy in `scratch` that has
  // its dependencies, and `values` in place of its values.yaml. The error is kUnsupported if a
  // dependency is remote and fetching is off. With `stands_in`, such a dependency is replaced by a
  // chart whose only output holds kStandInMark.
  base::Result<std::string> Prepare(const std::string& chart,
                                    const std::optional<std::string>& values,
                                    TemporaryDirectory& scratch, bool stands_in = false);
  Graph& graph() const { return graph_; }
  bool fetches() const { return fetches_; }
  static constexpr std::string_view kStandInMark = "portcullis-unfetched-dependency";

 private:
  struct Download {
    std::once_flag done;
    TemporaryDirectory scratch;
    std::optional<base::Result<std::string>> directory;
  };

  base::Result<std::string> Pull(const ChartReference& chart, TemporaryDirectory& scratch);
  base::Result<void> CopyWithDependencies(const std::string& chart, const std::string& copy,
                                          int depth, bool stands_in);
  base::Result<std::string> Locate(const doc::Value& dependency, const std::string& chart);

  Graph& graph_;
  bool fetches_;
  Cache cache_;
  std::mutex mutex_;
  std::map<std::string, Download> downloads_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_RENDER_CHARTS_H_
