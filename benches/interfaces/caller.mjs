// Opens each file in the arguments on the page, and prints the seconds until the answer and whether it passed.
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

const web = new URL("../../web/", import.meta.url);
const { chromium } = createRequire(web)("playwright-core");
const executablePath = process.env.CHROMIUM ?? execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim();

const browser = await chromium.launch({ executablePath });
const page = await browser.newPage();
await page.context().route("http://localhost/**", (route) => {
  const path = fileURLToPath(new URL(`dist/page${new URL(route.request().url()).pathname}`, web));
  return route.fulfill({ path });
});

async function answer() {
  const code = await page.waitForFunction(() => document.querySelector("#status").dataset.code, undefined, { timeout: 0, polling: 1 });
  await page.evaluate(() => (document.querySelector("#status").dataset.code = ""));
  return code.jsonValue();
}

// The page begins with an example.
await page.goto("http://localhost/index.html");
await answer();

for (const path of process.argv.slice(2)) {
  const start = performance.now();
  await page.setInputFiles("#files", path);
  const passed = (await answer()) === "0";
  console.log((performance.now() - start) / 1000, String(passed));
}
await browser.close();
