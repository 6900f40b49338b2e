#!/bin/sh
# Unpacks Debian's Patroni, PostgreSQL and etcd into the folder "root" beside this script, or into the folder whose absolute
# path is its argument. It installs nothing.
set -eu
cd "$(dirname "$0")"
root=${1:-root}
[ -d "$root" ] || bash ../make-root.sh "$root" patroni python3-etcd postgresql-15 etcd-server
