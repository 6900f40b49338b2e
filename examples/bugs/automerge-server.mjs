import { Repo } from "@automerge/automerge-repo";
import { WebSocketServerAdapter } from "@automerge/automerge-repo-network-websocket";
import { WebSocketServer } from "ws";

const server = new WebSocketServer({ port: Number(process.argv[2]) }, () => console.log(server.address().port));
new Repo({ network: [new WebSocketServerAdapter(server)] });
