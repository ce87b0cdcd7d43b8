# The system on which releases are built. ./dev has the lists of packages, and installs them with sudo.
FROM debian:12
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates git sudo
RUN useradd --create-home --shell /bin/bash developer && echo 'developer ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/developer
USER developer
