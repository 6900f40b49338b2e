import { redisProtocol, serverDesign } from "faultline/server";

const CONFIGURATION = `
dir /data
# The action below connects from another simulated machine. Keep the default on a real server.
protected-mode no
appendonly yes
# BREAK ME: with "everysec" or "no", a power loss destroys the latest changes.
appendfsync always
save ""
# A run writes too little for the server to rewrite its log at the usual size.
auto-aof-rewrite-min-size 1kb
`;

// The promises hold only if your own start script has these steps too:
// - A power loss can damage the end of the log, and the server does not start until that end is removed.
// - After a kill or a failed fsync, the server would serve changes that are only in the page cache. So dd writes them again.
const START = `
for log in appendonly.aof appendonlydir/*.incr.aof; do
  test -s "$log" || continue
  echo y | redis-check-aof --fix "$log"
  dd if="$log" of="$log" bs=1M conv=notrunc,fsync status=none || exit
done
exec redis-server /etc/store.conf
`;

// One node that syncs each change before it replies. It promises that reads are linearizable, and that no acknowledged
// change is lost, even in a power loss. Replicas would promise less, because a failover can lose changes.
export default serverDesign("sh", {
  ...redisProtocol,
  nodes: 1,
  fileSystem: "ext4",
  args: ["/etc/start.sh"],
  commands: ["redis-server", "redis-check-aof", "dd"],
  files: { "/etc/start.sh": START, "/etc/store.conf": CONFIGURATION },
  actions: {
    async rewrite(id, { ask, sleep }) {
      for (let tries = 0; tries < 10; tries++) {
        const reply = await ask(id, ({ redis }) => redis("BGREWRITEAOF"));
        if (reply?.error === undefined) return reply !== undefined;
        // The server refuses while a rewrite of its own is running.
        await sleep(50);
      }
      return false;
    },
  },
});
