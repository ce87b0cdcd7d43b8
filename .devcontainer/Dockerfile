# The system on which releases are built. ./dev has the lists of packages, and installs them with sudo.
FROM debian:12
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates git sudo
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY .python-version /tmp/source/
COPY tools/install_toolchain /tmp/source/tools/
RUN /tmp/source/tools/install_toolchain
RUN useradd --create-home --shell /bin/bash developer && echo 'developer ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/developer
USER developer
