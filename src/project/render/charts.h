#ifndef PORTCULLIS_PROJECT_RENDER_CHARTS_H_
#define PORTCULLIS_PROJECT_RENDER_CHARTS_H_

// Gets a chart ready for `helm template`: pulls remote charts with `helm`, and supplies missing
// dependencies in a copy, so that the checkout is never written to. Thread-safe.

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"
#include "project/files/search.h"
#include "project/graph/graph.h"
#include "project/system/cache.h"
#include "project/system/temporary_directory.h"

namespace portcullis::project {

struct ChartListing {
  std::vector<std::string> files;
  // False if Helm may read more: a directory is unreadable, the chart is huge, its links form a
  // loop, or it has a `.git` that its .helmignore does not name.
  bool is_complete = false;
};

// Lists the files that Helm can read in a chart. Like Helm, it follows links.
ChartListing ListChart(const std::string& chart);

// Copies a chart's directory. Symbolic links become real files, so writing to the copy never
// changes the original.
base::Result<void> CopyChart(const std::string& chart, const std::string& copy);

// Returns true for a semantic version such as `1.2.3`, and false for a range such as `1.x`.
bool IsExactVersion(std::string_view version);

// Returns the names that the chart in an archive may have. The file is called NAME-VERSION.tgz, and
// both parts may have dashes.
std::vector<std::string> ChartNamesOfArchive(const std::string& archive);

// Names a chart in a Helm repository or an OCI registry.
struct ChartReference {
  // An http, https or oci URL.
  std::string repository;
  // The chart's name. It is empty if an oci URL already includes it.
  std::string name;
  // A version, range, tag or digest. An empty string selects the latest version.
  std::string version;
  // True if `version` may later mean other content even though it looks exact, as an OCI tag can.
  bool may_move = false;
  bool plain_http = false;

  // Returns true if Helm can pull this reference: it has a supported URL, and no Flux `${VAR}` is
  // left.
  bool IsValid() const;
  std::string ToString() const;
};

class ChartStore {
 public:
  ChartStore(Graph& graph, const SearchOptions& options)
      : graph_(graph), fetches_(options.fetch_charts), cache_("charts", options.cache) {}

  // Downloads the chart, and returns the directory where it is unpacked. Only exact versions and
  // digests are cached between runs. The error is kForbidden if the repository needs a login or
  // lacks the chart, and kIo if the cause may be an outage.
  base::Result<std::string> Fetch(const ChartReference& chart);

  // Returns the directory to render. That is `chart` itself, unless dependencies are missing or
  // `values` is set. It is then a copy in `scratch`, with the dependencies added and with `values`
  // as the text of its values.yaml.
  //
  // A remote dependency that may not be downloaded gives the error kUnsupported. If `stands_in` is
  // set, a stub chart replaces that dependency instead.
  base::Result<std::string> Prepare(const std::string& chart,
                                    const std::optional<std::string>& values,
                                    TemporaryDirectory& scratch, bool stands_in = false);
  Graph& graph() const { return graph_; }
  // The text that a stub chart renders. If it appears in the output, the missing dependency is
  // enabled.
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
