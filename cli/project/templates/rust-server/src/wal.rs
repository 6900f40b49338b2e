//! A write-ahead log, in which each record is a line of text behind its checksum.
use std::fs::{self, File};
use std::io::{ErrorKind, Result, Write};
use std::path::Path;

pub struct Log {
    file: File,
}

impl Log {
    /// Passes each whole record to `replay`, and replaces the log by a copy of those records.
    pub fn open(folder: &Path, mut replay: impl FnMut(&str)) -> Result<Log> {
        let path = folder.join("wal");
        let content = match fs::read(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            result => result?,
        };
        let mut whole = 0;
        for line in content.split_inclusive(|&byte| byte == b'\n') {
            match decode(line) {
                Some(record) => replay(record),
                None => break,
            }
            whole += line.len();
        }
        // After a failed sync, the replayed records may be only in the page cache, and no later sync would write them.
        let copy = folder.join("wal.new");
        let mut file = File::create(&copy)?;
        file.write_all(&content[..whole])?;
        file.sync_all()?;
        fs::rename(copy, path)?;
        // A new file survives a power loss only if its folder is synced too.
        File::open(folder)?.sync_all()?;
        Ok(Log { file })
    }

    pub fn append(&mut self, record: &str) -> Result<()> {
        self.file.write_all(encode(record).as_bytes())
    }

    pub fn sync(&self) -> Result<()> {
        self.file.sync_all()
    }
}

fn encode(record: &str) -> String {
    format!("{:08x} {record}\n", crc32(record.as_bytes()))
}

fn decode(line: &[u8]) -> Option<&str> {
    let line = std::str::from_utf8(line).ok()?;
    let (_, record) = line.strip_suffix('\n')?.split_once(' ')?;
    (line == encode(record)).then_some(record)
}

fn crc32(bytes: &[u8]) -> u32 {
    let mut crc = u32::MAX;
    for &byte in bytes {
        crc ^= u32::from(byte);
        for _ in 0..8 {
            crc = (crc >> 1) ^ (0xedb8_8320 * (crc & 1));
        }
    }
    !crc
}
