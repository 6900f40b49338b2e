const http = require("node:http");
const net = require("node:net");
const { listen, tell, textOf } = require("./lib/sockets.cjs");

const REQUEST = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
const SHORT = { headersTimeout: 30, requestTimeout: 60, connectionsCheckingInterval: 10 };

/** Sends text to a new server, and returns the lines of the answer. */
async function ask(text, listener, options = {}) {
  const client = net.connect(await listen(http.createServer(options, listener)), "127.0.0.1");
  client.write(text);
  return (await textOf(client)).replace(/\w+, .* GMT/, "NOW").split("\r\n");
}

void tell({
  "headers that are set": () => ask(REQUEST, (_, response) => response.setHeader("A", "date").end()),
  "headers in an object": () => ask(REQUEST, (_, response) => response.writeHead(200, { A: ["1", "2"] }).end()),
  "headers in a list": () => ask(REQUEST, (_, response) => response.writeHead(200, ["A", "date"]).end()),
  "a date of the program": () => ask(REQUEST, (_, response) => response.writeHead(200, [["date", "then"]]).end()),
  "a client that sends nothing": () => ask("", () => {}, SHORT),
  "half a head": () => ask("GET / HTTP/1.1\r\nHo", () => {}, SHORT),
  "half a body": () => ask("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nx", () => {}, SHORT),
});
