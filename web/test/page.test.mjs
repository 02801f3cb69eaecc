// What a user sees on the page, for each way to give it input.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { deflateRawSync, gzipSync } from "node:zlib";
import { Tab, chromium, firefox, lists, serve } from "./browser.mjs";
import { CONSISTENT, FOREIGN, MAPPING, VACUOUS, VIOLATED, WARNED, folderOf, lines, native } from "./native.mjs";

/**
 * @import { TestContext } from "node:test"
 * @import { Interference } from "./browser.mjs"
 */

const browser = await chromium();
after(() => browser.close());

/** @type {(context: TestContext, interfere?: Interference) => Promise<Tab>} */
const open = async (context, interfere) => Tab.open(browser, context, await serve(context, interfere));

/** @param {Record<string, string | Uint8Array>} files */
function pathsOf(files) {
  const folder = folderOf(files);
  return Object.keys(files).map((name) => join(folder, name));
}

/** @type {(tab: Tab, text: string) => ReturnType<Tab["check"]>} */
async function checkText(tab, text) {
  await tab.paste("text", text);
  return tab.check();
}

/** @param {Tab} tab */
async function assertReportFollowsError(tab) {
  await tab.paste("mapping", "feilds = 1");
  const error = await tab.check();
  assert.deepEqual([error.status, error.colours], ["error", ["amber"]]);
  assert.match(error.result, /^error: .*found `feilds`/);

  await tab.paste("mapping", "");
  const report = await checkText(tab, VIOLATED);
  assert.deepEqual([report.status, report.colours], ["violated: linearizable", ["red"]]);
  assert.match(report.result, /P1 read 1 from x/);
}

/** @param {Tab} tab */
async function assertLinksJump(tab) {
  await tab.openFiles(...pathsOf({ "a.jsonl": VIOLATED, "b.jsonl": VIOLATED, "c.jsonl": VIOLATED }));
  const report = await tab.report();
  assert.ok(report);
  await report.$eval("a[href='#h2']", (link) => link.click());
  await report.waitForFunction(() => Math.abs(document.querySelector("#h2")?.getBoundingClientRect().top ?? Infinity) < 2);
}

/** @param {Tab} tab */
async function assertReloadKeepsEdit(tab) {
  await checkText(tab, CONSISTENT);
  await tab.page.select("#model", "sequential");
  await tab.page.click("#link");
  await tab.page.waitForSelector("#notice:not(:empty)");
  const link = await tab.page.evaluate(() => location.href);
  await tab.paste("text", VACUOUS);
  await tab.page.goto("about:blank");
  await tab.page.goto(link);
  assert.match((await tab.settled()).status, /: sequential/);
  assert.equal(await tab.value("text"), CONSISTENT);

  await tab.page.select("#model", "linearizable");
  await checkText(tab, VIOLATED);
  await tab.page.reload();
  assert.equal((await tab.settled()).status, "violated: linearizable");
  assert.equal(await tab.value("text"), VIOLATED);
}

test("a report follows an answer in plain text", async (context) => assertReportFollowsError(await open(context)));
test("a link in a report jumps", async (context) => assertLinksJump(await open(context)));
test("a link holds the question, and a reload keeps what was edited since", async (context) => assertReloadKeepsEdit(await open(context)));

test("reports, their links and a reload work in Firefox", async (context) => {
  const other = await firefox();
  try {
    await context.test("in one tab", async (context) => {
      const tab = await Tab.open(other, context, await serve(context));
      await assertReportFollowsError(tab);
      await assertReloadKeepsEdit(tab);
      await assertLinksJump(tab);
    });
  } finally {
    await other.close();
  }
});

test("every example gives a verdict", () => {
  const failing = lists.examples.flatMap((group) => group.examples).filter(({ name, text, command = "check", model, spec }) => {
    const args = [command, name, ...(model ? ["-m", model] : []), ...(spec ? ["--spec", spec] : [])];
    return ![0, 1].includes(native(args, folderOf({ [name]: text })).status ?? -1);
  });
  assert.deepEqual(failing.map(({ title }) => title), []);
});

test("an example of each group, and mv-register, get the verdict of the native program", async (context) => {
  const tab = await open(context);
  for (const [row, { examples }] of lists.examples.entries()) {
    const at = Math.max(0, examples.findIndex(({ name }) => name === "mv-register.jsonl"));
    await tab.page.select("#example", `${row}.${at}`);
    const { colours, line, status } = await tab.settled();

    const { name, text } = examples[at];
    const code = native(line.split(" ").slice(1), folderOf({ [name]: text })).status ?? -1;
    assert.equal(colours[0], ["green", "red"][code], `${line}: ${status}`);
    assert.equal(await tab.value("example"), `${row}.${at}`);
  }
});

