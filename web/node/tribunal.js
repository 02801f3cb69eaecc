#!/usr/bin/env node
// Runs the program, compiled to WebAssembly, on the files of this machine.
"use strict";
const { readFileSync } = require("node:fs");
const { join, parse, relative } = require("node:path");

// At each start, Node warns that its WASI is experimental. A user of this program can do nothing about that.
const warn = process.emitWarning;
process.emitWarning = (warning, ...rest) => (/WASI/.test(String(warning)) ? undefined : warn.call(process, warning, ...rest));
const { WASI } = require("node:wasi");

// Opening a path can crash Node: a "fast" call collects garbage although it must not.
require("node:v8").setFlagsFromString("--no-turbo-fast-api-calls");

const { root } = parse(process.cwd());
const wasi = new WASI({
  version: "preview1",
  args: ["tribunal", ...process.argv.slice(2)],
  // The program goes to this folder by itself.
  env: { ...process.env, PWD: `/${relative(root, process.cwd())}` },
  preopens: { "/": root },
});
const module_ = new WebAssembly.Module(readFileSync(join(__dirname, "tribunal.wasm")));
process.exitCode = wasi.start(new WebAssembly.Instance(module_, wasi.getImportObject()));
