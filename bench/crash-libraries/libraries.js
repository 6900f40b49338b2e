/**
 * The libraries of the table, each with a typical program: it saves the numbers 1 and 2, and reads what is there. This
 * file is copied to where the libraries are installed.
 */
import { rmSync } from "node:fs";
import { open, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";

/**
 * Loads a library. Its name is no literal, so that nothing looks for it in this repository.
 *
 * @param {string} name
 * @returns {Promise<any>}
 */
const load = (name) => import(name);

/** @typedef {import("../../programs/crash/index.ts").CrashTestOptions<number>} Options */
/**
 * `before` says what `setup` leaves in the folder.
 *
 * @typedef {Pick<Options, "workload" | "check" | "setup"> & { readonly before?: string }} Program
 */

/** More than a block of the disk, so that a full disk can have room for a part of it. */
const PADDING = "x".repeat(6_000);

/** @param {number} n */
const textOf = (n) => JSON.stringify({ n, padding: PADDING });

/**
 * A program for a library that writes a file.
 *
 * @param {(path: string, n: number) => unknown} write
 * @returns {Program}
 */
const file = (write) => ({
  workload: async ({ folder, saved }) => {
    for (const n of [1, 2]) {
      await write(join(folder, "data.json"), n);
      saved(n);
    }
  },
  check: async ({ folder }) => {
    const text = await readFile(join(folder, "data.json"), "utf8").catch(
      (/** @type {NodeJS.ErrnoException} */ error) => {
        if (error.code === "ENOENT") return '{"n":0}';
        throw error;
      },
    );
    return JSON.parse(text).n;
  },
});

/**
 * A program for a library that keeps values by name.
 *
 * @param {(folder: string) => unknown} start
 * @param {(store: any, n: number) => unknown} save
 * @param {(store: any) => unknown} read
 * @returns {Program}
 */
const store = (start, save, read) => ({
  workload: async ({ folder, saved }) => {
    const opened = await start(folder);
    for (const n of [1, 2]) {
      await save(opened, n);
      saved(n);
    }
  },
  check: async ({ folder }) => /** @type {number} */ ((await read(await start(folder))) ?? 0),
});

/**
 * The program that saves as docs/crash-testing.md recommends.
 *
 * @param {string} padding
 */
export const safeProgram = (padding) =>
  file(async (path, n) => {
    await writeFile(`${path}.tmp`, JSON.stringify({ n, padding }), { flush: true });
    await rename(`${path}.tmp`, path);
    const folder = await open(join(path, ".."));
    await folder.sync();
    await folder.close();
  });

/** @type {Readonly<Record<string, () => Promise<Program | Program[]>>>} */
export const libraries = {
  lowdb: async () => {
    const { Low } = await load("lowdb");
    const { JSONFile } = await load("lowdb/node");
    return store(
      async (folder) => {
        const db = new Low(new JSONFile(join(folder, "db.json")), { n: 0 });
        await db.read();
        return db;
      },
      (db, n) => {
        db.data = { n, padding: PADDING };
        return db.write();
      },
      (db) => db.data.n,
    );
  },
  "write-file-atomic": async () => {
    const { default: writeFileAtomic } = await load("write-file-atomic");
    return file((path, n) => writeFileAtomic(path, textOf(n)));
  },
  atomically: async () => {
    const atomically = await load("atomically");
    return file((path, n) => atomically.writeFile(path, textOf(n)));
  },
  conf: async () => {
    const { default: Conf } = await load("conf");
    return store(
      (cwd) => new Conf({ cwd }),
      (conf, n) => conf.set({ n, padding: PADDING }),
      (conf) => conf.get("n"),
    );
  },
  configstore: async () => {
    const { default: Configstore } = await load("configstore");
    return store(
      (folder) => new Configstore("test", undefined, { configPath: join(folder, "config.json") }),
      (config, n) => config.set({ n, padding: PADDING }),
      (config) => config.get("n"),
    );
  },
  "fs-extra": async () => {
    const { default: extra } = await load("fs-extra");
    return file((path, n) => extra.outputJson(path, { n, padding: PADDING }));
  },
  "node-persist": async () => {
    const { default: persist } = await load("node-persist");
    return store(
      async (dir) => {
        const storage = persist.create({ dir });
        await storage.init();
        return storage;
      },
      (storage, n) => storage.setItem("state", { n, padding: PADDING }),
      async (storage) => (await storage.getItem("state"))?.n,
    );
  },
  unstorage: async () => {
    const { createStorage } = await load("unstorage");
    const { default: driver } = await load("unstorage/drivers/fs");
    return store(
      (base) => createStorage({ driver: driver({ base }) }),
      (storage, n) => storage.setItem("state", { n, padding: PADDING }),
      async (storage) => (await storage.getItem("state"))?.n,
    );
  },
  "@seald-io/nedb": async () => {
    const { default: Datastore } = await load("@seald-io/nedb");
    const start = async (/** @type {string} */ folder) => {
      const db = new Datastore({ filename: join(folder, "data.db") });
      await db.loadDatabaseAsync();
      return db;
    };
    const program = store(
      start,
      (db, n) => db.updateAsync({ _id: "state" }, { _id: "state", n, padding: PADDING }, { upsert: true }),
      async (db) => (await db.findOneAsync({ _id: "state" }))?.n,
    );
    // The library opens a database only if at most a tenth of its records are damaged, so the result depends on the
    // number of records.
    const others = Array.from({ length: 40 }, (_, id) => ({ _id: `other ${id}` }));
    /** @type {Program["setup"]} */
    const setup = async ({ folder }) => (await start(folder)).insertAsync(others);
    return [program, { ...program, setup, before: "40 other records" }];
  },
  cacache: async () => {
    const { default: cacache } = await load("cacache");
    return store(
      (folder) => folder,
      (folder, n) => cacache.put(folder, "state", textOf(n)),
      async (folder) => {
        try {
          return JSON.parse((await cacache.get(folder, "state")).data.toString()).n;
        } catch (error) {
          // A cache may lose an entry, as long as it reports the entry as missing or corrupt.
          if (["ENOENT", "EINTEGRITY"].includes(/** @type {{ code: string }} */ (error).code)) return 0;
          throw error;
        }
      },
    );
  },
  "isomorphic-git": async () => {
    const { default: git } = await load("isomorphic-git");
    const { default: fs } = await load("node:fs");
    const author = { name: "test", email: "test@example.org", timestamp: 1, timezoneOffset: 0 };
    return {
      before: "an empty repository",
      setup: ({ folder: dir }) => git.init({ fs, dir }),
      workload: async ({ folder: dir, saved }) => {
        for (const n of [1, 2]) {
          await git.commit({ fs, dir, message: String(n), author });
          saved(n);
        }
      },
      check: async ({ folder: dir }) => {
        const log = await git.log({ fs, dir }).catch((/** @type {{ code?: string }} */ error) => {
          if (error.code === "NotFoundError") return [];
          throw error;
        });
        return log.length;
      },
    };
  },
  "node-sqlite3-wasm": async () => {
    const { default: sqlite } = await load("node-sqlite3-wasm");
    const use = (/** @type {string} */ folder, /** @type {(db: any) => any} */ action) => {
      const db = new sqlite.Database(join(folder, "data.db"));
      try {
        return action(db);
      } finally {
        db.close();
      }
    };
    return {
      before: "a table with one row",
      setup: ({ folder }) => use(folder, (db) => db.exec("CREATE TABLE state (n); INSERT INTO state VALUES (0)")),
      workload: ({ folder, saved }) =>
        use(folder, (db) => {
          for (const n of [1, 2]) {
            db.run("UPDATE state SET n = ?", [n]);
            saved(n);
          }
        }),
      check: ({ folder }) => {
        // A killed process leaves its lock behind, and nobody can open the database until somebody deletes it.
        rmSync(join(folder, "data.db.lock"), { recursive: true, force: true });
        return use(folder, (db) => db.get("SELECT n FROM state").n);
      },
    };
  },
  "crash-safe-write-file": async () => {
    const { default: safe } = await load("crash-safe-write-file");
    return file(
      (path, n) =>
        new Promise((resolve, reject) => {
          safe.writeFile(path, textOf(n), (/** @type {unknown} */ error) =>
            error ? reject(error) : resolve(undefined),
          );
        }),
    );
  },
  "node:fs, as docs/crash-testing.md writes": async () => safeProgram(PADDING),
};
