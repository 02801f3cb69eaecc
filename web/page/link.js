// Keeps a question outside the page: in a link, and for a reload of the tab.
import { COMMANDS } from "./input.js";

/** @import { Question } from "./input.js" */

/** Programs that pass a longer link on cut it off. */
const LONGEST_LINK = 60_000;
const KEY = "tribunal-question";

/** @type {(content: BlobPart, stream: GenericTransformStream) => Response} */
const through = (content, stream) => new Response(new Blob([content]).stream().pipeThrough(stream));

/**
 * The part of a link after the `#`, unless it is too long.
 * @param {Question} question
 */
export async function encode(question) {
  const bytes = await through(JSON.stringify(question), new CompressionStream("deflate-raw")).bytes();
  const code = bytes.toBase64({ alphabet: "base64url", omitPadding: true });
  return code.length <= LONGEST_LINK ? code : undefined;
}

/** @type {(code: string) => Promise<Question>} */
export async function decode(code) {
  try {
    const bytes = Uint8Array.fromBase64(code, { alphabet: "base64url" });
    return validated(await through(bytes, new DecompressionStream("deflate-raw")).json());
  } catch (cause) {
    throw new Error("this link is damaged, or a part of it is missing", { cause });
  }
}

/** @param {Question} question */
function validated(question) {
  const fields = [question.name, question.text, ...Object.values(question)];
  if (fields.every((field) => typeof field === "string") && COMMANDS.includes(question.command ?? "check")) return question;
  throw new Error("not a question");
}

/**
 * Makes a reload show this question. The link in the address has an earlier one, so it goes.
 * @param {Question | undefined} question
 */
export function remember(question) {
  if (location.hash) history.replaceState(null, "", location.pathname + location.search);
  try {
    sessionStorage.removeItem(KEY);
    if (question) sessionStorage.setItem(KEY, JSON.stringify(question));
  } catch {
    // The storage is full or forbidden. A reload starts afresh.
  }
}

export function remembered() {
  try {
    return validated(JSON.parse(sessionStorage.getItem(KEY) ?? ""));
  } catch {
    return undefined;
  }
}
