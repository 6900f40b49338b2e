export { crashTest } from "./crash-test.ts";
export { CrashTestError } from "./crash-test-error.ts";
export type {
  CheckContext,
  CrashTestOptions,
  CrashTestReport,
  FileSystemModel,
  SavePromise,
  Unseen,
  WorkloadContext,
} from "./options.ts";
