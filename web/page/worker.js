// Runs the program once, on files that exist only here.
import { ConsoleStdout, Directory, File, OpenFile, PreopenDirectory, WASI, wasi } from "./wasi/index.js";

/**
 * @import { InputFile } from "./input.js"
 * @import { Job, Output } from "./program.js"
 */

/** An output that is no terminal, so that it gets neither colours nor progress. */
class Pipe extends ConsoleStdout {
  fd_fdstat_get() {
    return { ret: 0, fdstat: new wasi.Fdstat(wasi.FILETYPE_UNKNOWN, 0) };
  }
}

class Root extends PreopenDirectory {
  /**
   * The program resolves the path of a folder, which asks whether each part is a link. The shim cannot answer that.
   * @param {string} path
   */
  path_readlink(path) {
    return { ret: this.path_filestat_get(0, path).ret || wasi.ERRNO_INVAL, data: null };
  }
}

/**
 * The files by their paths, as folders within folders.
 * @param {InputFile[]} files
 */
function folder(files) {
  const root = new Map();
  for (const { name, bytes } of files) {
    const parts = name.split("/");
    let inner = root;
    for (const part of parts.slice(0, -1)) {
      if (!inner.has(part)) inner.set(part, new Directory(new Map()));
      inner = inner.get(part).contents;
    }
    inner.set(parts.at(-1), new File(bytes));
  }
  return root;
}

/** @type {(job: Job) => Promise<Output>} */
async function execute({ program, args, files }) {
  /** @type {BlobPart[][]} */
  const [out, err] = [[], []];
  const host = new WASI(["tribunal", ...args], [], [
    new OpenFile(new File([])),
    new Pipe((bytes) => out.push(bytes.slice())),
    new Pipe((bytes) => err.push(bytes.slice())),
    new Root(".", folder(files)),
  ], { debug: false });

  const instance = await WebAssembly.instantiate(program, { wasi_snapshot_preview1: host.wasiImport });
  const code = host.start(/** @type {Parameters<WASI["start"]>[0]} */ (instance));
  return { code, out: await new Blob(out).text(), err: await new Blob(err).text() };
}

onmessage = async ({ data }) => {
  postMessage(await execute(data).catch((error) => ({ fault: `${error}. It may need more memory than a page has` })));
};
