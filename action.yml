name: Portcullis
description: Check Kubernetes manifests against admission policies
author: The Portcullis authors
branding: {icon: shield, color: blue}

inputs:
  policies:
    description: Space-separated policy files and directories. Defaults to portcullis.yaml, or else the Pod Security Standards.
    default: ""
  resources:
    description: Space-separated manifest files and directories. Defaults to portcullis.yaml, or else the whole repository.
    default: ""
  arguments:
    description: Additional space-separated flags for `portcullis apply`.
    default: ""
  working-directory:
    description: Directory of the checkout to check, if the checkout step has a `path`. The other paths are relative to it.
    default: "."
  trust-baseline:
    description: In a pull request, use its own baseline instead of the target branch's, and list the entries that it adds in the job summary. Set this only if a change of that file needs an owner's review.
    default: "false"
  version:
    description: Release to install, such as 0.3.0. Defaults to the action's own release. `none` uses portcullis from PATH.
    default: ""
  code-scanning:
    description: Upload findings to code scanning. Needs write permission for `security-events` and, in private repositories, read permission for `actions`.
    default: "false"
  category:
    description: Category of the upload to code scanning. Give each use of the action in a repository its own.
    default: portcullis
  token:
    description: Token for downloading the release. If the action's repository is private, pass one that can read its contents.
    default: ${{ github.token }}

runs:
  using: composite
  steps:
    - name: Install portcullis
      if: inputs.version != 'none'
      shell: bash
      env:
        GH_TOKEN: ${{ inputs.token || github.token }}
        GH_ENTERPRISE_TOKEN: ${{ inputs.token || github.token }}
        VERSION: ${{ inputs.version }}
      run: '"$GITHUB_ACTION_PATH/package/github-action" install'
    - name: Check
      id: check
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        POLICIES: ${{ inputs.policies }}
        RESOURCES: ${{ inputs.resources }}
        ARGUMENTS: ${{ inputs.arguments }}
        TRUST_BASELINE: ${{ inputs.trust-baseline }}
        JOB_TOKEN: ${{ github.token }}
      run: '"$GITHUB_ACTION_PATH/package/github-action" check'
    - name: Tell code scanning
      if: always() && inputs.code-scanning == 'true' && steps.check.outputs.sarif != ''
      # Changes from forks may not have the right to it, whatever the workflow permits.
      continue-on-error: ${{ github.event.pull_request.head.repo.fork == true }}
      uses: github/codeql-action/upload-sarif@536ab0cf61cdc964bbc218ac93b5274e7c297b2c # v4.39.7
      with:
        sarif_file: ${{ steps.check.outputs.sarif }}
        category: ${{ inputs.category }}
