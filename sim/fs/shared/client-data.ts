import { EventKind } from "../../event-kind.ts";
import { Errno } from "../errno.ts";
import { patchPage, type CachedInode, type WrittenRange } from "./mount-cache.ts";
import { PAGE_BYTES } from "../page.ts";
import { systemCaller, type Caller } from "./remote-calls.ts";
import type { SharedClient } from "./shared-client.ts";

interface LoadedPages {
  readonly pages: readonly [number, Uint8Array][];
  readonly stale: boolean;
}

/** Caches file content for one machine's mount of a shared disk, with the writes it has yet to send and to commit. */
export class ClientData {
  private readonly client: SharedClient;
  private flushPending = false;

  constructor(client: SharedClient) {
    this.client = client;
  }

  /** @throws Errno ESTALE, EIO... */
  async read(inode: number, buffer: Uint8Array, offset: number, length: number, position: number, caller: Caller) {
    const cached = await this.client.attributes(inode, caller);
    const count = Math.max(0, Math.min(length, cached.size - position));
    if (count === 0) return 0;
    const { pages, stale } = await this.loadPages(cached, position, count, caller);
    if (stale) this.client.trace({ kind: "stale-read", path: caller.path, age: this.client.age(cached) });
    for (const [page, content] of pages) {
      const start = Math.max(position, page * PAGE_BYTES);
      const end = Math.min(position + count, (page + 1) * PAGE_BYTES);
      const from = start - page * PAGE_BYTES;
      buffer.set(content.subarray(from, from + end - start), offset + start - position);
    }
    return count;
  }

  /**
   * Returns the pages of a range, and whether all of them came from memory and were out of date. Fetches missing ones.
   */
  private async loadPages(cached: CachedInode, position: number, length: number, caller: Caller): Promise<LoadedPages> {
    const first = Math.floor(position / PAGE_BYTES);
    const last = Math.floor((position + length - 1) / PAGE_BYTES);
    const max = Math.max(1, Math.floor(this.client.options.transferBytes / PAGE_BYTES));
    let fetched = false;
    // Keep the pages here too: an answer that reveals a change empties the cache.
    const pages: [number, Uint8Array][] = [];
    for (let page = first; page <= last; page++) {
      const known = cached.pages.get(page);
      if (known !== undefined) {
        pages.push([page, known]);
        continue;
      }
      let end = page;
      while (end < last && end - page + 1 < max && !cached.pages.has(end + 1)) end++;
      const range = { position: page * PAGE_BYTES, length: (end - page + 1) * PAGE_BYTES };
      const unseen = [...cached.uncommitted, ...cached.dirty];
      cached.unseen.add(unseen);
      const bytes = await this.fetch(cached.inode, range.position, range.length, caller).finally(() => {
        cached.unseen.delete(unseen);
      });
      fetched = true;
      for (; page <= end; page++) {
        const content = new Uint8Array(PAGE_BYTES);
        const at = page * PAGE_BYTES - range.position;
        content.set(bytes.subarray(at, at + PAGE_BYTES));
        for (const written of unseen) patchPage(content, page, written);
        pages.push([page, content]);
        cached.pages.set(page, content);
      }
      page--;
    }
    return { pages, stale: !fetched && this.client.isStale(cached) };
  }

  /**
   * Reads a range from the server, bypassing the cache. Returns fewer bytes only at the end of the file.
   *
   * @throws Errno
   */
  async fetch(inode: number, position: number, length: number, caller: Caller): Promise<Uint8Array> {
    const whole = new Uint8Array(length);
    let got = 0;
    while (got < length) {
      const range = { position: position + got, length: length - got };
      const { bytes, attributes } = await this.client.ask({ kind: "read", inode, ...range }, caller);
      if (bytes === undefined || bytes.length === 0) break;
      whole.set(bytes, got);
      got += bytes.length;
      if (position + got >= (attributes?.size ?? 0)) break;
    }
    return whole.subarray(0, got);
  }

  /** Reads past the cache, after sending the file's unsent writes. @throws Errno */
  async readDirect(cached: CachedInode, length: number, position: number, caller: Caller): Promise<Uint8Array> {
    await this.writeBack(cached, caller);
    return this.fetch(cached.inode, position, length, caller);
  }

