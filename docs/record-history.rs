//! Records what concurrent clients of a key-value store see, for `faultline check --model kv`.
//!
//!     rustc -O record-history.rs
//!     ./record-history WRITE_ADDRESS READ_ADDRESS > history.jsonl
//!
//! `put` and `get` speak the protocol of Redis. Replace them with calls to your own store.
//!
//! Begin with an empty store, and kill, pause and disconnect its nodes meanwhile. Then check the file:
//!
//!     npx faultline check history.jsonl --model kv
//!
//! A recorder in another language must keep the same rules. Each written value is unique. All times come from one
//! monotonic clock. An operation that timed out gets an `error` and is never left out, because it may still take effect.

use std::io::{BufRead, BufReader, Error, Result, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

const CLIENTS: usize = 5;
const STEPS: usize = 2000;
/// With few keys, clients meet.
const KEYS: usize = 3;

fn put(address: &str, key: &str, value: &str) -> Result<()> {
    ask(address, &format!("SET {key} {value}")).map(|_| ())
}

fn get(address: &str, key: &str) -> Result<Option<String>> {
    ask(address, &format!("GET {key}"))
}

/// Uses a new connection each time, so that a late answer is never taken for that of the next request.
fn ask(address: &str, command: &str) -> Result<Option<String>> {
    let mut stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(Duration::from_secs(1)))?;
    stream.write_all(format!("{command}\r\n").as_bytes())?;
    let mut lines = BufReader::new(stream).lines();
    let mut next = || lines.next().unwrap_or_else(|| Err(Error::other("closed")));
    match next()?.as_str() {
        "+OK" | "$-1" => Ok(None),
        head if head.starts_with('$') => next().map(Some),
        other => Err(Error::other(other.to_owned())),
    }
}

fn run_client(client: usize, writes_to: &str, reads_from: &str, clock: Instant) {
    for step in 0..STEPS {
        let key = format!("k{}", (client + step / 2) % KEYS);
        let start = clock.elapsed().as_nanos();
        let (op, value, is_known) = if step % 2 == 0 {
            // Every value is unique, so that a read tells which write it saw.
            let value = format!("{client}-{step}");
            let result = put(writes_to, &key, &value);
            ("put", Some(value), result.is_ok())
        } else {
            let result = get(reads_from, &key);
            let is_known = result.is_ok();
            ("get", result.unwrap_or(None), is_known)
        };
        let end = clock.elapsed().as_nanos();
        let value = value.map_or("null".to_owned(), |text| format!("{text:?}"));
        // A write that timed out may still happen, so it is recorded as unknown, never left out.
        let error = if is_known { "" } else { r#","error":"unknown""# };
        println!(r#"{{"client":{client},"op":"{op}","key":"{key}","value":{value},"start":{start},"end":{end}{error}}}"#);
        if !is_known {
            // Thousands of unknown results during an outage would only slow the check down.
            std::thread::sleep(Duration::from_millis(100));
        }
    }
}

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let [_, writes_to, reads_from] = arguments.as_slice() else {
        eprintln!("usage: record-history WRITE_ADDRESS READ_ADDRESS");
        std::process::exit(2);
    };
    // All clients read one monotonic clock: the order of their operations must be the true one.
    let clock = Instant::now();
    std::thread::scope(|scope| {
        for client in 0..CLIENTS {
            scope.spawn(move || run_client(client, writes_to, reads_from, clock));
        }
    });
}
