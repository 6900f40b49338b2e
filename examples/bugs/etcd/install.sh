#!/bin/sh
# Builds etcd 3.7.5 into installed/. It needs Go 1.26 or newer.
set -eu
mkdir -p "$(dirname "$0")/installed"
cd "$(dirname "$0")/installed"

# "go install" refuses etcd's module because of its replace directives, so a module of our own requires it.
echo "module installed" > go.mod
go get go.etcd.io/etcd/server/v3@v3.7.5
CGO_ENABLED=0 go build -o etcd go.etcd.io/etcd/server/v3
