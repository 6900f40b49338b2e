#!/bin/bash
# Unpacks Debian 12's sources of etcd 3.4.23 and of its libraries into the new folder $1, as a GOPATH. It installs nothing.
set -euo pipefail

libraries=(
  etcd-server
  github-beorn7-perks
  github-cespare-xxhash
  github-coreos-{bbolt,go-semver,go-systemd,pkg}
  github-dustin-go-humanize
  github-gogo-protobuf
  github-golang-{groupcache,jwt-jwt,protobuf-1-3}
  github-google-{btree,uuid}
  github-gorilla-websocket
  github-grpc-ecosystem-{go-grpc-middleware,go-grpc-prometheus,grpc-gateway}
  github-jonboulle-clockwork
  github-json-iterator-go
  github-modern-go-{concurrent,reflect2}
  github-prometheus-{client-golang,client-model,common,procfs}
  github-sirupsen-logrus
  github-soheilhy-cmux
  github-spf13-{cobra,pflag}
  github-tmc-grpc-websocket-proxy
  github-xiang90-probing
  go.uber-{atomic,multierr,zap}
  golang-x-{crypto,net,sys,text,time}
  google-{genproto,grpc,protobuf}
  gopkg-yaml.v2
  k8s-sigs-yaml
  protobuf-extensions
)

mkdir "${1:?name a folder to create}"
cd "$1"
printf 'golang-%s-dev\n' "${libraries[@]}" | xargs apt-get -qq download
for package in *.deb; do dpkg --extract "$package" unpacked; done
mv unpacked/usr/share/gocode/src .
rm -r unpacked ./*.deb
