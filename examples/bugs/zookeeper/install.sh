#!/bin/sh
# Puts two versions of ZooKeeper into installed/. It needs Maven.
set -eu
cd "$(dirname "$0")"
for version in 3.8.0 3.10.0; do
  mvn --batch-mode --quiet dependency:copy-dependencies -Dzookeeper="$version" -DoutputDirectory="installed/$version"
done
