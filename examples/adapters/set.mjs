// Sets as files in a folder, with one element a line.
//
//     tribunal run --workload set -- node set.mjs FOLDER
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";

function apply({ f, key, value }) {
  const file = join(process.argv[2], key);
  if (f === "add") {
    appendFileSync(file, `${value}\n`);
    return {};
  }

  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  return { value: lines.slice(0, -1).map(Number) };
}

for await (const line of createInterface({ input: process.stdin })) {
  try {
    console.log(JSON.stringify({ outcome: "ok", ...apply(JSON.parse(line)) }));
  } catch (error) {
    // Say "fail" only if you know that the operation had no effect.
    console.log(JSON.stringify({ outcome: "info", error: error.message }));
  }
}
