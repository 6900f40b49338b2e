"""A key-value store with one primary and two backups: store.py PORT FOLDER COMPACT_AFTER NAME ALL_NAMES...

Each epoch belongs to one node. That node becomes the primary if another node promises to ignore older epochs, and has
no better log. A backup first takes over the primary's log, and then appends what the primary prepares. An entry is
committed when the primary and one such backup have it on disk. Any node takes requests, and relays them to the primary.
"""

import copy
import os
import sys
from time import monotonic as now

from disk import RecordFile
from network import Network

MISTAKES = {int(number) for number in (os.environ.get("MISTAKE") or "0").split(",")}

HEARTBEAT = 0.1
SUSPECT_AFTER = 0.4  # Each node adds a heartbeat for each node before it, so that two seldom compete.
RESIGN_AFTER = 1.0
RETRY_AFTER = 0.5
REFUSE_AFTER = 1.0
GIVE_UP_AFTER = 3.0
FIELDS = {"read": {}, "delete": {}, "write": {"value": str}, "increment": {"delta": int}}


class Log:
    """The entries, and the data that the committed ones produce. The file holds a snapshot and the later entries."""

    def __init__(self, folder):
        self.file = RecordFile(folder, "log")
        empty = {"position": 0, "epoch": 0, "data": {}}
        snapshot, *records = list(self.file.read()) or [empty]
        # The entries change the data, and the snapshot must be written back as it was.
        self.restore(copy.deepcopy(snapshot))
        for record in records:
            self.entries[record["after"] - self.base :] = record["entries"]
            self.commit_to(record["commit"])
        # What we have read may be only in the page cache, and may have a torn end.
        self.file.replace(snapshot, self.record(self.base, self.entries))

    @property
    def last(self):
        return self.base + len(self.entries)

    def epoch_at(self, position):
        return self.base_epoch if position == self.base else self.entries[position - self.base - 1]["epoch"]

    def after(self, position):
        return self.entries[position - self.base :]

    def record(self, after, entries):
        return {"after": after, "entries": entries, "commit": self.commit}

    def put(self, after, entries):
        """Replaces all that follows a position. It is one record, so a crash cannot leave the log merely cut."""
        self.file.append(self.record(after, entries))
        self.entries[after - self.base :] = entries

    def snapshot(self):
        snapshot = {"position": self.commit, "epoch": self.epoch_at(self.commit), "data": self.data}
        if 4 not in MISTAKES:
            snapshot["sessions"] = self.sessions
        return snapshot

    def restore(self, snapshot):
        self.base = self.commit = snapshot["position"]
        self.base_epoch, self.entries = snapshot["epoch"], []
        self.data, self.sessions = snapshot["data"], snapshot.get("sessions", {})

    def install(self, snapshot, entries):
        self.restore(snapshot)
        self.entries = entries
        self.file.replace(snapshot, self.record(self.base, entries))

    def compact(self):
        snapshot, self.entries = self.snapshot(), self.after(self.commit)
        self.base, self.base_epoch = snapshot["position"], snapshot["epoch"]
        self.file.replace(snapshot, self.record(self.base, self.entries))

    def commit_to(self, position):
        """Applies entries, and returns their results by position."""
        results = {}
        while self.commit < min(position, self.last):
            self.commit += 1
            results[self.commit] = self.apply_once(self.entries[self.commit - self.base - 1])
        return results

    def apply_once(self, request):
        """A retried request can be in the log twice. Its origin no longer waits for any id below `floor`."""
        session = self.sessions.setdefault(request["origin"], {"floor": 0, "results": {}})
        floor = session["floor"] = max(session["floor"], request["floor"])
        results = session["results"] = {id: each for id, each in session["results"].items() if int(id) >= floor}
        if request["id"] >= floor and str(request["id"]) not in results:
            results[str(request["id"])] = self.apply(request)
        return results.get(str(request["id"]))

    def apply(self, request):
        key = request["key"]
        if request["op"] == "write":
            self.data[key] = request["value"]
        elif request["op"] == "delete":
            self.data.pop(key, None)
        elif not isinstance(self.data.get(key), str):  # An increment leaves a text alone, and returns null.
            self.data[key] = self.data.get(key, 0) + request["delta"]
            return self.data[key]


