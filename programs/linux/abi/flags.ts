/** The flags of Linux on x86-64 that several parts of the runtime use. */

// prettier-ignore
export const O = {
  RDONLY: 0, WRONLY: 1, RDWR: 2, ACCMODE: 3, CREAT: 0x40, EXCL: 0x80, NOCTTY: 0x100, TRUNC: 0x200, APPEND: 0x400,
  NONBLOCK: 0x800, DSYNC: 0x1000, ASYNC: 0x2000, DIRECT: 0x4000, LARGEFILE: 0x8000, DIRECTORY: 0x1_0000,
  NOFOLLOW: 0x2_0000, CLOEXEC: 0x8_0000, SYNC: 0x10_0000, PATH: 0x20_0000, TMPFILE: 0x40_0000,
} as const;

export const AT = { SYMLINK_NOFOLLOW: 0x100, REMOVEDIR: 0x200, SYMLINK_FOLLOW: 0x400, EMPTY_PATH: 0x1000 } as const;

export const POLL = {
  IN: 1,
  PRI: 2,
  OUT: 4,
  ERR: 8,
  HUP: 16,
  NVAL: 32,
  RDNORM: 64,
  WRNORM: 256,
  RDHUP: 0x2000,
} as const;
/** Either name of each of these events can be asked for. */
export const READABLE = POLL.IN | POLL.RDNORM;
export const WRITABLE = POLL.OUT | POLL.WRNORM;
/** These events are reported even if nobody asks for them. */
export const BROKEN = POLL.ERR | POLL.HUP;

// prettier-ignore
export const MSG = {
  OOB: 1, PEEK: 2, CTRUNC: 8, TRUNC: 0x20, DONTWAIT: 0x40, WAITALL: 0x100, ERRQUEUE: 0x2000, NOSIGNAL: 0x4000,
  CMSG_CLOEXEC: 0x4000_0000,
} as const;

export const PROT = { NONE: 0, READ: 1, WRITE: 2, EXEC: 4 } as const;
export const MAP = {
  SHARED: 1,
  PRIVATE: 2,
  FIXED: 0x10,
  ANONYMOUS: 0x20,
  NORESERVE: 0x4000,
  FIXED_NOREPLACE: 0x10_0000,
} as const;

export const SEEK = { SET: 0, CUR: 1, END: 2, DATA: 3, HOLE: 4 } as const;
export const FLOCK = { SH: 1, EX: 2, NB: 4, UN: 8 } as const;

/** The type of a file, as the upper bits of its mode. */
export const S_IF = {
  pipe: 0o1_0000,
  device: 0o2_0000,
  directory: 0o4_0000,
  file: 0o10_0000,
  link: 0o12_0000,
  socket: 0o14_0000,
  other: 0,
} as const;

/** The program runs as this user and group. */
export const USER = 1000;
