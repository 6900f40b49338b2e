// pglite-socket asks for no password. This server only checks one, with SCRAM as PostgreSQL does.
import { createServer } from "node:net";
import { createScramSha256Data } from "pg-gateway";
import { fromNodeSocket } from "pg-gateway/node";

const auth = { method: "scram-sha-256", getScramSha256Data: () => createScramSha256Data("secret") };
createServer((socket) => fromNodeSocket(socket, { auth })).listen(5432);
