#!/bin/sh
# Builds a small program with redb 5.0.1 into installed/. It needs Rust 1.90 or newer.
set -eu
mkdir -p "$(dirname "$0")/installed/src"
cd "$(dirname "$0")/installed"

cat > Cargo.toml <<'END'
[package]
name = "store"
edition = "2021"

[dependencies]
redb = "=5.0.1"

[workspace]
END

cat > src/main.rs <<'END'
// Answers each line "KEY" with the key's value, and stores each line "KEY VALUE".
use redb::{Database, ReadableTable, TableDefinition};

const TABLE: TableDefinition<&str, &str> = TableDefinition::new("data");

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let db = Database::create("/data/store.redb")?;
    for line in std::io::stdin().lines() {
        let line = line?;
        let change = db.begin_write()?;
        let mut table = change.open_table(TABLE)?;
        let reply = match line.split_once(' ') {
            Some((key, value)) => table.insert(key, value).map(|_| "OK".to_owned())?,
            None => table.get(&*line)?.map(|found| found.value().to_owned()).unwrap_or_default(),
        };
        drop(table);
        change.commit()?;
        println!("{reply}");
    }
    Ok(())
}
END

cargo build --quiet --target-dir target