  /**
   * Writes past the cache, after sending the file's unsent writes, and drops the range from the cache.
   *
   * @throws Errno
   */
  async writeDirect(cached: CachedInode, bytes: Uint8Array, position: number, caller: Caller): Promise<void> {
    this.write(cached, bytes, position);
    await this.commit(cached.inode, caller);
    const last = Math.floor((position + bytes.length - 1) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) cached.pages.delete(page);
  }

  /** Writes into the cache; the data is sent later. */
  write(cached: CachedInode, bytes: Uint8Array, position: number): void {
    const range: WrittenRange = { position, bytes, verifier: 0 };
    cached.dirty.push(range);
    for (const unseen of cached.unseen) unseen.push(range);
    cached.dirtyBytes += bytes.length;
    const last = Math.floor((position + bytes.length - 1) / PAGE_BYTES);
    for (let page = Math.floor(position / PAGE_BYTES); page <= last; page++) {
      const content = cached.pages.get(page);
      if (content !== undefined) patchPage(content, page, range);
    }
    if (cached.dirtyBytes >= this.client.options.dirtyBytes) void this.writeBack(cached, systemCaller("pwrite"));
    else this.armFlush();
  }

  /** Truncates or extends the file on the server, after sending earlier writes. @throws Errno */
  async truncate(cached: CachedInode, length: number, caller: Caller): Promise<void> {
    await this.writeBack(cached, caller);
    await this.client.ask({ kind: "truncate", inode: cached.inode, length }, caller);
    for (const page of [...cached.pages.keys()]) if ((page + 1) * PAGE_BYTES > length) cached.pages.delete(page);
  }

  /** Sends unsent writes. Never rejects: a failure is kept for {@link takeFailure}. */
  private flush(cached: CachedInode, caller: Caller): Promise<void> {
    cached.flushing = cached.flushing.then(() => this.flushNow(cached, caller));
    return cached.flushing;
  }

  private async flushNow(cached: CachedInode, caller: Caller): Promise<void> {
    // Send as the machine's operating system: a process's writes are sent even if the process dies meanwhile.
    const sender: Caller = { ...caller, incarnation: undefined };
    while (cached.dirty.length > 0) {
      const sending = [...cached.dirty];
      const ranges = [...gather(sending, this.client.options.transferBytes)];
      // A single request is made durable at once, which saves the commit (`nfs_generic_pgio` in Linux).
      const stable = ranges.length === 1 && cached.uncommitted.length === 0;
      try {
        for (const range of ranges) await this.send(cached, range, stable, sender);
      } catch (thrown) {
        if (!(thrown instanceof Errno)) throw thrown;
        cached.failure ??= thrown;
        // Cached pages would go on showing bytes that the server never got (`nfs_set_pageerror` in Linux).
        if (thrown.code === "EIO" || thrown.code === "ENOSPC") cached.pages.clear();
      }
      // Do not retry failed writes: as with any write-back, the failure is reported once.
      cached.dirty = cached.dirty.slice(sending.length);
      cached.dirtyBytes = cached.dirty.reduce((sum, { bytes }) => sum + bytes.length, 0);
    }
  }

  /** Sends one range, and the remainder again after a short answer. @throws Errno */
  private async send(
    cached: CachedInode,
    range: { position: number; bytes: Uint8Array },
    stable: boolean,
    caller: Caller,
  ): Promise<void> {
    let sent = 0;
    while (sent < range.bytes.length) {
      const position = range.position + sent;
      const bytes = range.bytes.subarray(sent);
      const { count = 0, verifier } = await this.client.ask(
        { kind: "write", inode: cached.inode, position, bytes, stable },
        caller,
      );
      if (count === 0) throw new Errno("ENOSPC");
      if (!stable) cached.uncommitted.push({ position, bytes: bytes.subarray(0, count), verifier });
      sent += count;
    }
  }

