import manifest from "../package.json" with { type: "json" };

declare const __FAULTLINE_BUILD__: string;

/** The version of the package. */
export const { version } = manifest;

/** Short hash of the sources that determine what a seed does (the simulated folders and their dependencies). */
export const build: string = __FAULTLINE_BUILD__.slice(0, 7);
