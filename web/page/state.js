// The one state of the page, and the steps that change it.
//
// `work` always belongs to `input`: `edit` alone changes the input, and ends the work as it does so. Work that was
// ended cannot come back with a result.
import { answerOf } from "./answer.js";
import { EMPTY, argumentsOf, filesOf, withSource } from "./input.js";
import { load, run } from "./program.js";

/**
 * @import { Answer } from "./answer.js"
 * @import { Input, Source } from "./input.js"
 *
 * @typedef {{ phase: "idle" | "reading" | "checking" | "cancelled" } | { phase: "done", answer: Answer }} Work
 *
 * @typedef {object} State
 * @property {Input} input
 * @property {Work} work
 * @property {number} loaded The fraction of the program that has arrived.
 * @property {string} broken Why nothing can be checked until a reload.
 * @property {string} notice A remark on the last action, which is no result.
 */

/** @type {Readonly<State>} */
export let state = { input: EMPTY, work: { phase: "idle" }, loaded: 0, broken: "", notice: "" };

/** It gets a "change" event after each step. */
export const changes = new EventTarget();

/** @type {PromiseWithResolvers<WebAssembly.Module>} */
const program = Promise.withResolvers();
let running = new AbortController();

/** @param {Partial<State>} fields */
function set(fields) {
  state = { ...state, ...fields };
  changes.dispatchEvent(new Event("change"));
}

/**
 * Ends the current work. Returns the signal that will end the next.
 * @type {(work: Work, input?: Input) => AbortSignal}
 */
function replaceWork(work, input = state.input) {
  running.abort();
  running = new AbortController();
  set({ input, work, notice: "" });
  return running.signal;
}

/** @param {Input} input */
export function edit(input) {
  replaceWork({ phase: "idle" }, input);
}

export function cancel() {
  replaceWork({ phase: "cancelled" });
}

/** @param {string} notice */
export function remark(notice) {
  set({ notice });
}

export async function check() {
  const { input } = state;
  const signal = replaceWork({ phase: "checking" });
  const compiled = await program.promise;
  if (signal.aborted) return;

  const args = argumentsOf(input);
  const isHtml = input.command !== "inspect" && !args.some((arg) => /^--format(=|$)/.test(arg));
  if (isHtml) args.splice(1, 0, "--format", "html");
  const output = await run(compiled, args, filesOf(input), signal);
  if (!signal.aborted) set({ work: { phase: "done", answer: answerOf(output) } });
}

/**
 * Checks files once they are read, unless the user has done something else by then.
 * @param {Promise<Source>} reading
 */
export async function open(reading) {
  const source = await whenRead(reading);
  if (!source) return;
  edit(withSource(state.input, source));
  await check();
}

/**
 * What was read, unless that failed or the work was ended.
 * @template T
 * @param {Promise<T>} reading
 */
export async function whenRead(reading) {
  const signal = replaceWork({ phase: "reading" });
  try {
    const value = await reading;
    if (!signal.aborted) return value;
  } catch (error) {
    if (!signal.aborted) set({ work: { phase: "idle" }, notice: `Nothing was opened: ${messageOf(error)}` });
  }
}

/** @param {number} size The bytes of the compressed program. */
export async function loadProgram(size) {
  program.resolve(await load((bytes) => set({ loaded: Math.min(bytes / size, 0.99) })));
  set({ loaded: 1 });
}

/** @param {unknown} error */
export function breakDown(error) {
  set({ broken: `The program could not be loaded: ${messageOf(error)}` });
}

/** @param {unknown} error */
const messageOf = (error) => (error instanceof Error ? error.message : String(error));
