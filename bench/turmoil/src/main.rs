//! The rounds of `../rounds.ts` on turmoil: `rounds SEEDS ROUNDS PAUSE_MS WRITES`, where WRITES is `true` or `false`.

use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::{sleep, timeout};
use turmoil::fs::shim::tokio::fs::{File, OpenOptions};
use turmoil::net::{TcpListener, TcpStream};

const MESSAGE: [u8; 64] = [7; 64];
const PORT: u16 = 80;
const FOLLOWERS: [&str; 2] = ["n1", "n2"];

#[derive(Clone, Copy)]
struct Workload {
    rounds: u64,
    pause: Duration,
    writes: bool,
}

struct Log {
    file: File,
    length: u64,
}

impl Log {
    async fn open() -> std::io::Result<Log> {
        let file = OpenOptions::new().write(true).create(true).open("/log").await?;
        Ok(Log { file, length: 0 })
    }

    async fn append(&mut self, bytes: &[u8]) -> std::io::Result<()> {
        self.length += self.file.write_at(bytes, self.length).await? as u64;
        self.file.sync_data().await
    }
}

async fn follow(workload: Workload) -> turmoil::Result {
    let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
    let mut log = Log::open().await?;
    let (mut leader, _) = listener.accept().await?;
    let mut request = [0; MESSAGE.len()];
    while leader.read_exact(&mut request).await.is_ok() {
        if workload.writes {
            log.append(&request).await?;
        }
        leader.write_all(&request).await?;
    }
    Ok(())
}

async fn lead(workload: Workload) -> turmoil::Result {
    // Give the followers time to listen.
    sleep(Duration::from_millis(10)).await;
    let mut log = Log::open().await?;
    let mut followers = Vec::new();
    for name in FOLLOWERS {
        followers.push(TcpStream::connect((name, PORT)).await?);
    }
    let mut reply = [0; MESSAGE.len()];
    for _ in 0..workload.rounds {
        if workload.writes {
            log.append(&MESSAGE).await?;
        }
        for follower in &mut followers {
            follower.write_all(&MESSAGE).await?;
            timeout(Duration::from_secs(1), follower.read_exact(&mut reply)).await??;
        }
        sleep(workload.pause).await;
    }
    Ok(())
}

fn main() -> turmoil::Result {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [seeds, rounds, pause, writes] = arguments.as_slice() else {
        return Err("usage: rounds SEEDS ROUNDS PAUSE_MS WRITES".into());
    };
    let workload = Workload {
        rounds: rounds.parse()?,
        pause: Duration::from_millis(pause.parse()?),
        writes: writes.parse()?,
    };
    for seed in 1..=seeds.parse()? {
        // turmoil pays for each simulated millisecond, so its default latency of up to 100 ms would slow it down.
        let mut simulation = turmoil::Builder::new()
            .rng_seed(seed)
            .max_message_latency(Duration::from_millis(1))
            .simulation_duration(Duration::from_secs(3_600))
            .build();
        for name in FOLLOWERS {
            simulation.host(name, move || follow(workload));
        }
        simulation.client("n0", lead(workload));
        simulation.run()?;
    }
    Ok(())
}
