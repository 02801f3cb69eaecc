// The package for Node: what `npm pack` makes of it runs in an empty folder, with the verdicts of the native program.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

const dist = fileURLToPath(new URL("../dist", import.meta.url));
const native = process.env.TRIBUNAL ?? "tribunal";
const folder = mkdtempSync(join(tmpdir(), "tribunal-node-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const packed = execFileSync("npm", ["pack", "--silent", "--pack-destination", folder], { cwd: join(dist, "node"), encoding: "utf8" }).trim();
writeFileSync(join(folder, "package.json"), "{}");
execFileSync("npm", ["install", "--silent", "--no-audit", "--no-fund", join(folder, packed)], { cwd: folder });

const run = (program, args, options = {}) => spawnSync(program, args, { cwd: folder, encoding: "utf8", maxBuffer: 1 << 28, ...options });
const here = (args, options) => run(join(folder, "node_modules/.bin/tribunal"), args, options);

test("every example gets the verdicts of the native program", () => {
  const { examples } = JSON.parse(readFileSync(join(dist, "page/lists.json"), "utf8"));
  mkdirSync(join(folder, "histories"));
  for (const example of examples.flatMap((group) => group.examples)) {
    if (example.command !== "quorum") writeFileSync(join(folder, "histories", example.name), example.text);
  }
  const args = ["profile", "--format", "jsonl", "histories"];
  const verdicts = ({ stdout }) =>
    stdout.trim().split("\n").map((line) => JSON.parse(line)).map(({ history, model, verdict }) => [history, model, verdict]);
  const own = verdicts(here(args));
  assert.ok(own.length > 4000, `${own.length} verdicts`);
  assert.deepEqual(own, verdicts(run(native, args)));
});

test("the engine confirms the histories of a quorum system without threads", () => {
  const args = ["quorum", "-n", "4", "-r", "2", "-w", "2", "--format", "json"];
  const guarantees = ({ stdout }) => JSON.parse(stdout).guarantees;
  assert.deepEqual(guarantees(here(args)), guarantees(run(native, args)));
});

test("paths, standard input and exit codes are those of any program", () => {
  const history = '{"process":0,"f":"write","value":1,"start":1,"end":2}\n{"process":1,"f":"read","value":2,"start":3,"end":4}\n';
  mkdirSync(join(folder, "inner"));
  writeFileSync(join(folder, "history.jsonl"), history);
  for (const path of ["history.jsonl", "./history.jsonl", join(folder, "history.jsonl")]) {
    assert.equal(here(["check", path]).status, 1, path);
  }
  const program = join(folder, "node_modules/.bin/tribunal");
  assert.equal(run(program, ["check", "../history.jsonl"], { cwd: join(folder, "inner") }).status, 1);
  assert.equal(here(["check", "-"], { input: history }).status, 1);
  const missing = here(["check", "missing.jsonl"]);
  assert.equal(missing.status, 2);
  assert.match(missing.stdout + missing.stderr, /missing\.jsonl/);
  assert.equal(here(["check", "history.jsonl", "--format", "html", "-o", "report.html"]).status, 1);
  assert.match(readFileSync(join(folder, "report.html"), "utf8"), /<!doctype html>/i);
});
