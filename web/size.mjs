// Fails if the page is too large, as a browser loads it from a server that compresses text.
import assert from "node:assert/strict";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

const limit = Number(process.argv[2]);

const page = fileURLToPath(new URL("dist/page", import.meta.url));
const paths = readdirSync(page, { recursive: true }).map((name) => join(page, name));
const size = (path) => (path.endsWith(".gz") ? readFileSync(path) : gzipSync(readFileSync(path))).length;
const bytes = paths.filter((path) => statSync(path).isFile()).reduce((sum, path) => sum + size(path), 0);

console.log(`the page takes ${bytes} bytes`);
assert.ok(bytes < limit, `the limit is ${limit} bytes`);
