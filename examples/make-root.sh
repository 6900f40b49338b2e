#!/bin/bash
# Makes a root folder from packages of this machine's Debian, with all that they depend on, a shell and the usual commands.
# It installs nothing, needs no root, and runs none of the packages' installation scripts.
#
#   make-root.sh FOLDER PACKAGE...
set -euo pipefail
umask 022
[ $# -ge 2 ] || { echo "usage: make-root.sh FOLDER PACKAGE..." >&2 && exit 1; }
folder=$(realpath -m "$1")
shift
[ ! -e "$folder" ] || { echo "$folder exists; remove it to make it again" >&2 && exit 1; }

# The folder gets its name only when it is complete.
mkdir -p "$(dirname "$folder")"
work=$(mktemp -d "$folder.XXXXXX")
trap 'rm -rf "$work"' EXIT
root=$work/root
mkdir -p "$work/partial" "$root"/usr/{bin,sbin,lib,lib64}
ln -s usr/{bin,sbin,lib,lib64} "$root"

# Packages do not name these as dependencies, because every Debian has them.
essential=(base-files base-passwd bash coreutils dash findutils grep gzip hostname libc-bin mawk netbase sed tar usr-is-merged util-linux)
# With an empty list of installed packages, apt fetches every dependency.
apt-get -qq install --download-only --no-install-recommends -o Dir::State::status=/dev/null -o Dir::Cache="$work" \
  -o Dir::Cache::archives="$work" -o Debug::NoLocking=1 -o APT::Sandbox::User="$(id -un)" "${essential[@]}" "$@"
for package in "$work"/*.deb; do
  dpkg-deb --fsys-tarfile "$package" |
    tar -x -C "$root" --keep-directory-symlink --no-same-owner --no-same-permissions --exclude=./usr/share/{doc,info,locale,man}
done

# The installation scripts would do the following.
cp "$root/usr/share/base-passwd/passwd.master" "$root/etc/passwd"
cp "$root/usr/share/base-passwd/group.master" "$root/etc/group"
# Several packages may provide these commands, so update-alternatives would link one of them.
for program in "$root"/usr/bin/{mawk,nc.openbsd,nc.traditional,which.debianutils} "$root"/usr/lib/jvm/java-*-openjdk-*/bin/*; do
  name=$(basename "${program/%mawk/awk}")
  link=$root/usr/bin/${name%.*}
  [ ! -e "$program" ] || [ -e "$link" ] || ln -sr "$program" "$link"
done
rmdir "$root"/var/{lock,run}
mkdir "$root/run/lock"
ln -s /run /run/lock "$root/var"
/sbin/ldconfig -r "$root"
rm -f "$root/var/cache/ldconfig/aux-cache"
if [ -e "$root/usr/bin/python3" ]; then
  # Without bytecode, every start of every node would compile the modules again.
  libraries=$root/usr/lib/x86_64-linux-gnu
  "$libraries/ld-linux-x86-64.so.2" --library-path "$libraries" "$root/usr/bin/python3" -I -S -B -m compileall -qq \
    --invalidation-mode unchecked-hash -e "$root" -s "$root" -p / "$root"/usr/lib/python3*
fi
mv "$root" "$folder"