test("an edit removes the result, and stops a check of 100,000 operations", async (context) => {
  const tab = await open(context);
  const nothing = { status: "Not checked yet", colours: ["plain"], result: "", notice: "", canSave: false, canCancel: false };
  assert.deepEqual((await checkText(tab, CONSISTENT)).colours, ["green"]);
  await tab.page.type("#text", " ");
  assert.deepEqual(await tab.shown(), { ...nothing, line: "tribunal check -m linearizable history" });

  const large = native(["generate", "-n", "100000", "--seed", "1"]).stdout;
  assert.equal((await tab.openFiles(...pathsOf({ "large.jsonl": large }))).status, "consistent: linearizable");

  const started = Promise.withResolvers();
  const ended = Promise.withResolvers();
  tab.page.once("workercreated", started.resolve).once("workerdestroyed", ended.resolve);
  await tab.page.click("#run");
  await started.promise;
  await tab.page.select("#model", "causal");
  await ended.promise;
  assert.deepEqual(await tab.shown(), { ...nothing, line: "tribunal check -m causal large.jsonl" });
});

test("the status names each doubt", async (context) => {
  const tab = await open(context);
  const warned = await checkText(tab, WARNED);
  assert.deepEqual([warned.status, warned.colours], ["consistent: linearizable | 1 warning", ["green", "amber"]]);

  const several = await checkText(tab, [CONSISTENT, VACUOUS, ""].map((text, at) => `{"history":"h${at}"}\n${text}`).join(""));
  assert.match(several.status, /^3 histories: 1 vacuous, 1 inconclusive, 1 consistent/);
  assert.equal(several.colours[0], "amber");

  await tab.paste("more", "--memory 1 --unknown warn");
  assert.equal((await checkText(tab, VIOLATED)).status, "unknown (tolerated): linearizable | 1 warning");

  await tab.paste("more", "--format json");
  const json = await tab.check();
  assert.equal(json.status, "Finished with exit code 1");
  assert.equal(JSON.parse(json.result)[0].verdict, "violated");
});

test("what is dropped goes where it belongs", async (context) => {
  const tab = await open(context);
  const folder = join(folderOf({ "runs/a.jsonl": CONSISTENT, "runs/b.jsonl": VIOLATED }), "runs");
  assert.equal((await tab.drop("#text", { files: [folder] })).status, "violated (2 histories: 1 violated, 1 consistent)");

  const tabs = (await browser.pages()).length;
  assert.equal((await tab.drop("#result", { files: pathsOf({ "good.jsonl": CONSISTENT }) })).status, "consistent: linearizable");
  assert.equal((await browser.pages()).length, tabs);

  assert.equal((await tab.drop("#mapping", { text: "infer = false" })).status, "Not checked yet");
  assert.deepEqual([await tab.value("mapping"), await tab.value("text")], ["infer = false", CONSISTENT]);
  await tab.drop("#mapping", { files: pathsOf({ "mine.toml": MAPPING }) });
  await tab.drop("#text", { text: FOREIGN });
  assert.deepEqual([await tab.value("mapping"), await tab.value("text")], [MAPPING, FOREIGN]);
  assert.equal((await tab.check()).status, "consistent: linearizable");
});

test("no file is lost to its name", async (context) => {
  const tab = await open(context);
  await tab.paste("mapping", "infer = true");
  const paths = [{ "h.gz": gzipSync(VIOLATED) }, { "h.gz": gzipSync(CONSISTENT) }, { "mapping.toml": VIOLATED }, { "-": VIOLATED }];
  const { status } = await tab.openFiles(...paths.flatMap((files) => pathsOf(/** @type {{}} */ (files))));
  assert.equal(status, "violated (4 histories: 3 violated, 1 consistent)");
});

test("the question on quorums has a template, and leaves the history alone", async (context) => {
  const tab = await open(context);
  await tab.paste("text", VIOLATED);
  await tab.page.select("#command", "quorum");
  assert.doesNotMatch(await tab.page.$eval(".head", (head) => /** @type {HTMLElement} */ (head).innerText), /history/);
  assert.deepEqual((await tab.check()).colours, ["green"]);
  assert.deepEqual((await checkText(tab, (await tab.value("text")).replace("n = 3", "n = 4"))).colours, ["red"]);

  const cassandra = '[cassandra]\nreplication = { replication_factor = 3 }\nwrite = { cl = "QUORUM" }\nread = { cl = "QUORUM" }\n';
  assert.match((await checkText(tab, cassandra)).status, /\| 1 warning$/);
  const zones = ["east", "East", "west"].map((zone, at) => `r${at} = { zone = "${zone}" }\n`).join("");
  assert.match((await checkText(tab, `[quorum]\nr = 2\nw = 2\n[nodes]\n${zones}`)).status, /\| warning: .* count as two zones/);

  await tab.page.select("#command", "check");
  assert.equal(await tab.value("text"), VIOLATED);
});

