/** The bundled program of worker threads that run seeds. */
export const workerProgram = new URL("./worker.js", import.meta.url);

/** The bundled program of worker threads that explore crashes. */
export const crashWorkerProgram = new URL("./crash-worker.js", import.meta.url);

/** The bundled program of the process that judges histories. */
export const checkProgram = new URL("./check-program.js", import.meta.url);

/** The bundled program of the process that records a run for a comparison. */
export const recordProgram = new URL("./record-program.js", import.meta.url);

/** The bundled program of the threads that run WASI programs. */
export const wasiThreadProgram = new URL("./wasi-thread.js", import.meta.url);

/** The bundled module that reads TypeScript. The library, whose folder is beside the command line's, uses it too. */
export const typeScriptModule = new URL("../cli/typescript.js", import.meta.url);
