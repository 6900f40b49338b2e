#!/bin/sh
# Builds three versions of nats-server into installed/. It needs Go 1.26 or newer.
set -eu
cd "$(dirname "$0")"
for version in 2.15.3 2.12.1 2.12.15; do
  CGO_ENABLED=0 GOBIN="$PWD/installed/$version" go install "github.com/nats-io/nats-server/v2@v$version"
done
