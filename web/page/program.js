// Loads the program, and runs it in a worker.

/**
 * @import { InputFile, Question } from "./input.js"
 *
 * @typedef {{ name: string, about: string }} Listed
 * @typedef {{ group: string, examples: (Question & { title: string })[] }} ExampleGroup
 * @typedef {{ size: number, models: Listed[], specs: Listed[], examples: ExampleGroup[] }} Lists
 *
 * @typedef {{ program: WebAssembly.Module, args: string[], files: InputFile[] }} Job
 * @typedef {{ code: number, out: string, err: string } | { fault: string }} Output A fault leaves no result.
 */

/** @param {string} name */
async function download(name) {
  const response = await fetch(name);
  if (!response.ok) throw new Error(`the server answered ${response.status} for ${name}`);
  return response;
}

/**
 * What `assemble.mjs` has listed.
 * @returns {Promise<Lists>}
 */
export async function loadLists() {
  return (await download("lists.json")).json();
}

/** @param {(bytes: number) => void} onProgress */
export async function load(onProgress) {
  let loaded = 0;
  const counter = new TransformStream({
    transform(chunk, controller) {
      onProgress((loaded += chunk.length));
      controller.enqueue(chunk);
    },
  });
  const { body } = await download("tribunal.wasm.gz");
  const blob = await new Response(body?.pipeThrough(counter)).blob();

  // The browser has unpacked it already if the server sent `Content-Encoding: gzip`.
  const [first, second] = await blob.slice(0, 2).bytes();
  const isPacked = first === 0x1f && second === 0x8b;
  const wasm = isPacked ? blob.stream().pipeThrough(new DecompressionStream("gzip")) : blob;
  return WebAssembly.compileStreaming(new Response(wasm, { headers: { "content-type": "application/wasm" } }));
}

/** @type {(program: WebAssembly.Module, args: string[], files: InputFile[], signal: AbortSignal) => Promise<Output>} */
export async function run(program, args, files, signal) {
  const worker = new Worker("worker.js", { type: "module" });
  try {
    return await new Promise((resolve) => {
      signal.onabort = () => resolve({ fault: "it was cancelled" });
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = ({ message }) => resolve({ fault: message || "worker.js could not be loaded" });
      worker.postMessage({ program, args, files });
    });
  } catch (error) {
    return { fault: String(error) };
  } finally {
    worker.terminate();
  }
}
