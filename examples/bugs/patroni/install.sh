#!/bin/sh
# Puts Debian 12's Patroni 3.0.2, PostgreSQL and etcd, and the repaired Patroni 3.0.3, into installed/. It needs pip.
set -eu
cd "$(dirname "$0")"

sh ../../patroni/prepare.sh "$PWD/installed/root"
python3 -m pip install --quiet --upgrade --no-deps --no-compile --target installed/3.0.3 patroni==3.0.3
# Without bytecode, every start of every node would compile the modules again.
python3 -m compileall -q --invalidation-mode unchecked-hash installed/3.0.3
