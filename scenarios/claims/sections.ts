import { choiceClaims } from "./choice.ts";
import { tableClaims } from "./design-table.ts";

/** A part of the evaluated document, with the claims that it makes. Each claim belongs to exactly one part. */
export interface DocumentSection {
  /** The message `section-ID` translates the title. */
  readonly id: (typeof SECTIONS)[number]["id"];
  /** The heading in the document. */
  readonly title: string;
  /** Empty if no test exists for this part. */
  readonly claims: readonly string[];
}

const SECTIONS = [
  { id: "proposal", title: "原始方案描述", claims: ["SD-29"] },
  { id: "background-work", title: "问题1: LSM-Tree的后台写入操作", claims: ["SD-1", "SD-2", "SD-25"] },
  { id: "metadata", title: "问题2: 元数据一致性", claims: ["SD-3", "SD-4", "SD-5", "SD-26"] },
  { id: "log", title: "问题3: WAL的读写冲突", claims: ["SD-6", "SD-7", "SD-8", "SD-27"] },
  { id: "caches-and-locks", title: "问题4: 文件系统缓存和锁", claims: ["SD-9", "SD-10", "SD-11", "SD-12", "SD-28"] },
  { id: "shared-storage", title: "问题5: 共享存储的性能瓶颈", claims: ["SD-13", "SD-14", "SD-15"] },
  { id: "failures", title: "问题6: 故障场景分析", claims: ["SD-16", "SD-17", "SD-18", "SD-19"] },
  {
    id: "raft",
    title: "方案A: 基于Raft的主从复制",
    claims: ["RA-1", "RA-2", "RA-3", "RA-4", "RA-5", "RA-6", "RA-7", "RA-8", "RA-9", "RA-10"],
  },
  {
    id: "wal-stream",
    title: "方案B: 基于WAL流复制",
    claims: ["WS-1", "WS-2", "WS-3", "WS-4", "WS-5", "WS-6", "WS-7", "WS-10"],
  },
  {
    id: "sharded",
    title: "方案C: 分片集群",
    claims: [
      "SH-1",
      "SH-2",
      "SH-3",
      "SH-4",
      "SH-5",
      "SH-6",
      "SH-7",
      "SH-8",
      "SH-9",
      "SH-10",
      "SH-11",
      "SH-12",
      "SH-13",
    ],
  },
  { id: "table", title: "方案对比", claims: tableClaims.map(({ id }) => id) },
  { id: "path", title: "推荐实施路径", claims: ["WS-11"] },
  { id: "if-shared", title: "Q2: 如果一定要用共享存储怎么办？", claims: ["SD-20", "SD-21", "SD-22", "SD-23", "SD-24"] },
  { id: "choice", title: "Q3: WAL流复制 vs Raft，如何选择？", claims: choiceClaims.map(({ id }) => id) },
  { id: "no-loss", title: "Q4: 如何保证从节点数据不丢？", claims: ["WS-8", "WS-9"] },
] as const;

/** The parts of the document in its own order, so that a reader who knows it finds the claims again. */
export const documentSections: readonly DocumentSection[] = SECTIONS;
