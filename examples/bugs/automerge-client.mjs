import { Repo } from "@automerge/automerge-repo";
import { WebSocketClientAdapter } from "@automerge/automerge-repo-network-websocket";

new Repo({ network: [new WebSocketClientAdapter(process.argv[2])] });
