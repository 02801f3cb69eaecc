// The size of the page, as a browser loads it from a server that compresses text.
import assert from "node:assert/strict";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

test("the page takes less than 5 MB compressed", () => {
  const page = fileURLToPath(new URL("../dist/page", import.meta.url));
  const paths = readdirSync(page, { recursive: true }).map((name) => join(page, name));
  const size = (path) => (path.endsWith(".gz") ? readFileSync(path) : gzipSync(readFileSync(path))).length;
  const bytes = paths.filter((path) => statSync(path).isFile()).reduce((sum, path) => sum + size(path), 0);
  assert.ok(bytes < 5e6, `${bytes} bytes`);
  console.log(`the page takes ${bytes} bytes`);
});
