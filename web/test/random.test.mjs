// Random edits, questions, checks and cancellations. After each step, the page shows either no result, or that of the native
// program for the input that the test has given it. TRIBUNAL_CASES sets the number of sequences.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { join } from "node:path";
import { after, test } from "node:test";
import { Tab, chromium, serve } from "./browser.mjs";
import { CONSISTENT, FOREIGN, MAPPING, VACUOUS, VIOLATED, WARNED, folderOf, native } from "./native.mjs";

const STEPS = 40;
const HISTORIES = [CONSISTENT, VIOLATED, WARNED, VACUOUS, FOREIGN, "{", `{"history":"a"}\n${CONSISTENT}{"history":"b"}\n${VACUOUS}`];
const CONFIGURATIONS = ["n = 3\n[quorum]\nr = 2\nw = 2\n", "n = 4\n[quorum]\nr = 2\nw = 2\n", "n = "];
const CHOICES = {
  command: ["check", "check", "check", "profile", "inspect", "quorum"],
  model: ["linearizable", "sequential", "causal"],
  spec: ["", "", "register", "queue"],
  mapping: ["", "", MAPPING, "feilds = 1"],
  more: ["", "", "--deny-warnings", "--initial 1"],
};

const browser = await chromium();
after(() => browser.close());

/** What the test has put into the page, and what it expects of it. */
class Session {
  options = { command: "check", model: "linearizable", spec: "", mapping: "", more: "" };
  history = { name: "history", text: "" };
  configuration = { name: "configuration", text: "" };
  /** The status, or nothing if there must be a result. */
  pending = "Not checked yet";
  /** While it is there, the server holds back the worker, so that a check stays under way. */
  gate = /** @type {PromiseWithResolvers<void> | undefined} */ (undefined);
  draws = 0;

  /** @param {number} seed */
  constructor(seed) {
    this.seed = seed;
  }

  /** @type {<T>(items: readonly T[]) => T} */
  pick(items) {
    return items[hash("sha1", `${this.seed} ${this.draws++}`, "buffer").readUInt32LE() % items.length];
  }

  get field() {
    return this.options.command === "quorum" ? "configuration" : "history";
  }

  /** @param {string} pending */
  expect(pending) {
    this.pending = pending;
    this.gate?.resolve();
    this.gate = undefined;
  }

  /** @param {Tab} tab */
  async write(tab) {
    const text = this.pick(this.field === "history" ? HISTORIES : CONFIGURATIONS);
    await tab.paste("text", text);
    this[this.field] = { name: this.field, text };
    this.expect("Not checked yet");
  }

  /** @param {Tab} tab */
  async choose(tab) {
    const ids = /** @type {const} */ (["command", "command", "more", "spec", "mapping", "model"]);
    const id = this.pick(ids.slice(0, { quorum: 3, check: 6 }[this.options.command] ?? 5));
    const value = this.pick(CHOICES[id].filter((value) => value !== this.options[id]));
    if (id === "mapping" || id === "more") await tab.paste(id, value);
    else await tab.page.select(`#${id}`, value);
    this.options[id] = value;
    this.expect("Not checked yet");
    if (this[this.field].text === "") await this.write(tab);
  }

  /** @param {Tab} tab */
  async openFile(tab) {
    const name = `file-${this.draws}`;
    const text = this.pick(this.field === "history" ? HISTORIES : CONFIGURATIONS);
    this[this.field] = { name, text };
    this.expect("");
    await tab.openFiles(join(folderOf({ [name]: text }), name));
  }

  /** @param {Tab} tab */
  async check(tab) {
    if (!this.gate) await tab.page.click("#run");
    this.expect("");
    await tab.settled();
  }

  /** @param {Tab} tab */
  async startOrCancel(tab) {
    if (this.gate) {
      await tab.page.click("#cancel");
      return this.expect("Cancelled");
    }
    this.gate = Promise.withResolvers();
    this.pending = "Checking …";
    await tab.page.click("#run");
  }

  commandLine() {
    const { command, model, spec, mapping, more } = this.options;
    const ofHistory = command === "quorum" ? [] : [spec && `--spec ${spec}`, mapping && "--mapping mapping.toml"];
    return [command, command === "check" && `-m ${model}`, ...ofHistory, this[this.field].name, more].filter(Boolean).join(" ");
  }

  /** @param {Tab} tab */
  async verify(tab) {
    const shown = await tab.shown();
    const line = `tribunal ${this.commandLine()}`;
    assert.deepEqual([shown.line, await tab.value("text")], [line, this[this.field].text]);
    if (this.pending) {
      const canCancel = this.gate !== undefined;
      return assert.deepEqual(shown, { status: this.pending, colours: ["plain"], result: "", line, notice: "", canSave: false, canCancel });
    }

    const folder = folderOf({ [this[this.field].name]: this[this.field].text, "mapping.toml": this.options.mapping });
    const args = this.commandLine().split(" ");
    const ran = native(this.options.command === "inspect" ? args : args.toSpliced(1, 0, "--format", "html"), folder);
    const context = `${line}: ${shown.status}`;
    const heading = /<h1>(.*?)<\/h1>/s.exec(ran.stdout)?.[1];
    if (heading) {
      assert.ok(squeezed(shown.result).startsWith(squeezed(heading.replace(/<.*?>/g, ""))), context);
      assert.ok((await tab.saved()).includes(heading), context);
    } else {
      assert.equal(squeezed(await tab.saved()), squeezed(ran.stdout + ran.stderr), context);
      assert.ok(shown.result.startsWith((ran.stdout || ran.stderr).slice(0, 20)), context);
    }

    assert.equal(shown.colours.includes("red"), ran.status === 1, context);
    if (ran.status !== 0) assert.ok(!shown.colours.includes("green") && shown.colours[0] !== "plain", context);
    else if (this.options.command === "check") assertPass(shown, native([...args, "--format", "json"], folder).stdout);
  }
}

/** @param {string} text */
const squeezed = (text) => text.replace(/\s/g, "");

/**
 * A status is all green if and only if the JSON results, which the page never sees, are plain passes.
 * @type {(shown: { status: string, colours: string[] }, json: string) => void}
 */
function assertPass({ status, colours }, json) {
  /** @type {{ answer: string }[]} */
  const results = JSON.parse(json);
  assert.equal(colours.every((colour) => colour === "green"), results.every(({ answer }) => answer === "pass"), status);
}

for (let seed = 0; seed < Number(process.env.TRIBUNAL_CASES ?? 4); seed += 1) {
  test(`sequence ${seed}`, async (context) => {
    const session = new Session(seed);
    const address = await serve(context, (name) => (name === "worker.js" ? session.gate?.promise : undefined));
    const tab = await Tab.open(browser, context, address);
    await session.write(tab);

    for (let step = 0; step < STEPS; step += 1) {
      const actions = /** @type {const} */ (["write", "choose", "choose", "openFile", "check", "check", "startOrCancel", "startOrCancel"]);
      await session[session.pick(actions)](tab);
      await session.verify(tab);
    }
  });
}
