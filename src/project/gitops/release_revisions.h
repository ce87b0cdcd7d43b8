#ifndef PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_
#define PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_

// Releases that take files of this repository from another revision than the working tree. One
// thread.

#include <string>

#include "project/gitops/gitops_index.h"

namespace portcullis::project {

// Why the working tree is not what the release deploys; empty if it is.
std::string WhyOtherRevision(const input::Document& release, GitOpsIndex& index);

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GITOPS_RELEASE_REVISIONS_H_
