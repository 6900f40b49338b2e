import fs, { createReadStream, createWriteStream } from "node:fs";
import { copyFile, cp, mkdir, open, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";

const required = createRequire(import.meta.url)("node:fs") as typeof fs;

/** Writes "one" in each of the styles that Node offers. */
export const styles: Readonly<Record<string, (path: string) => Promise<void>>> = {
  promises: (path) => writeFile(path, "one", { flush: true }),
  "a handle": async (path) => {
    const file = await open(path, "w");
    await file.write("on");
    await file.writeFile("e");
    await file.sync();
    await file.close();
  },
  "a CommonJS module": async (path) => {
    required.writeFileSync(path, "one", { flush: true });
  },
  "open files": async (path) => {
    const fd = fs.openSync(path, "w");
    const { bytesWritten } = await promisify(fs.write)(fd, Buffer.from("one!"), 0, 3, null);
    if (bytesWritten !== 3) throw new Error(`wrote ${bytesWritten} bytes`);
    fs.fsyncSync(fd);
    fs.closeSync(fd);
  },
  callbacks: (path) =>
    new Promise((resolve, reject) => {
      fs.writeFile(path, "one", { flush: true }, (error) => (error === null ? resolve() : reject(error)));
    }),
  streams: async (path) => {
    await writeFile(`${path}.source`, "one");
    await pipeline(createReadStream(`${path}.source`), createWriteStream(path, { flush: true }));
  },
  "a handle's stream": async (path) => {
    const file = await open(path, "w");
    await pipeline(["o", "n", "e"], file.createWriteStream({ flush: true }));
    // The stream has closed it, and closing it again does nothing.
    await file.close();
  },
  "a copy of a folder": async (path) => {
    await mkdir(`${path}.from/inner`, { recursive: true });
    await writeFile(`${path}.from/inner/a`, "one");
    await cp(`${path}.from`, `${path}.to`, { recursive: true });
    await copyFile(`${path}.to/inner/a`, path);
    await rm(`${path}.from`, { recursive: true });
    const copied = await open(path);
    await copied.sync();
    await copied.close();
  },
  "what was read line by line": async (path) => {
    await writeFile(`${path}.lines`, "on\ne\n");
    let text = "";
    const lines = await open(`${path}.lines`);
    for await (const line of lines.readLines()) text += line;
    await writeFile(path, text, { flush: true });
  },
  "a web stream": async (path) => {
    await writeFile(`${path}.source`, "one");
    const source = await open(`${path}.source`);
    await writeFile(path, source.readableWebStream() as AsyncIterable<Uint8Array>, { flush: true });
    await source.close();
  },
};
