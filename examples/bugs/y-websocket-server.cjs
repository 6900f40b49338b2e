// The bug is the client's, so a server that only accepts connections is enough.
new (require("ws").WebSocketServer)({ port: 80 });
