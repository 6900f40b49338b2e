# A store that acknowledges a write as soon as it has sent a datagram to its writer.
import os, socket, sys, threading

values = {}
for name in os.listdir("."):
    if name[0] != ".":
        values[name] = open(name, "rb").read()
front, back = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM)

def store():
    folder = os.open(".", os.O_RDONLY)
    try:
        while True:
            key, value = back.recv(65536).split()
            with open(".new", "wb") as file:
                file.write(value)
                file.flush()
                os.fsync(file.fileno())
            os.rename(".new", key)
            os.fsync(folder)
    finally:
        os._exit(1)

def serve(client):
    for line in client.makefile("rb"):
        verb, key, *value = line.split()
        if verb == b"r":
            found = values.get(key.decode())
            client.sendall(b"+" + found + b"\n" if found else b"-\n")
        elif len(line) > 60000:
            client.sendall(b"!\n")
        else:
            front.send(line[2:])
            values[key.decode()] = value[0]
            client.sendall(b"+\n")

threading.Thread(target=store).start()
listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
