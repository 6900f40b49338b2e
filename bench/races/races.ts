/** The races that `npm run bench races` plants in Go programs. */

export interface GoFileChange {
  /** The file to change: the program's own "main.go", or a path in the GOPATH. */
  readonly file: string;
  /** Each replaces the first occurrence of a text. */
  readonly edits: readonly (readonly [string, string])[];
}

export interface PlantedRace extends GoFileChange {
  readonly name: string;
  /** The folder beside this file that has the design, and the source unless the program is etcd. */
  readonly program: "goleveldb" | "merge" | "etcd";
}

const LEVELDB = "github.com/syndtr/goleveldb/leveldb";
const GET_VALUE = "value, cSched, err := v.get(auxt, ikey, ro, false)";
const GET_MEMTABLES = "em, fm := db.getMems()";
const GET_VERSION = "v := db.s.version()";
const COMMIT = 'db.compactionCommit("memdb", rec)';
const USE_DISK = 'os.ReadFile("log")\n\tfile.Sync()';

/** A hunt would end at these real bugs of Debian's goleveldb before it finds a planted race, so all builds get the repairs. */
export const LEVELDB_REPAIRS: readonly GoFileChange[] = [
  // The library switches to a manifest that it has not synced (https://github.com/syndtr/goleveldb/issues/335).
  {
    file: `${LEVELDB}/session_util.go`,
    edits: [["err = s.stor.SetMeta(fd)", "if err = writer.Sync(); err == nil { $& }"]],
  },
  // After a failed sync of the log, the next write gets the same sequence number, and the recovery skips that write.
  {
    file: `${LEVELDB}/db_write.go`,
    edits: [["db.writeJournal(batches, seq, sync); err != nil {", "$& db.addSeq(uint64(batchesLen(batches)))"]],
  },
];

export const RACES: readonly PlantedRace[] = [
  {
    name: "memtable-dropped-early",
    program: "goleveldb",
    file: `${LEVELDB}/db_compaction.go`,
    edits: [
      ["\n\tdb.dropFrozenMem()", ""],
      [COMMIT, `db.dropFrozenMem(); ${COMMIT}`],
    ],
  },
  {
    name: "version-released-early",
    program: "goleveldb",
    file: `${LEVELDB}/db.go`,
    edits: [[`${GET_VALUE}\n\tv.release()`, `v.release(); ${GET_VALUE}`]],
  },
  {
    name: "version-taken-early",
    program: "goleveldb",
    file: `${LEVELDB}/db.go`,
    edits: [
      [`${GET_VERSION}\n\t${GET_VALUE}\n\tv.release()`, GET_VALUE],
      [GET_MEMTABLES, `${GET_VERSION}; defer v.release(); ${GET_MEMTABLES}`],
    ],
  },
  {
    name: "merge-without-lock",
    program: "merge",
    file: "main.go",
    edits: [[USE_DISK, `lock.Unlock(); ${USE_DISK}; lock.Lock()`]],
  },
  {
    name: "etcd-14370",
    program: "etcd",
    file: "go.etcd.io/etcd/etcdserver/raft.go",
    edits: [["waitWALSync := shouldWaitWALSync(rd)", "waitWALSync := false"]],
  },
];
