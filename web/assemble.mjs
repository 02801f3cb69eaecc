// Puts the page and the package together around the compiled program: `node assemble.mjs tribunal.wasm`.
import { execFileSync } from "node:child_process";
import { copyFileSync, cpSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { fileURLToPath } from "node:url";
import zopfli from "@gfx/zopfli";

const here = dirname(fileURLToPath(import.meta.url));
const root = dirname(here);
const dist = join(here, "dist");
const program = process.argv[2];
const version = /^version = "(.+)"$/m.exec(readFileSync(join(root, "Cargo.toml"), "utf8"))[1];

rmSync(dist, { recursive: true, force: true });
mkdirSync(join(dist, "page"), { recursive: true });

// The package for Node. The lists on the page come from the program in it.
cpSync(join(here, "node"), join(dist, "node"), { recursive: true });
copyFileSync(program, join(dist, "node", "tribunal.wasm"));
const manifest = JSON.parse(readFileSync(join(here, "node", "package.json"), "utf8"));
writeFileSync(join(dist, "node", "package.json"), JSON.stringify({ ...manifest, version }, null, 2) + "\n");

for (const license of ["LICENSE-MIT", "LICENSE-APACHE"]) {
  for (const part of ["node", "page"]) copyFileSync(join(root, license), join(dist, part, license));
}

const tribunal = (...args) =>
  execFileSync(process.execPath, [join(dist, "node", "tribunal.js"), ...args], { encoding: "utf8", cwd: root });

/** The first words of each line, with the rest. */
const listed = (command) =>
  [...tribunal(command).matchAll(/^([a-z0-9-]+) {2,}(\S.*)$/gm)].map(([, name, about]) => ({ name, about }));

/** The first history that the program shows for a data type. */
const example = (spec) =>
  tribunal("specs", spec).split(/A history:\n|^Right: .*\n/m)[1].match(/(^ {4}.*\n)+/m)[0].replace(/^ {4}/gm, "");

const models = listed("models");
const specs = listed("specs");
const promises = models.slice(models.findIndex(({ name }) => name === "at-most-once"));

/** The log that the program shows for a promise, with the change that breaks it. */
function broken(promise) {
  const [log, from, to] = tribunal("models", promise).match(/(^ {4}.*\n)+/gm).map((block) => block.replace(/^ {4}/gm, ""));
  return log.replace(from.trimEnd(), to.trimEnd());
}

const files = (folder) => readdirSync(folder).sort().map((name) => join(folder, name));
const isModel = new Set(models.map(({ name }) => name));

const folders = files(join(root, "corpus/litmus")).filter((path) => !path.endsWith(".md"));

/** The figures of a folder, with what is expected of each model. */
const figuresOf = (folder) => files(folder).filter((path) => path.endsWith(".hist")).map((path) => {
  const text = readFileSync(path, "utf8");
  const expected = [.../^expect: (.*)$/m.exec(text)[1].matchAll(/([a-z0-9-]+)\S* (yes|no)/g)].map(([, name, holds]) => [name, holds]);
  const violated = expected.filter(([name, holds]) => holds === "no" && isModel.has(name));
  const model = (violated[0] ?? expected.find(([name]) => isModel.has(name)))?.[0] ?? "linearizable";
  const name = relative(join(root, "corpus/litmus"), path).replace("/", "-");
  return { example: { title: /^# (.*?)\.?$/m.exec(text)[1], name, text, model }, expected: new Map(expected) };
});
const figures = folders.map((folder) => [folder, figuresOf(folder)]);

/** A figure that violates the model and few other models, if there is one; else a figure that satisfies it. */
function of(model) {
  const others = ({ expected }) => [...expected.values()].filter((holds) => holds === "no").length;
  const told = figures.flatMap(([, of]) => of).filter(({ expected }) => expected.has(model));
  const some = told.filter(({ expected }) => expected.get(model) === "no");
  const [best] = (some.length > 0 ? some : told).sort((a, b) => others(a) - others(b));
  return best?.example;
}

const recorded = {
  "stale-cache.jsonl": "A cache answers with an old value (600 operations)",
  "register.jsonl": "A register under five clients",
};
const examples = [
  {
    group: "Recorded histories",
    examples: Object.entries(recorded).map(([name, title]) => ({
      title, name, model: "linearizable", text: readFileSync(join(root, "examples/histories", name), "utf8"),
    })),
  },
  {
    group: "A history of each data type",
    // Protocols have their own group below.
    examples: specs.filter(({ name }) => name !== "protocol").map(({ name, about }) => ({
      title: `${name}: ${about}`,
      name: `${name}.jsonl`,
      model: { "multi-register": "serializable", "lww-register": "causal", "mv-register": "eventual" }[name] ?? "linearizable",
      text: example(name),
    })),
  },
  {
    group: "A history for each model",
    examples: models.flatMap(({ name, about }) => {
      const example = of(name);
      return example ? [{ ...example, model: name, title: `${name}: ${about}` }] : [];
    }),
  },
  {
    group: "Messages, clocks, logs, elections and schedules",
    examples: promises.map(({ name, about }) => ({ title: `${name}: ${about}`, name: `${name}.txt`, model: name, text: broken(name) })),
  },
  ...figures.map(([folder, of]) => ({
    group: `From the literature: ${folder.split("/").at(-1)}`,
    examples: of.map(({ example }) => example),
  })),
  {
    group: "Quorum configurations",
    examples: files(join(here, "quorums")).map((path) => {
      const text = readFileSync(path, "utf8");
      return { title: /^# (.*?)\.?$/m.exec(text)[1], name: path.split("/").at(-1), command: "quorum", text };
    }),
  },
];

// The page. The program is compressed here, because not every server does that.
const page = join(dist, "page");
cpSync(join(here, "page"), page, { recursive: true });
const shim = join(here, "node_modules/@bjorn3/browser_wasi_shim");
cpSync(join(shim, "dist"), join(page, "wasi"), { recursive: true, filter: (path) => !/\.(d\.ts|tsbuildinfo)$/.test(path) });
for (const license of readdirSync(shim).filter((name) => name.startsWith("LICENSE"))) {
  copyFileSync(join(shim, license), join(page, "wasi", license));
}
// Zopfli writes ordinary gzip, and takes a minute to make it 5 % smaller than zlib does.
const compressed =
  process.argv[3] === "quick" ? gzipSync(readFileSync(program)) : await zopfli.gzipAsync(readFileSync(program), { numiterations: 1 });
writeFileSync(join(page, "tribunal.wasm.gz"), compressed);
writeFileSync(join(page, "lists.json"), JSON.stringify({ version, size: compressed.length, models, specs, examples }));
console.log(`web/dist: the program takes ${(compressed.length / 1e6).toFixed(1)} MB compressed`);
