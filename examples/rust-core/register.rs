//! A store that replicates each key to a majority, after Attiya, Bar-Noy and Dolev. Any node can lead an operation: it
//! asks a majority for their versions, and then makes a majority hold the version that it returns or writes.
//!
//! The core does no I/O and reads no clock. It takes one event as a line of text, and returns its effects as lines.
//! A server would carry them out with sockets and files; design.mjs does so on a simulated machine.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// A counter and a value. The value breaks ties, so that all nodes order two versions in the same way.
type Version = (u64, String);

/// The value of a key that was deleted or never written.
const NONE: &str = "-";

struct Operation {
    key: String,
    /// None for a read.
    writes: Option<String>,
    newest: Version,
    is_spreading: bool,
    answered: BTreeSet<String>,
}

/// A HashMap would iterate in an order that no seed decides.
#[derive(Default)]
struct Node {
    nodes: Vec<String>,
    data: BTreeMap<String, Version>,
    operations: BTreeMap<String, Operation>,
}

impl Node {
    fn step(&mut self, event: &str) -> Vec<String> {
        match event.split(' ').collect::<Vec<_>>()[..] {
            ["start", ref nodes @ ..] => {
                self.nodes = nodes.iter().map(|name| name.to_string()).collect();
                vec![]
            }
            ["recovered", key, counter, value] => {
                self.data.insert(key.into(), version(counter, value));
                vec![]
            }
            ["read", id, key] => self.begin(id, key, None),
            ["write", id, key, value] => self.begin(id, key, Some(value.into())),
            ["from", leader, "get", id, key] => {
                let (counter, value) = self.data.get(key).cloned().unwrap_or((0, NONE.into()));
                vec![format!("send {leader} has {id} {counter} {value}")]
            }
            ["from", leader, "put", id, key, counter, value] => {
                let mut effects = vec![];
                let offered = version(counter, value);
                if self.data.get(key).is_none_or(|own| *own < offered) {
                    self.data.insert(key.into(), offered);
                    effects.push(format!("store {key} {counter} {value}"));
                }
                effects.push(format!("send {leader} stored {id}"));
                effects
            }
            ["from", node, "has", id, counter, value] => self.count_version(id, node, version(counter, value)),
            ["from", node, "stored", id] => self.count_copy(id, node),
            _ => panic!("unknown event: {event}"),
        }
    }

    fn begin(&mut self, id: &str, key: &str, writes: Option<String>) -> Vec<String> {
        let (newest, answered) = ((0, NONE.into()), BTreeSet::new());
        self.operations.insert(id.into(), Operation { key: key.into(), writes, newest, is_spreading: false, answered });
        self.nodes.iter().map(|node| format!("send {node} get {id} {key}")).collect()
    }

    fn count_version(&mut self, id: &str, node: &str, theirs: Version) -> Vec<String> {
        let Some(operation) = self.operations.get_mut(id).filter(|each| !each.is_spreading) else { return vec![] };
        operation.newest = theirs.max(operation.newest.clone());
        operation.answered.insert(node.into());
        if operation.answered.len() <= self.nodes.len() / 2 {
            return vec![];
        }
        match operation.writes.clone() {
            Some(value) => operation.newest = (operation.newest.0 + 1, value),
            // THE BUG: a read seems to be done here. But only a minority may have its version, and the next read may
            // ask the others.
            None if cfg!(hasty_reads) => return self.finish(id),
            None => {}
        }
        operation.is_spreading = true;
        operation.answered.clear();
        let Operation { key, newest: (counter, value), .. } = operation;
        self.nodes.iter().map(|node| format!("send {node} put {id} {key} {counter} {value}")).collect()
    }

    fn count_copy(&mut self, id: &str, node: &str) -> Vec<String> {
        let Some(operation) = self.operations.get_mut(id) else { return vec![] };
        operation.answered.insert(node.into());
        if operation.answered.len() > self.nodes.len() / 2 { self.finish(id) } else { vec![] }
    }

    fn finish(&mut self, id: &str) -> Vec<String> {
        self.operations.remove(id).iter().map(|done| format!("reply {id} {}", done.newest.1)).collect()
    }
}

fn version(counter: &str, value: &str) -> Version {
    (counter.parse().expect("a counter is a number"), value.into())
}

// WebAssembly functions take only numbers, so text passes through a buffer in the module's memory.
thread_local! {
    static NODE: RefCell<Node> = RefCell::default();
    static BUFFER: RefCell<Vec<u8>> = RefCell::default();
}

/// Gives the buffer a length, and returns its address.
#[unsafe(no_mangle)]
pub extern "C" fn buffer(length: usize) -> *mut u8 {
    BUFFER.with_borrow_mut(|bytes| {
        bytes.resize(length, 0);
        bytes.as_mut_ptr()
    })
}

/// Replaces the event in the buffer by its effects, and returns their length.
#[unsafe(no_mangle)]
pub extern "C" fn step() -> usize {
    BUFFER.with_borrow_mut(|bytes| {
        let effects = NODE.with_borrow_mut(|node| node.step(str::from_utf8(bytes).expect("events are UTF-8")));
        *bytes = effects.join("\n").into_bytes();
        bytes.len()
    })
}
