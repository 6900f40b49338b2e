/** Replaces files/worker-program.ts in tests: the programs are in the bundle, and not beside the sources. */
const bundled = (name: string): URL => new URL(`../../../dist/cli/${name}.js`, import.meta.url);

export const workerProgram = bundled("worker");
export const crashWorkerProgram = bundled("crash-worker");
export const checkProgram = bundled("check-program");
export const recordProgram = bundled("record-program");
export const wasiThreadProgram = bundled("wasi-thread");
export const typeScriptModule = bundled("typescript");
