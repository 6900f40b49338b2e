#!/bin/sh
# Builds the core twice: as it should be, and with its bug. With rustup, first: rustup target add wasm32-unknown-unknown
set -e
cd "$(dirname "$0")"
build() { rustc --edition 2024 -O -C strip=debuginfo --crate-type cdylib --target wasm32-unknown-unknown register.rs "$@"; }
build -o register.wasm
build --cfg hasty_reads -o hasty-reads.wasm
