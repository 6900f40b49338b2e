"""An ordinary server on one node, with a thread for each connection. Replace it with your own.

Each request is a line: `GET key`, `SET key value` or `DEL key`.
"""

import os
import signal
import socket
import sys
import threading
import zlib

# A run writes little, so only a small limit lets it test the compaction.
MAX_APPENDED = 32


def encode(change):
    return b"%08x %s\n" % (zlib.crc32(change), change)


class Store:
    """Keeps its data in memory, and logs each change before it answers."""

    def __init__(self, folder):
        self.folder = folder
        self.path = os.path.join(folder, "log")
        self.data = {}
        self.lock = threading.Lock()
        self.log = None
        self.appended = 0
        self.recover()
        # After a failed sync, the recovered records may be only in the page cache, so they are written again.
        self.compact()

    def recover(self):
        try:
            with open(self.path, "rb") as log:
                lines = log.readlines()
        except FileNotFoundError:
            return
        for line in lines:
            change = line[:-1].partition(b" ")[2]
            # A crash may have torn the last record, which was not acknowledged.
            if line != encode(change):
                break
            self.apply(change)

    def compact(self):
        """Replaces the log by one that has only the current values."""
        if self.log is not None:
            self.log.close()
        self.log = open(self.path + ".new", "wb")
        self.log.writelines(encode(b"SET %s %s" % pair) for pair in self.data.items())
        self.log.flush()
        os.fsync(self.log.fileno())
        os.rename(self.path + ".new", self.path)
        # A new name survives a power loss only if its folder is synced too.
        folder = os.open(self.folder, os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)
        self.appended = 0

    def commit(self, change):
        with self.lock:
            try:
                if self.appended == MAX_APPENDED:
                    self.compact()
                self.log.write(encode(change))
                self.log.flush()
                os.fdatasync(self.log.fileno())  # BREAK ME: remove this line
            except OSError as error:
                # After an error of the disk, only a recovery can tell what the log holds.
                print(f"cannot write the log: {error}", file=sys.stderr)
                os._exit(1)
            self.appended += 1
            self.apply(change)

    def apply(self, change):
        command, key, *value = change.split(b" ", 2)
        if command == b"SET":
            self.data[key] = value[0]
        else:
            self.data.pop(key, None)


def answer(store, request):
    command, *words = request.split(b" ", 2)
    if command == b"GET" and len(words) == 1:
        value = store.data.get(words[0])
        return b"NONE" if value is None else b"VALUE " + value
    if (command, len(words)) in ((b"SET", 2), (b"DEL", 1)):
        store.commit(request)
        return b"OK"
    return b"ERROR use GET key, SET key value or DEL key"


def serve(store, client):
    try:
        with client, client.makefile("rb") as requests:
            for line in requests:
                # A line without its end is the rest of a broken connection, and must not be stored.
                if line.endswith(b"\n"):
                    client.sendall(answer(store, line[:-1]) + b"\n")
    except ConnectionError as error:
        print(f"lost a client: {error}")


def stop(store):
    """Lets the current change finish, and begins no other."""
    with store.lock:
        os._exit(0)


def main(port="8080", folder="."):
    store = Store(folder)
    print(f"recovered {len(store.data)} keys")
    signal.signal(signal.SIGTERM, lambda *_: stop(store))
    listener = socket.create_server(("", int(port)))
    # Python runs a handler only between its own steps, so a signal just before accept() waits until that returns.
    listener.settimeout(1)
    while True:
        try:
            client, _ = listener.accept()
        except socket.timeout:
            continue
        threading.Thread(target=serve, args=(store, client), daemon=True).start()


if __name__ == "__main__":
    main(*sys.argv[1:])
