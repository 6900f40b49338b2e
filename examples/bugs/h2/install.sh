#!/bin/sh
# Puts two versions of H2 into installed/. It needs Maven.
set -eu
cd "$(dirname "$0")"
for version in 2.5.252 2.6.260; do
  mvn --batch-mode --quiet dependency:copy -Dartifact="com.h2database:h2:$version" -DoutputDirectory=installed
done
