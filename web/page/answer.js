// The answer in the program's output. The page has no verdicts of its own.

/**
 * @import { Output } from "./program.js"
 *
 * @typedef {{ text: string, tone: string }} Badge Its tone is one of {@link TONES}.
 *
 * @typedef {object} Answer
 * @property {Badge[]} badges
 * @property {string} output An HTML report, or else all that the program printed.
 * @property {boolean} isHtml
 */

const TONES = ["good", "bad", "doubt", "none"];

/** @type {(output: Output) => Answer} */
export function answerOf(output) {
  if ("fault" in output) {
    return { badges: [{ text: "No result: the program did not finish", tone: "doubt" }], output: output.fault, isHtml: false };
  }
  const { code, out, err } = output;
  if (out.startsWith("<!DOCTYPE html>")) return { badges: headline(out, err), output: out, isHtml: true };

  // An error before any report, `inspect`, or a format of the user's choice. Only a report can say that a model holds.
  const text = [out, err].filter(Boolean).join("\n");
  const badges = [{ text: /^error: /m.test(err) ? "error" : `Finished with exit code ${code}`, tone: code === 0 ? "none" : "doubt" }];
  return { badges: [...badges, ...warnings(text.match(/^ *warning: /gm)?.length ?? 0)], output: text, isHtml: false };
}

/**
 * The badges in the main heading of a report, and the warnings that only standard error has.
 * @type {(html: string, err: string) => Badge[]}
 */
function headline(html, err) {
  const report = new DOMParser().parseFromString(html, "text/html");
  const badges = [...report.querySelectorAll("h1 .word")].map((word) => ({
    text: word.textContent,
    tone: TONES.find((tone) => word.classList.contains(tone)) ?? "none",
  }));

  const said = report.querySelector("main")?.textContent ?? "";
  const unsaid = [...err.matchAll(/^warning: (.*)/gm)].filter(([, message]) => !said.includes(message));
  return [...badges, ...unsaid.map(([text]) => ({ text, tone: "doubt" }))];
}

/** @type {(count: number) => Badge[]} */
function warnings(count) {
  return count === 0 ? [] : [{ text: count === 1 ? "1 warning" : `${count} warnings`, tone: "doubt" }];
}

/**
 * The program's text, with the page's box where it advises a file for the mapping.
 * @param {string} text
 */
export function forPage(text) {
  return text.replace(/\[read\]\s+in\s+tribunal\.toml\s+or\s+--mapping\s+FILE/g, "the box “Mapping”");
}