class Relay:
    """Holds the requests of this node's clients, and repeats them until some primary answers."""

    def __init__(self, node):
        self.node, self.pending = node, {}
        self.next_id = node.starts << 32  # Ids must keep growing across restarts.

    def on_client(self, message, connection):
        op = str(message.get("op"))
        fields = {"op": str, "key": str, **FIELDS.get(op, {})}
        if op not in FIELDS or any(type(message.get(name)) is not kind for name, kind in fields.items()):
            return connection.send({"status": "invalid"})
        id = self.next_id = self.next_id + 1
        request = {**{name: message[name] for name in fields}, "origin": self.node.name, "id": id}
        self.pending[id] = {"request": request, "client": connection, "began": now(), "sent": None}
        self.submit(self.pending[id])

    def submit(self, call):
        if self.node.primary is not None:
            call["sent"] = now()
            self.node.send(self.node.primary, "request", request={**call["request"], "floor": min(self.pending)})

    def submit_all(self):
        for call in list(self.pending.values()):
            self.submit(call)

    def finish(self, id, **reply):
        if id in self.pending:
            self.pending.pop(id)["client"].send(reply)

    def tick(self):
        for id, call in list(self.pending.items()):
            age = now() - call["began"]
            had_no_effect = call["sent"] is None or call["request"]["op"] == "read"
            if age > (REFUSE_AFTER if had_no_effect else GIVE_UP_AFTER):
                self.finish(id, status="unavailable" if had_no_effect else "unknown")
            elif call["sent"] is None or now() - call["sent"] > RETRY_AFTER:
                self.submit(call)