test("text that is pasted over a file or an example has a neutral name", async (context) => {
  const tab = await open(context);
  for (const name of ["stale-cache", "mine"]) {
    assert.match((await tab.shown()).line, new RegExp(name));
    const { line, result } = await checkText(tab, VIOLATED);
    assert.doesNotMatch(line + result + (await tab.saved()), new RegExp(`${name}\\.jsonl`));
    assert.equal(await tab.value("example"), "");
    await tab.openFiles(...pathsOf({ "mine.jsonl": CONSISTENT }));
  }
});

test("a link of version 0.1 opens, and a damaged one shows no result", async (context) => {
  const stored = { name: "a.jsonl", text: VIOLATED, command: "check", model: "linearizable", spec: "", more: "", mapping: "" };
  const code = deflateRawSync(JSON.stringify(stored)).toString("base64url");
  const address = await serve(context);
  const tab = await Tab.open(browser, context, `${address}#${code}`);
  assert.equal((await tab.shown()).status, "violated: linearizable");

  await tab.page.goto(`${address}#${code.slice(0, -12)}`);
  await tab.page.waitForSelector("#notice:not(:empty)");
  const { notice, result } = await tab.shown();
  assert.match(notice, /damaged/);
  assert.equal(result, "");
});

test("the program loads from a server that sends it with Content-Encoding", async (context) => {
  const tab = await open(context, (name, headers) => {
    if (name.endsWith(".gz")) headers["content-encoding"] = "gzip";
  });
  assert.match((await tab.shown()).status, /^violated/);
});

test("a file that the server lacks gives an error that stays", async (context) => {
  for (const missing of ["tribunal.wasm.gz", "lists.json", "worker.js"]) {
    const tab = await open(context, (name) => (name === missing ? 404 : undefined));
    await tab.paste("text", CONSISTENT);
    const { status, result, canCancel } = await tab.check();
    assert.ok((status + result).includes(missing), status);
    assert.equal(canCancel, false);
  }
});

test("advice on a mapping names the box", async (context) => {
  const tab = await open(context);
  assert.match(native(["check", "h"], folderOf({ h: FOREIGN })).stdout, /tribunal\.toml/);
  await tab.paste("text", FOREIGN);

  for (const [command, more] of [["check", ""], ["profile", ""], ["inspect", ""], ["check", "--format human"]]) {
    await tab.page.select("#command", command);
    await tab.paste("more", more);
    const { status, result } = await tab.check();
    assert.match(result, /the box “Mapping”/, command);
    assert.doesNotMatch(status + result, /tribunal\.toml/, command);
  }
});

test("each stop of the Tab key has a ring", async (context) => {
  const { page } = await open(context);
  const stops = [];
  while (stops.at(-1) !== "more") {
    await page.keyboard.press("Tab");
    const { id, hasRing } = await page.$eval(":focus", (part) => ({
      id: part.id,
      hasRing: part.checkVisibility({ opacityProperty: true }) && getComputedStyle(part).outlineStyle !== "none",
    }));
    assert.ok(hasRing, id);
    stops.push(id);
  }
  assert.ok(stops.includes("open"), `${stops}`);
});

test("the button and the status are in view on any screen, and so is the report of a check", async (context) => {
  const tab = await open(context);
  /** @param {string} selector */
  const isInView = (selector) => tab.page.$eval(selector, (part) => {
    const { x, y, width, height } = part.getBoundingClientRect();
    return part.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

  for (const [width, height] of [[375, 667], [320, 480], [844, 390], [1024, 500]]) {
    await tab.page.setViewport({ width, height });
    await tab.page.evaluate(() => scrollTo(0, 0));
    assert.deepEqual(await Promise.all(["#run", "#status"].map(isInView)), [true, true], `${width}`);
    await tab.check();
    assert.deepEqual(await Promise.all(["#run", "#status", "iframe"].map(isInView)), [true, true, true], `${width}`);
    assert.ok(await tab.page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${width}`);
  }
});

test("text of a history stays text", async (context) => {
  const tab = await open(context);
  const key = "<img src=x>";
  const history = lines([{ process: 0, f: "write", key, value: 1, start: 0, end: 1 }, { process: 0, f: "read", key, value: 2, start: 5, end: 6 }]);
  const { result } = await checkText(tab, history);
  assert.ok(result.includes(key));
  assert.equal(await (await tab.report())?.$("img"), null);
});
