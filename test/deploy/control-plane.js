import { execFile, spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

export const LOOPBACK = "127.0.0.1";

/** Seconds after which something that should have happened long ago counts as never happening. */
const TIMEOUT = 600;

/**
 * Asks until there is an answer.
 *
 * @template T
 * @param {string} what
 * @param {() => Promise<T | undefined | false> | T | undefined | false} ask
 * @returns {Promise<T>}
 */
export async function until(what, ask) {
  for (const start = Date.now(); Date.now() - start < TIMEOUT * 1000; await setTimeout(500)) {
    const answer = await ask();
    if (answer !== undefined && answer !== false) return answer;
  }
  throw new Error(`waited in vain for ${what}`);
}

/** @param {number} count */
async function freePorts(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, LOOPBACK));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => /** @type {import("node:net").AddressInfo} */ (server.address()).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

/**
 * Kubernetes without nodes: etcd, the API server and the controller of Jobs, all on loopback. None of its programs inherits the
 * environment, so none can find another cluster.
 */
export class ControlPlane {
  /** @type {import("node:child_process").ChildProcess[]} */
  #children = [];
  #programs;
  #folder;
  #config;
  port = 0;
  /** The file with the API server's certificate and its issuer. */
  certificate;

  /**
   * @param {string} programs the folder that has them
   * @param {string} folder a folder to create
   */
  constructor(programs, folder) {
    mkdirSync(folder);
    this.#programs = programs;
    this.#folder = folder;
    this.#config = join(folder, "kubeconfig");
    this.certificate = join(folder, "apiserver.crt");
  }

  async start() {
    const folder = this.#folder;
    const [port = 0, clients, peers] = await freePorts(3);
    this.port = port;
    const [etcd, peer] = [clients, peers].map((each) => `http://${LOOPBACK}:${each}`);
    const [token, tokens, key] = [randomUUID(), join(folder, "tokens.csv"), join(folder, "accounts.key")];
    writeFileSync(tokens, `${token},admin,admin,system:masters\n`);
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    writeFileSync(key, privateKey.export({ type: "pkcs1", format: "pem" }));
    const cluster = { server: `https://${LOOPBACK}:${port}`, "certificate-authority": this.certificate };
    const config = {
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name: "test", cluster }],
      users: [{ name: "test", user: { token } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test", namespace: "default" } }],
      "current-context": "test",
    };
    writeFileSync(this.#config, JSON.stringify(config));

    this.#launch("etcd", {
      "data-dir": join(folder, "etcd"),
      "listen-client-urls": etcd,
      "advertise-client-urls": etcd,
      "listen-peer-urls": peer,
      "initial-advertise-peer-urls": peer,
      "initial-cluster": `default=${peer}`,
    });
    this.#launch("kube-apiserver", {
      "etcd-servers": etcd,
      "bind-address": LOOPBACK,
      "advertise-address": LOOPBACK,
      "secure-port": port,
      // It would refuse to publish a loopback address.
      "endpoint-reconciler-type": "none",
      "cert-dir": folder,
      "token-auth-file": tokens,
      "authorization-mode": "RBAC",
      "service-account-issuer": cluster.server,
      "service-account-key-file": key,
      "service-account-signing-key-file": key,
    });
    await until("the API server", () => this.kubectl(["get", "--raw=/readyz"]).catch(() => this.#checkAlive()));
    this.#launch("kube-controller-manager", {
      kubeconfig: this.#config,
      controllers: "job-controller,serviceaccount-controller",
      "leader-elect": false,
      "secure-port": 0,
    });
    await until("the controllers", () =>
      this.kubectl(["get", "serviceaccount/default"]).catch(() => this.#checkAlive()),
    );
  }

  /**
   * @param {readonly string[]} words
   * @param {string} [input]
   * @returns {Promise<string>} its output; rejects with its errors if it fails
   */
  kubectl(words, input = "") {
    const all = [`--kubeconfig=${this.#config}`, ...words];
    return new Promise((resolve, reject) => {
      const child = execFile(join(this.#programs, "kubectl"), all, { env: { HOME: this.#folder } }, (error, out) =>
        error === null ? resolve(out) : reject(error),
      );
      child.stdin?.on("error", () => undefined).end(input);
    });
  }

  /** @param {readonly string[]} words */
  async get(...words) {
    return JSON.parse(await this.kubectl(["get", "--output=json", ...words]));
  }

  async stop() {
    const running = this.#children.filter((child) => child.kill("SIGKILL"));
    await Promise.all(running.map((child) => once(child, "exit")));
  }

  /**
   * @param {string} name
   * @param {Readonly<Record<string, string | number | boolean | undefined>>} flags
   */
  #launch(name, flags) {
    const log = openSync(join(this.#folder, "log"), "a");
    const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    this.#children.push(spawn(join(this.#programs, name), words, { env: {}, stdio: ["ignore", log, log] }));
  }

  /** @returns {undefined} */
  #checkAlive() {
    const ended = this.#children.find((child) => child.exitCode !== null);
    if (ended === undefined) return;
    throw new Error(`${ended.spawnfile} has ended:\n${readFileSync(join(this.#folder, "log"), "utf8").slice(-3000)}`);
  }
}