class Node:
    def __init__(self, network, folder, compact_after, name, names):
        self.network, self.compact_after, self.name, self.names = network, compact_after, name, names
        self.peers = [each for each in names if each != name]
        self.log, self.epochs_file = Log(folder), RecordFile(folder, "epochs")
        # `epoch` is the newest that we have promised; `synced` is the newest whose primary's log we have taken over.
        self.epoch, self.synced, self.starts = next(self.epochs_file.read(), (0, 0, 0))
        self.starts += 1
        self.save_epochs()
        self.role, self.primary = "backup", None
        self.heard = self.probed = now()
        self.join_due = 0
        self.waiting = {}  # The requests that wait for a commit, by their position in the log.
        self.relay = Relay(self)

    def save_epochs(self):
        self.epochs_file.replace([self.epoch, self.synced, self.starts])

    def rank(self):
        """Of any two nodes, the one with the higher rank has every committed entry."""
        return [self.synced, self.log.last]

    def send(self, to, kind, **fields):
        message = {"type": kind, "from": self.name, "epoch": self.epoch, **fields}
        if to == self.name:
            getattr(self, "on_" + kind)(message)
        else:
            self.network.send(to, message)

    def broadcast(self, kind, **fields):
        for peer in self.peers:
            self.send(peer, kind, **fields)

    def on_peer(self, message, connection):
        handler = getattr(self, f"on_{message.get('type')}", None)
        if handler is None or message.get("from") not in self.peers:
            return connection.close()
        self.network.heard(message["from"], connection)
        if message["epoch"] < self.epoch:
            return self.send(message["from"], "outdated")
        if message["epoch"] > self.epoch:
            self.enter(message["epoch"])
        handler(message)

    def on_outdated(self, message):
        """Its epoch was all that this message had to say."""

    def tick(self):
        if self.role == "primary" and now() - self.heard > RESIGN_AFTER:
            self.step_down()  # If the backups hear us but we do not hear them, only our silence frees them.
        elif self.role == "primary":
            self.prepare([])
        elif now() - self.heard > SUSPECT_AFTER + HEARTBEAT * self.names.index(self.name):
            self.probe()
        self.relay.tick()

    def commit_to(self, position):
        for committed, result in self.log.commit_to(position).items():
            if committed in self.waiting:
                self.answer(self.waiting.pop(committed), result)
        if self.log.commit - self.log.base >= self.compact_after:
            self.log.compact()

    # The change of epochs.

    def step_down(self):
        if self.role == "primary":
            print("no longer the primary")
        self.role, self.primary = "backup", None
        if 3 not in MISTAKES:
            self.waiting.clear()  # Another primary may fill these positions with other entries.

    def enter(self, epoch):
        self.step_down()
        self.epoch, self.join_due = epoch, 0
        self.save_epochs()
        self.heard = now()

    def probe(self):
        """Asks before it claims an epoch, so that a node with a bad link cannot depose a working primary."""
        self.role, self.primary = "seeker", None
        if now() - self.probed > 1.5 * HEARTBEAT:
            self.probed = now()
            self.broadcast("probe")

    def on_probe(self, message):
        if self.role != "primary" and now() - self.heard > SUSPECT_AFTER - HEARTBEAT:
            self.send(message["from"], "vacant", rank=self.rank())

    def on_vacant(self, message):
        if self.role == "seeker" and self.rank() >= message["rank"]:
            count = len(self.names)
            self.enter((self.epoch // count + 1) * count + self.names.index(self.name))
            self.role = "claimant"
            self.broadcast("claim")

    def on_claim(self, message):
        self.send(message["from"], "promise", rank=self.rank())

    def on_promise(self, message):
        if self.role == "claimant" and self.rank() >= message["rank"]:
            self.take_over()

    def take_over(self):
        self.synced = self.epoch
        self.save_epochs()
        self.role, self.primary, self.heard = "primary", self.name, now()
        self.inherited, self.round = self.log.last, 0
        self.early_reads, self.reads = [], []
        print(f"primary of epoch {self.epoch}")
        self.prepare([])
        self.relay.submit_all()

    # The primary.

    def prepare(self, entries):
        """Sends the newest entries. Without any, this is a heartbeat."""
        self.round += 1
        after = self.log.last - len(entries)
        self.broadcast("prepare", after=after, entries=entries, commit=self.log.commit, round=self.round)

    def on_request(self, message):
        request = message["request"]
        if self.role != "primary":
            return
        if request["op"] == "read":
            return self.read(request)
        entries = [{**request, "epoch": self.epoch}]
        self.log.put(self.log.last, entries)
        self.waiting[self.log.last] = request
        self.prepare(entries)

    def read(self, request):
        if self.log.commit < self.inherited and 1 not in MISTAKES:
            return self.early_reads.append(request)  # The former primary may have acknowledged those entries.
        # The value is current only if a backup still follows us after this moment.
        self.prepare([])
        self.reads.append((self.round, request, self.log.data.get(request["key"])))

    def on_ack(self, message):
        if self.role != "primary":
            return
        self.heard = now()
        self.commit_to(message["last"])
        while self.reads and (self.reads[0][0] <= message["round"] or 5 in MISTAKES):
            self.answer(*self.reads.pop(0)[1:])
        early_reads, self.early_reads = self.early_reads, []
        for request in early_reads:
            self.read(request)

    def answer(self, request, value):
        self.send(request["origin"], "answer", id=request["id"], value=value)

    def on_answer(self, message):
        self.relay.finish(message["id"], status="ok", value=message["value"])

    def common_position(self, join):
        """How far the backup's log is certainly ours. One epoch puts only one entry at a position."""
        if self.log.base <= join["last"] <= self.log.last:
            if self.log.epoch_at(join["last"]) == join["last_epoch"] or 2 in MISTAKES:
                return join["last"]
        return join["commit"]

    def on_join(self, message):
        if self.role != "primary":
            return
        after, snapshot = self.common_position(message), None
        if after < self.log.base:
            after, snapshot = self.log.commit, self.log.snapshot()
        fields = {"after": after, "entries": self.log.after(after), "commit": self.log.commit, "round": self.round}
        self.send(message["from"], "catchup", snapshot=snapshot, **fields)

    # A backup.

    def on_prepare(self, message):
        self.role, self.heard = "backup", now()
        if self.synced != self.epoch or message["after"] > self.log.last:
            return self.join(message["from"])
        if entries := message["entries"][self.log.last - message["after"] :]:
            self.log.put(self.log.last, entries)
        self.acknowledge(message)

    def join(self, primary):
        if now() >= self.join_due:  # A catch-up is large, so we do not ask for one with every heartbeat.
            self.join_due = now() + RETRY_AFTER / 2
            log = self.log
            self.send(primary, "join", commit=log.commit, last=log.last, last_epoch=log.epoch_at(log.last))

    def on_catchup(self, message):
        self.role = "backup"
        if self.synced == self.epoch and message["after"] + len(message["entries"]) <= self.log.last:
            return  # A late copy must not cut off what we have acknowledged since.
        if 6 in MISTAKES:
            self.mark_synced()
        self.take_log(message["snapshot"], message["after"], message["entries"])
        self.mark_synced()  # This raises our rank, which only the whole log justifies.
        self.acknowledge(message)

    def take_log(self, snapshot, after, entries):
        if snapshot is not None and after > self.log.commit:
            return self.log.install(snapshot, entries)
        known = max(0, self.log.commit - after)
        self.log.put(after + known, entries[known:])

    def mark_synced(self):
        if self.synced != self.epoch:
            self.synced = self.epoch
            self.save_epochs()

    def acknowledge(self, message):
        self.send(message["from"], "ack", last=self.log.last, round=message["round"])
        self.commit_to(message["commit"])
        self.heard = now()  # The time that our own disk took is not the primary's silence.
        if self.primary is None:
            self.primary = message["from"]
            print(f"backup of {self.primary} in epoch {self.epoch}")
            self.relay.submit_all()


def main(port, folder, compact_after, name, *names):
    network = Network(peer_port=int(port) + 1)
    node = Node(network, folder, int(compact_after), name, names)
    network.listen(network.peer_port, node.on_peer)
    network.listen(int(port), node.relay.on_client)
    print("started as a backup")
    due = now()
    while True:
        network.poll(max(0, due - now()))
        if now() >= due:
            node.tick()
            due = now() + HEARTBEAT


if __name__ == "__main__":
    main(*sys.argv[1:])