  /**
   * Sends unsent writes and has the server make them durable. Sends no commit if nothing is uncommitted
   * (`__nfs_commit_inode` in Linux).
   *
   * @throws Errno if a write-back or the commit failed
   */
  async commit(inode: number, caller: Caller): Promise<void> {
    const cached = this.client.cache.get(inode);
    for (;;) {
      await this.flush(cached, caller);
      this.takeFailure(cached);
      if (cached.uncommitted.length === 0) return;
      const covered = new Set(cached.uncommitted);
      const { verifier } = await this.client.ask({ kind: "commit", inode }, caller);
      const lost = [...covered].some((range) => range.verifier !== verifier);
      if (!lost) {
        cached.uncommitted = cached.uncommitted.filter((range) => !covered.has(range));
        return;
      }
      cached.flushing = cached.flushing.then(() => {
        sendAgain(cached, verifier);
      });
    }
  }

  /**
   * Sends unsent writes and has the server make them durable, as Linux does in the background and when a file is closed
   * (`nfs_io_completion_commit`, `nfs_file_flush`). Never rejects: a failure is kept for {@link takeFailure}.
   */
  async writeBack(cached: CachedInode, caller: Caller): Promise<void> {
    try {
      await this.commit(cached.inode, { ...caller, incarnation: undefined });
    } catch (thrown) {
      if (!(thrown instanceof Errno)) throw thrown;
      cached.failure ??= thrown;
    }
  }

  /** Reports a failed write-back once. @throws Errno the reason */
  takeFailure(cached: CachedInode): void {
    const { failure } = cached;
    cached.failure = undefined;
    if (failure !== undefined) throw failure;
  }

  /** Handles the closing of a handle, by its owner or by its owner's death. */
  async closed(cached: CachedInode, caller: Caller): Promise<void> {
    cached.opens--;
    if (this.client.options.closeToOpen) await this.writeBack(cached, caller);
    const { silly } = cached;
    if (silly === undefined || cached.opens > 0) return;
    cached.silly = undefined;
    try {
      await this.client.ask(
        { kind: "remove", directory: silly.directory, name: silly.name },
        { ...caller, incarnation: undefined },
      );
    } catch (thrown) {
      if (!(thrown instanceof Errno)) throw thrown;
      // Another client has already removed the file.
    }
  }

  /** Bytes written on this machine and not yet sent to the server. */
  get unsentBytes(): number {
    let total = 0;
    for (const cached of this.client.cache.all()) total += cached.dirtyBytes;
    return total;
  }

  private armFlush(): void {
    const { flushAfter } = this.client.options;
    if (this.flushPending || flushAfter === "never") return;
    this.flushPending = true;
    const { kernel, random } = this.client.parts;
    const delay = random.between(flushAfter.min, flushAfter.max);
    const fire = (): void => {
      this.flushPending = false;
      if (this.client.dead) return;
      for (const cached of this.client.cache.all())
        if (cached.dirty.length > 0) void this.writeBack(cached, systemCaller("pwrite"));
    };
    kernel.complete(delay, EventKind.DISK_WRITE_BACK, undefined, { fire });
  }
}

/**
 * Marks writes to be sent again after the server crashed, since it may have lost them. Later writes are sent again too:
 * otherwise the repeated write would overwrite them.
 */
function sendAgain(cached: CachedInode, verifier: number): void {
  const first = cached.uncommitted.findIndex((range) => range.verifier !== verifier);
  if (first < 0) return;
  cached.dirty.unshift(...cached.uncommitted.splice(first));
  cached.dirtyBytes = cached.dirty.reduce((sum, { bytes }) => sum + bytes.length, 0);
}

/** Yields the ranges in order, merging adjacent ones and splitting those longer than `max` bytes. */
function* gather(ranges: readonly WrittenRange[], max: number): Generator<{ position: number; bytes: Uint8Array }> {
  let index = 0;
  while (index < ranges.length) {
    const { position } = ranges[index] as WrittenRange;
    let length = 0;
    let end = index;
    while (end < ranges.length) {
      const range = ranges[end] as WrittenRange;
      if (range.position !== position + length || (length > 0 && length + range.bytes.length > max)) break;
      length += range.bytes.length;
      end++;
    }
    const bytes = new Uint8Array(length);
    for (; index < end; index++) {
      const range = ranges[index] as WrittenRange;
      bytes.set(range.bytes, range.position - position);
    }
    for (let at = 0; at < length; at += max) {
      yield { position: position + at, bytes: bytes.subarray(at, Math.min(length, at + max)) };
    }
  }
}
