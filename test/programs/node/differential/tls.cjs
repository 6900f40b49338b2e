const { constants } = require("node:crypto");
const { once } = require("node:events");
const { readFileSync } = require("node:fs");
const https = require("node:https");
const net = require("node:net");
const { Duplex } = require("node:stream");
const tls = require("node:tls");
const { codeOf, identity, listen, pair, tell, textOf } = require("./lib/sockets.cjs");

const TRUSTING = { host: "127.0.0.1", servername: "localhost", ca: identity.cert };

const connect = async (server, options) => tls.connect({ ...TRUSTING, port: await listen(server), ...options });

/** A certificate that the one of `identity` has signed, for the same key. */
const signed = { ...identity, cert: readFileSync(`${__dirname}/lib/service.pem`) };

const echo = (socket) => socket.pipe(socket);

void tell({
  async "both ends after the handshake"() {
    const describe = (socket) => [socket.encrypted, socket.authorized, socket.alpnProtocol, socket.servername];
    const server = tls.createServer({ ...identity, ALPNProtocols: ["b", "a"] }, (socket) =>
      socket.end(String(describe(socket))),
    );
    const client = await connect(server, { ALPNProtocols: ["a", "b"] });
    const events = [];
    for (const name of ["connect", "secureConnect", "end"]) client.on(name, () => events.push(name));
    await once(client, "secureConnect");
    const shown = [client.getPeerCertificate().subject.CN, client.getPeerX509Certificate().subject];
    return [describe(client), shown, client.getProtocol(), await textOf(client), events];
  },
  async "a large write before the handshake"() {
    const client = await connect(tls.createServer(identity, echo));
    return (await textOf(client.end("x".repeat(1 << 20)))).length;
  },
  async "callbacks choose the certificate and the protocol"() {
    const asked = [];
    const server = tls.createServer({
      SNICallback: (name, done) => setTimeout(done, asked.push(name), null, tls.createSecureContext(identity)),
      ALPNCallback: ({ protocols }) => protocols.at(-1),
    });
    const client = await connect(server, { ALPNProtocols: ["first", "last"] });
    await once(client, "secureConnect");
    return [asked, client.getPeerCertificate().subject.CN, client.end().alpnProtocol];
  },
  async "no common protocol"() {
    return codeOf(await connect(tls.createServer({ ...identity, ALPNProtocols: ["a"] }), { ALPNProtocols: ["b"] }));
  },
  async "no common version"() {
    const server = tls.createServer({ ...identity, minVersion: "TLSv1.3" });
    return Promise.all([codeOf(server, "tlsClientError"), codeOf(await connect(server, { maxVersion: "TLSv1.2" }))]);
  },
  async "the newest common version, and what both ends know of the handshake"() {
    const seen = [];
    for (const limit of [{}, { maxVersion: "TLSv1.2" }, { secureOptions: constants.SSL_OP_NO_TLSv1_3 }]) {
      const server = tls.createServer({ ...identity, ...limit }, (socket) => socket.end(socket.getPeerFinished()));
      const client = await connect(server);
      const [finished] = await once(client, "data");
      seen.push(
        client.getProtocol(),
        finished.length,
        finished.equals(client.getFinished()),
        typeof client.getSession(),
      );
    }
    return seen;
  },
  async "a client that pins another certificate"() {
    const checkServerIdentity = (name, { subject }) => Object.assign(new Error(), { code: `${name} ${subject.CN}` });
    return codeOf(await connect(tls.createServer(identity), { checkServerIdentity }));
  },
  async "the chain of issuers"() {
    const client = await connect(tls.createServer(signed), { servername: "service" });
    await once(client, "secureConnect");
    const { subject, issuerCertificate: root } = client.end().getPeerCertificate(true);
    return [
      subject.CN,
      root.subject.CN,
      root.issuerCertificate === root,
      client.getPeerCertificate().issuerCertificate,
    ];
  },
  async "a server that asks for a certificate, and does not insist"() {
    const ask = async (ca, options) => {
      const settings = { ...identity, ca, requestCert: true, rejectUnauthorized: false };
      return textOf(
        await connect(
          tls.createServer(settings, (socket) => socket.end(`${socket.authorized}`)),
          options,
        ),
      );
    };
    return [await ask(identity.cert, signed), await ask(identity.cert, {}), await ask(undefined, signed)];
  },
  async "a server that demands a certificate"() {
    const options = { ...identity, ca: identity.cert, requestCert: true };
    const greet = (socket) => socket.end(`${socket.authorized} ${socket.getPeerCertificate().subject.CN}`);
    const strict = tls.createServer(options, greet);
    (await connect(strict)).on("error", () => {}).resume();
    const refusal = await codeOf(strict, "tlsClientError");
    return [refusal, await textOf(await connect(tls.createServer(options, greet), identity))];
  },
  async "a client without the required certificate gets an error, and no data"() {
    const server = tls.createServer({ ...identity, ca: identity.cert, requestCert: true }, (socket) =>
      socket.end("in"),
    );
    const received = [];
    const client = (await connect(server)).on("data", (bytes) => received.push(String(bytes)));
    return [await codeOf(client), received];
  },
  async "a request that waits for a handshake that fails"() {
    const port = await listen(https.createServer({ ...identity, maxVersion: "TLSv1.2" }));
    return codeOf(https.get({ ...TRUSTING, port, minVersion: "TLSv1.3", agent: false }));
  },
  async "a client that trusts nobody"() {
    const client = await connect(tls.createServer(identity), { ca: undefined, rejectUnauthorized: false });
    await once(client, "secureConnect");
    return client.end().authorized;
  },
  async "a plain client"() {
    const server = https.createServer(identity);
    const client = net.connect(await listen(server), "127.0.0.1").on("error", () => {});
    client.resume().write("GET / HTTP/1.1\r\n\r\n");
    return codeOf(server, "tlsClientError");
  },
  "a plain server": async () =>
    codeOf(await connect(net.createServer((socket) => socket.resume().write("220 ready\r\n")))),
  "a server that hangs up": async () =>
    codeOf(await connect(net.createServer((socket) => socket.once("data", () => socket.end())))),
  async "upgrading after plain text"() {
    const [client, server] = await pair();
    client.write("STARTTLS");
    await once(server, "data");
    server.write("go");
    echo(new tls.TLSSocket(server, { isServer: true, ...identity }));
    await once(client, "data");
    const closed = once(client, "close");
    return [await textOf(tls.connect({ ...TRUSTING, socket: client }).end("secret")), await closed];
  },
  async "at the second address of a name"() {
    const addresses = [
      { address: "::1", family: 6 },
      { address: "127.0.0.1", family: 4 },
    ];
    const lookup = (_, __, done) => setImmediate(done, null, addresses);
    const client = await connect(tls.createServer(identity, echo), { host: "service", lookup, autoSelectFamily: true });
    await once(client, "secureConnect");
    return textOf(client.end("second"));
  },
  async "a socket that is made by hand"() {
    const socket = net.connect(await listen(tls.createServer(identity, echo)), "127.0.0.1");
    await once(socket, "connect");
    const client = new tls.TLSSocket(socket);
    return [await textOf(client.end("by hand")), await once(client, "close").then(() => client.ssl)];
  },
  async "on any stream"() {
    const socket = net.connect(await listen(tls.createServer(identity, echo)), "127.0.0.1");
    const tunnel = new Duplex({
      read() {},
      write: (bytes, _, done) => socket.write(bytes, done),
      final: (done) => socket.end(done),
    });
    socket.on("data", (bytes) => tunnel.push(bytes)).on("end", () => tunnel.push(null));
    return textOf(tls.connect({ ...TRUSTING, socket: tunnel }).end("through"));
  },
  async "https keeps its connection"() {
    const port = await listen(
      https.createServer(identity, ({ socket }, response) => response.end(socket.alpnProtocol)),
    );
    const ask = async () => {
      const request = https.get({ ...TRUSTING, port, ALPNProtocols: ["h2", "http/1.1"] });
      return [await textOf((await once(request, "response"))[0]), request.reusedSocket];
    };
    const first = await ask();
    await new Promise(setImmediate);
    const second = await ask();
    https.globalAgent.destroy();
    return [first, second];
  },
});
