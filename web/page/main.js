// Turns what the user does into steps of the state, and draws the page after each step.
import { droppedItems, readSource } from "./files.js";
import { questionOf, withQuestion, withText } from "./input.js";
import { decode, encode, remember, remembered } from "./link.js";
import { loadLists } from "./program.js";
import { breakDown, cancel, changes, check, edit, loadProgram, open, remark, state, whenRead } from "./state.js";
import { $, OPTIONS, chosenExample, draw, drawLists } from "./view.js";

/** @import { Question } from "./input.js" */

let rememberedInput = state.input;
/** Whether the text that is being dragged comes from this page. */
let isOwnDrag = false;

changes.addEventListener("change", () => {
  draw(state);
  if (state.input !== rememberedInput) remember(questionOf(state.input));
  rememberedInput = state.input;
});

/** @param {Question | undefined} question */
function ask(question) {
  if (!question) return;
  edit(withQuestion(state.input, question));
  check();
}

async function followLink() {
  const { hash } = location;
  const question = hash && (await whenRead(decode(hash.slice(1))));
  if (!question) return;
  ask(question);
  // Unlike other new input, this is what the address holds.
  history.replaceState(null, "", hash);
}

async function copyLink() {
  const { input } = state;
  const question = questionOf(input);
  if (!question) return remark("A link can hold one short text, not files.");
  const code = await encode(question);
  if (state.input !== input) return;
  if (!code) return remark("This is too long for a link. Send the file, or the saved report.");

  history.replaceState(null, "", `#${code}`);
  try {
    await navigator.clipboard.writeText(location.href);
    remark("The link is copied. It holds your input.");
  } catch {
    remark("The link is in the address bar. It holds your input.");
  }
}

/** @type {(id: string, text: string) => void} */
function fillField(id, text) {
  edit(id === "text" ? withText(state.input, text) : { ...state.input, [id]: text });
}

/**
 * Text replaces the field that it lands on, and so does a file on the mapping. Other files are checked.
 * @param {DragEvent} event
 */
async function drop(event) {
  document.body.classList.remove("drop");
  if (isOwnDrag || !event.dataTransfer) return;
  event.preventDefault();
  const { id } = /** @type {Element} */ (event.target);
  const { files } = event.dataTransfer;
  const items = droppedItems(event.dataTransfer);

  if (items.length === 0) {
    const text = event.dataTransfer.getData("text");
    if (text && ["text", "mapping", "more"].includes(id)) fillField(id, text);
  } else if (id === "mapping" && files.length === 1) {
    const text = await whenRead(files[0].text());
    if (text !== undefined) fillField(id, text);
  } else {
    await open(readSource(items));
  }
}

for (const id of ["text", ...OPTIONS]) $(id).oninput = () => fillField(id, $(id).value);
$("example").onchange = () => ask(chosenExample());
$("open").onclick = () => $("files").click();
$("files").onchange = () => {
  const files = [...($("files").files ?? [])];
  // Otherwise the same file cannot be chosen again.
  $("files").value = "";
  if (files.length > 0) open(readSource(files));
};
$("close").onclick = () => fillField("text", "");
$("cancel").onclick = cancel;
$("link").onclick = copyLink;
$("form").onkeydown = ({ key, ctrlKey, metaKey }) => {
  if (key === "Enter" && (ctrlKey || metaKey)) $("run").click();
};
$("form").onsubmit = (event) => {
  event.preventDefault();
  check();
  // On a small screen it is below the form.
  $("result").scrollIntoView();
};

window.onhashchange = followLink;
window.ondragstart = () => (isOwnDrag = true);
window.ondragend = () => (isOwnDrag = false);
window.ondragover = (event) => {
  if (isOwnDrag) return;
  event.preventDefault();
  document.body.classList.toggle("drop", event.dataTransfer?.types.includes("Files"));
};
window.onmessage = ({ data }) => {
  if (data === "drag") document.body.classList.add("drop");
};
window.ondragleave = window.onpointermove = (/** @type {MouseEvent} */ event) => {
  if (!event.relatedTarget) document.body.classList.remove("drop");
};
window.ondrop = drop;

try {
  const lists = await loadLists();
  drawLists(lists);
  $("form").inert = false;
  if (location.hash) followLink();
  else ask(remembered() ?? lists.examples[0].examples[0]);
  await loadProgram(lists.size);
} catch (error) {
  breakDown(error);
}
