#!/bin/sh
# Puts Kafka 4.4.0 into installed/. It needs Maven.
set -eu
cd "$(dirname "$0")"
mvn --batch-mode --quiet dependency:copy-dependencies -DoutputDirectory=installed/4.4.0
