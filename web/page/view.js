// Draws the page from its state.
import { forPage } from "./answer.js";
import { argumentsOf, sourceOf } from "./input.js";

/**
 * @import { Answer, Badge } from "./answer.js"
 * @import { Input, InputFile } from "./input.js"
 * @import { Lists } from "./program.js"
 * @import { State } from "./state.js"
 */

/** The fields of the input whose controls have the same ids. */
export const OPTIONS = /** @type {const} */ (["command", "model", "spec", "mapping", "more"]);

const PHASES = { idle: "Not checked yet", reading: "Reading …", checking: "Checking …", cancelled: "Cancelled" };
const LISTED_FILES = 100;

// Without the base, a link within the report would load this page into the frame. The frame would also swallow dropped
// files, so it tells the page to take them.
const FRAME_HEAD = `<head><base href="about:srcdoc"><script>
  ondragenter = ondragover = ondrop = (event) => {
    event.preventDefault();
    if (event.dataTransfer.types.includes("Files")) parent.postMessage("drag", "*");
  };
</script>`;

/** @type {Answer | undefined} */
let drawnAnswer;
/** @type {Lists | undefined} */
let lists;

/**
 * An element of `index.html`. Its type is that of the control with the most properties.
 * @param {string} id
 */
export const $ = (id) => /** @type {HTMLInputElement} */ (document.getElementById(id));

/** @type {<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, fields: Partial<HTMLElementTagNameMap[Tag]>) => HTMLElementTagNameMap[Tag]} */
const create = (tag, fields) => Object.assign(document.createElement(tag), fields);

/** @param {Lists} loaded */
export function drawLists(loaded) {
  lists = loaded;
  for (const { name, about } of lists.models) $("model").append(create("option", { text: name, title: about }));
  for (const { name, about } of lists.specs) $("spec").append(create("option", { text: name, title: about }));
  for (const [row, { group, examples }] of lists.examples.entries()) {
    const options = examples.map(({ title }, at) => new Option(title, `${row}.${at}`));
    $("example").appendChild(create("optgroup", { label: group })).append(...options);
  }
}

/** @param {State} state */
export function draw(state) {
  drawInput(state.input);
  drawStatus(state);

  // A report that is drawn again loses the place that the reader has scrolled to.
  const answer = state.work.phase === "done" ? state.work.answer : undefined;
  if (answer !== drawnAnswer) drawAnswer(answer);
  drawnAnswer = answer;
}

/** @param {Input} input */
function drawInput(input) {
  const source = sourceOf(input);
  const isText = "text" in source;
  $("form").dataset.command = input.command;
  for (const option of OPTIONS) setValue(option, input[option]);
  setValue("text", isText ? source.text : "");
  $("text").hidden = !isText;
  $("opened").hidden = isText;
  $("names").replaceChildren(...(isText ? [] : fileLines(source.files)).map((textContent) => create("li", { textContent })));

  const chosen = chosenExample();
  if (!isText || chosen?.name !== source.name || chosen.text !== source.text) $("example").value = "";
  $("about").textContent = lists?.models.find(({ name }) => name === input.model)?.about ?? "";
  $("line").textContent = ["tribunal", ...argumentsOf(input)].map(quoted).join(" ");
}

export function chosenExample() {
  const [row, at] = $("example").value.split(".").map(Number);
  return lists?.examples[row].examples[at];
}

/**
 * An equal value is left alone, so that the caret and the undo history stay.
 * @type {(id: string, value: string) => void}
 */
function setValue(id, value) {
  if ($(id).value !== value) $(id).value = value;
}

/** @param {InputFile[]} files */
function fileLines(files) {
  /** @param {number} bytes */
  const size = (bytes) => (bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`);
  const lines = files.slice(0, LISTED_FILES).map(({ name, bytes }) => `${name} (${size(bytes.length)})`);
  return files.length > LISTED_FILES ? [...lines, `and ${files.length - LISTED_FILES} more`] : lines;
}

/** @param {string} word */
const quoted = (word) => (/^[\w.,:/=@%+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** @param {State} state */
function drawStatus(state) {
  const { work, loaded, broken, notice } = state;
  const isBusy = !broken && (work.phase === "reading" || work.phase === "checking");
  const badges = badgesOf(state).map(({ text, tone }) => create("span", { textContent: text, className: tone }));
  const status = create("p", {});
  status.append(...badges);
  // Screen readers announce every replacement.
  if (status.innerHTML !== $("status").innerHTML) $("status").replaceChildren(...badges);

  $("status").dataset.phase = broken ? "broken" : work.phase;
  $("notice").textContent = notice;
  $("run").disabled = broken !== "";
  $("cancel").hidden = !isBusy;
  $("progress").hidden = !isBusy;
  if (loaded < 1) $("progress").setAttribute("value", String(loaded));
  else $("progress").removeAttribute("value");
}

/** @type {(state: State) => Badge[]} */
function badgesOf({ work, loaded, broken }) {
  if (broken) return [{ text: broken, tone: "bad" }];
  if (work.phase === "done") return work.answer.badges;
  return [{ text: work.phase === "checking" && loaded < 1 ? "Loading the program …" : PHASES[work.phase], tone: "" }];
}

/** @param {Answer | undefined} answer */
function drawAnswer(answer) {
  URL.revokeObjectURL($("save").querySelector("a")?.href ?? "");
  $("save").replaceChildren(...(answer?.output ? [saveLink(answer)] : []));
  $("result").replaceChildren(...(answer ? [pane(answer)] : []));
}

/** @param {Answer} answer */
function saveLink({ output, isHtml }) {
  const href = URL.createObjectURL(new Blob([output], { type: isHtml ? "text/html" : "text/plain" }));
  return create("a", { href, download: isHtml ? "report.html" : "report.txt", textContent: "Save the report" });
}

/**
 * Each report gets a new frame. One that was hidden may never be laid out again.
 * @param {Answer} answer
 */
function pane({ output, isHtml }) {
  // Tables and diagrams must keep their lines.
  const className = output.startsWith("error: ") ? "wrapped" : "";
  if (!isHtml) return create("pre", { textContent: forPage(output), className, tabIndex: 0 });

  const frame = create("iframe", { title: "Report", srcdoc: forPage(output).replace("<head>", FRAME_HEAD) });
  frame.sandbox.add("allow-scripts", "allow-downloads");
  return frame;
}
