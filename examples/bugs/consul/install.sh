#!/bin/sh
# Installs Consul 1.7.3 from conda-forge into installed/. It needs micromamba.
set -eu
cd "$(dirname "$0")"
micromamba create -y -q -p "$PWD/installed" -c conda-forge consul=1.7.3
