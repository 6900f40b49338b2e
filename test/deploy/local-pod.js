import { once } from "node:events";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LOOPBACK } from "./control-plane.js";
import { forgetCases, start } from "./project.js";

/**
 * Does a kubelet's work for one pod, with local processes in place of containers and folders in place of volumes. Commands,
 * variables and mounts are those that the API server has for the pod.
 */
export class LocalPod {
  #cluster;
  #pod;
  #project;
  /** The process of the container that runs, or that ran last. @type {ReturnType<typeof start> | undefined} */
  process;

  /**
   * @param {import("./control-plane.js").ControlPlane} cluster
   * @param {any} pod
   * @param {string} project the folder that stands for the image
   */
  constructor(cluster, pod, project) {
    this.#cluster = cluster;
    this.#pod = pod;
    this.#project = project;
  }

  /**
   * Runs the containers one after the other, and tells the API server how they ended.
   *
   * @param {Readonly<Record<string, string>>} [environment] in addition to the pod's
   * @returns {Promise<number>} the last exit code
   */
  async run(environment = {}) {
    const { metadata, spec } = this.#pod;
    await this.#cluster.kubectl(
      ["create", `--raw=/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/binding`, "--filename=-"],
      JSON.stringify({
        apiVersion: "v1",
        kind: "Binding",
        metadata: { name: metadata.name },
        target: { name: "local" },
      }),
    );
    const ready = [{ type: "Ready", status: "True" }];
    await this.#report({ phase: "Running", conditions: ready });
    let exitCode = 0;
    /** @type {Record<string, object[]>} */
    const statuses = { initContainerStatuses: [], containerStatuses: [] };
    for (const container of [...(spec.initContainers ?? []), ...spec.containers]) {
      exitCode = await this.#runContainer(container, environment);
      const { name, image } = container;
      const status = { name, image, imageID: "", ready: false, restartCount: 0, state: { terminated: { exitCode } } };
      statuses[spec.containers.includes(container) ? "containerStatuses" : "initContainerStatuses"]?.push(status);
      if (exitCode !== 0) break;
    }
    await this.#report({
      phase: exitCode === 0 ? "Succeeded" : "Failed",
      conditions: [{ type: "Ready", status: "False" }],
      ...statuses,
    });
    return exitCode;
  }

  /** Evicts the pod as `kubectl drain` does, and sends the signal that a kubelet would. */
  async evict() {
    const { name, namespace } = this.#pod.metadata;
    await this.#cluster.kubectl(
      ["create", `--raw=/api/v1/namespaces/${namespace}/pods/${name}/eviction`, "--filename=-"],
      JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } }),
    );
    this.process?.child.kill("SIGTERM");
  }

  /** @param {object} status */
  #report(status) {
    const patch = JSON.stringify({ status });
    return this.#cluster.kubectl(["patch", "pod", this.#pod.metadata.name, "--subresource=status", "--patch", patch]);
  }

  /**
   * @param {any} container
   * @param {Readonly<Record<string, string>>} environment
   * @returns {Promise<number>}
   */
  async #runContainer({ command, args, env = [], volumeMounts = [] }, environment) {
    /** @type {[string, string][]} */
    const mounts = [];
    for (const { name, mountPath } of volumeMounts) mounts.push([mountPath, await this.#volume(name)]);
    const local = (/** @type {string} */ text) => mounts.reduce((all, [from, to]) => all.replaceAll(from, to), text);
    /** @type {Record<string, string>} */
    const variables = { KUBERNETES_SERVICE_HOST: LOOPBACK, KUBERNETES_SERVICE_PORT: String(this.#cluster.port) };
    for (const { name, value, valueFrom } of env) {
      const [, kind = "", key = ""] = /^metadata\.(\w+)\['(.*)'\]$/.exec(valueFrom?.fieldRef.fieldPath) ?? [];
      variables[name] = value === undefined ? this.#pod.metadata[kind][key] : local(value);
    }
    const words = [...command, ...args].map((word) =>
      local(word).replaceAll(/\$\((\w+)\)/g, (unknown, name) => variables[name] ?? unknown),
    );
    this.process = start(words, this.#project, { ...variables, ...environment });
    const [code] = await once(this.process.child, "close");
    // The cases that a container has saved in its image end with it.
    forgetCases(this.#project);
    if (code === null) throw new Error(`a signal killed ${words.join(" ")}\n${this.process.output}`);
    return code;
  }

  /** @param {string} name */
  async #volume(name) {
    const { metadata, spec } = this.#pod;
    const claim = spec.volumes.find((/** @type {any} */ each) => each.name === name).persistentVolumeClaim?.claimName;
    const folder = join(this.#project, "volumes", claim ?? metadata.name);
    mkdirSync(folder, { recursive: true });
    if (claim !== undefined) {
      // Fails if the manifests do not create it.
      await this.#cluster.get("persistentvolumeclaim", claim);
      return folder;
    }
    // The only other volume is the one that the API server adds for the pod's service account.
    writeFileSync(join(folder, "token"), await this.#cluster.kubectl(["create", "token", spec.serviceAccountName]));
    writeFileSync(join(folder, "namespace"), metadata.namespace);
    copyFileSync(this.#cluster.certificate, join(folder, "ca.crt"));
    return folder;
  }
}
