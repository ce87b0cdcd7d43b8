#ifndef PORTCULLIS_PROJECT_FINDINGS_IGNORES_H_
#define PORTCULLIS_PROJECT_FINDINGS_IGNORES_H_

// Findings that the author of a manifest excuses where they are:
//
//   image: nginx  # portcullis:ignore require-tag because the mirror has no tags
//
// Such a comment stands behind the member or in the lines above it, and holds for all below the
// member too; above or behind the first line of an object it holds for the whole object. So does
// the annotation `portcullis/ignore`, one policy with its reason on a line. A policy is named as
// NAME or NAME/RULE, with `*` and `?` as wildcards, and several with commas between. Without a
// reason nothing is excused.
//
// Objects come one after the other, and are asked about while they are there. One thread.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "input/document.h"

namespace portcullis::project {

class Ignores {
 public:
  // A policy of this run. Ignores for other policies are not reported as unused.
  void Have(const std::string& policy) { policies_.push_back(policy); }
  bool empty() const { return comments_.empty() && annotations_.empty(); }

  // Takes the next object. What is wrong with its ignores is then in problems().
  void Start(const input::Document& document);

  // The reason that excuses a finding at `path` of the object; null when there is none.
  const std::string* ReasonFor(std::string_view policy, std::string_view rule,
                               std::string_view path);

  // Returns true if an ignore covers a field that the rule reads, but may not have reached. That
  // does not count as a use of the ignore, because the field may have no violation.
  bool CoversUnverified(std::string_view policy, std::string_view rule, std::string_view path);

  // Warns that the ignore at `path` may hide violations of the policy in `fields`.
  void WarnOfUnverified(std::string_view policy, const std::string& path,
                        const std::vector<std::string>& fields);

  // The objects have all been there, or the text of another one begins.
  void Finish();

  // Ignores without a reason, and those that excused nothing or may hide more, in the order in
  // which they were found.
  const input::Diagnostics& problems() const { return problems_; }

 private:
  struct Ignore {
    std::vector<std::string> policies;
    std::string reason;
    std::uint32_t line = 0;  // what it stands at; 0: the whole object
    base::SourceSpan place;
    bool is_used = false;
    bool covers_unverified = false;
  };

  std::vector<Ignore*> IgnoresAt(std::string_view policy, std::string_view rule,
                                 std::string_view path);
  void ReadComments(const input::Document& document);
  // `is_head`: the text stands above the first object, which all of it is about.
  void ReadComments(const input::Document& document, std::string_view text, std::uint32_t line,
                    bool is_head);
  void ReadAnnotation(const input::Document& document);
  void Add(std::string_view text, std::uint32_t line, base::SourceSpan place,
           std::vector<Ignore>& ignores);
  void Warn(std::string message, std::string hint, const base::SourceSpan& place);
  void WarnUnused(std::vector<Ignore>& ignores);

  input::Document document_;
  std::vector<std::string> policies_;
  // The text whose comments were read: many objects may stand in one.
  const char* text_ = nullptr;
  std::uint32_t first_line_ = 0;
  std::string file_;
  std::vector<Ignore> comments_;
  std::vector<Ignore> annotations_;
  input::Diagnostics problems_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_FINDINGS_IGNORES_H_
