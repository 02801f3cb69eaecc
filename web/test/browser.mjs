// The page in a browser, as a user sees and uses it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import puppeteer from "puppeteer-core";

/**
 * @import { TestContext } from "node:test"
 * @import { Browser, Page } from "puppeteer-core"
 * @import { Lists } from "../page/program.js"
 *
 * @typedef {(name: string, headers: Record<string, string>) => Promise<number | void> | number | void} Interference
 *   It may delay the response for a file, add headers, or return another status.
 */

const dist = join(import.meta.dirname, "../dist/page");
/** Ends a test that hangs. */
const PATIENCE = 120_000;
/** @type {Record<string, string>} */
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".json": "application/json" };

/** @type {Lists} */
export const lists = JSON.parse(readFileSync(join(dist, "lists.json"), "utf8"));

/** @param {string} name */
const onPath = (name) => execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim();

export function chromium() {
  // Its sandbox does not start as root.
  return puppeteer.launch({ executablePath: process.env.CHROMIUM ?? onPath("chromium"), args: ["--no-sandbox"], timeout: PATIENCE });
}

export function firefox() {
  return puppeteer.launch({ browser: "firefox", executablePath: process.env.FIREFOX ?? onPath("firefox-esr"), timeout: PATIENCE });
}

/**
 * Serves the page until the test ends. Returns its address.
 * @type {(context: TestContext, interfere?: Interference) => Promise<string>}
 */
export async function serve(context, interfere) {
  const server = createServer(async (request, response) => {
    const name = new URL(request.url ?? "", "http://page").pathname.slice(1) || "index.html";
    const headers = { "content-type": TYPES[extname(name)] ?? "application/octet-stream", "cache-control": "no-store" };
    const status = (await interfere?.(name, headers)) ?? (existsSync(join(dist, name)) ? 200 : 404);
    response.writeHead(status, headers).end(status === 200 ? readFileSync(join(dist, name)) : "");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${/** @type {import("node:net").AddressInfo} */ (server.address()).port}/`;
}

export class Tab {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
  }

  /**
   * A tab that closes when the test ends, and fails it if a script threw.
   * @type {(browser: Browser, context: TestContext, address: string) => Promise<Tab>}
   */
  static async open(browser, context, address) {
    const page = await browser.newPage();
    /** @type {unknown[]} */
    const faults = [];
    page.on("pageerror", (error) => faults.push(error));
    context.after(async () => {
      await page.close();
      assert.deepEqual(faults, []);
    });
    page.setDefaultTimeout(PATIENCE);
    await page.setViewport({ width: 1280, height: 800 });
    await page.goto(address);

    const tab = new Tab(page);
    await tab.settled();
    return tab;
  }

  /** What is shown once no work is under way. */
  async settled() {
    await this.page.waitForSelector("#status[data-phase]:not([data-phase=reading], [data-phase=checking])");
    return this.shown();
  }

  /** The status with its colours, the visible text of the result, and what goes with them. */
  async shown() {
    const seen = await this.page.evaluate(() => {
      /** @param {string} selector */
      const visible = (selector) => [...document.querySelectorAll(selector)].filter((part) => part.checkVisibility());
      /** @param {string} selector */
      const textOf = (selector) => visible(selector).map((part) => part.textContent).join(" | ");
      /** @param {Element} badge */
      const colour = (badge) => {
        const [red, green, blue] = (getComputedStyle(badge).color.match(/\d+/g) ?? []).map(Number);
        if (green > 2 * red) return "green";
        if (red > 2 * green) return "red";
        return red > 2 * blue ? "amber" : "plain";
      };
      return {
        status: textOf("#status span"),
        colours: visible("#status span").map(colour),
        result: textOf("#result pre"),
        line: textOf("#line"),
        notice: textOf("#notice"),
        canSave: visible("#save a").length > 0,
        canCancel: visible("#cancel").length > 0,
      };
    });
    const report = await this.report();
    return report ? { ...seen, result: await report.$eval("main", (main) => main.innerText) } : seen;
  }

  /** The frame of the report, once that is laid out. */
  async report() {
    const frame = await (await this.page.$("#result iframe"))?.contentFrame();
    await frame?.waitForSelector("footer", { visible: true });
    return frame;
  }

  /** What "Save the report" would save. */
  async saved() {
    return this.page.$eval("#save a", async (link) => (await fetch(link.href)).text());
  }

  /** @param {string} id */
  value(id) {
    return this.page.$eval(`#${id}`, (field) => /** @type {HTMLInputElement} */ (field).value);
  }

  /**
   * Replaces the text of a field, as a paste does.
   * @type {(id: string, text: string) => Promise<void>}
   */
  async paste(id, text) {
    await this.page.$eval(`#${id}`, (field, text) => {
      const input = /** @type {HTMLInputElement} */ (field);
      input.focus();
      input.select();
      document.execCommand(text ? "insertText" : "delete", false, text);
    }, text);
  }

  /** Presses "Check", and waits for the result. */
  async check() {
    await this.page.click("#run");
    return this.settled();
  }

  /** @param {string[]} paths */
  async openFiles(...paths) {
    await (await this.page.$("input#files"))?.uploadFile(...paths);
    return this.settled();
  }

  /**
   * Drags files or a text from outside the browser onto an element.
   * @type {(selector: string, dragged: { files?: string[], text?: string }) => ReturnType<Tab["shown"]>}
   */
  async drop(selector, { files, text }) {
    const point = await (await this.page.waitForSelector(selector))?.clickablePoint();
    assert.ok(point);
    const data = { files, items: text ? [{ mimeType: "text/plain", data: text }] : [], dragOperationsMask: 1 };
    await this.page.mouse.dragEnter(point, data);
    // A browser repeats this event for as long as the pointer is there.
    do await this.page.mouse.dragOver(point, data);
    while (files && !(await this.page.$("body.drop")));
    await this.page.mouse.dragOver(point, data);
    await this.page.mouse.drop(point, data);
    return this.settled();
  }
}
