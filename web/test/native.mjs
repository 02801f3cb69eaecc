// The native program, which TRIBUNAL names or which is on the path, and small histories for it.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after } from "node:test";

const root = mkdtempSync(join(tmpdir(), "tribunal-page-"));
after(() => rmSync(root, { recursive: true, force: true }));

/**
 * A new folder with these files.
 * @param {Record<string, string | Uint8Array>} files
 */
export function folderOf(files) {
  const folder = mkdtempSync(join(root, "files-"));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** @type {(args: string[], cwd?: string) => import("node:child_process").SpawnSyncReturns<string>} */
export function native(args, cwd) {
  const ran = spawnSync(process.env.TRIBUNAL ?? "tribunal", args, { cwd, encoding: "utf8", maxBuffer: 1 << 28 });
  if (ran.error) throw ran.error;
  return ran;
}

/** @param {object[]} records */
export const lines = (records) => records.map((record) => `${JSON.stringify(record)}\n`).join("");

/**
 * Two writes, and a read that begins at this time.
 * @type {(value: number, start: number) => string}
 */
const afterWrites = (value, start) => lines([
  { process: 0, f: "write", key: "x", value: 1, start: 0, end: 9 },
  { process: 0, f: "write", key: "x", value: 2, start: 14, end: 25 },
  { process: 1, f: "read", key: "x", value, start, end: 41 },
]);

export const CONSISTENT = afterWrites(2, 20);
export const VIOLATED = afterWrites(1, 29);
/** It passes, but no two operations overlap. */
export const WARNED = lines(Array.from({ length: 40 }, (_, at) => (
  { process: at % 2, f: at % 2 ? "read" : "write", key: "x", value: at >> 1, start: 10 * at, end: 10 * at + 5 }
)));
export const VACUOUS = lines([{ process: 0, f: "write", key: "x", value: 1, start: 0, end: 9 }]);
/** It needs {@link MAPPING}. */
export const FOREIGN = CONSISTENT.replaceAll('"write"', '"frob"').replace('"read"', '"zork"');
export const MAPPING = 'functions = { frob = "write", zork = "read" }';
