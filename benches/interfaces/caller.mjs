// Opens each file in the arguments on the page, and prints the seconds until the answer and whether it passed.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";

const web = new URL("../../web/", import.meta.url);
const { launch } = createRequire(web)("puppeteer-core");
const executablePath = process.env.CHROMIUM ?? execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim();

const types = { html: "text/html", js: "text/javascript", css: "text/css" };
const server = createServer(({ url }, response) => {
  response.setHeader("content-type", types[url.split(".").at(-1)] ?? "application/octet-stream");
  response.end(readFileSync(new URL(`dist/page${url}`, web)));
});
await once(server.listen(0, "127.0.0.1"), "listening");

const browser = await launch({ executablePath, args: ["--no-sandbox"] });
const page = await browser.newPage();
const answer = () => page.waitForSelector("#status[data-phase=done]", { timeout: 0 });

// The page begins with an example.
await page.goto(`http://127.0.0.1:${server.address().port}/index.html`);
await answer();

const files = await page.$("#files");
for (const path of process.argv.slice(2)) {
  const start = performance.now();
  await files.uploadFile(path);
  const passed = await (await answer()).evaluate((status) => status.firstChild.className === "good");
  console.log((performance.now() - start) / 1000, String(passed));
}
await browser.close();
server.close();
