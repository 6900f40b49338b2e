// Passes each connection on to the Redis of the node "db".
import { connect, createServer } from "node:net";
import { pipeline } from "node:stream";

createServer((client) => pipeline(client, connect(6379, "db"), client, () => client.destroy())).listen(7379);
