// What the user asks, and the command that answers it.

/**
 * @typedef {{ name: string, bytes: Uint8Array<ArrayBuffer> }} InputFile A file. Its name may have folders.
 * @typedef {{ name: string, text: string } | { files: InputFile[] }} Source A text in the editor, or opened files.
 *
 * @typedef {object} Input Everything that a result depends on.
 * @property {string} command
 * @property {Source} history
 * @property {Source} configuration For `quorum`. It is kept apart, so that no question gets the text of another.
 * @property {string} model
 * @property {string} spec
 * @property {string} mapping
 * @property {string} more Further options, as on the command line.
 *
 * @typedef {object} Question An input with one text, as examples and links have it.
 * @property {string} name
 * @property {string} text
 * @property {string} [command]
 * @property {string} [model]
 * @property {string} [spec]
 * @property {string} [mapping]
 * @property {string} [more]
 */

export const COMMANDS = ["check", "profile", "inspect", "quorum"];

const TEMPLATE = `# N replicas. A read asks R of them, and a write W.
n = 3

[quorum]
r = 2
w = 2
`;

/** @type {Input} */
export const EMPTY = {
  command: "check",
  history: { name: "history", text: "" },
  configuration: { name: "configuration", text: TEMPLATE },
  model: "linearizable",
  spec: "",
  mapping: "",
  more: "",
};

/** @param {string} command */
const sourceField = (command) => (command === "quorum" ? "configuration" : "history");

/** @param {Input} input */
export const sourceOf = (input) => input[sourceField(input.command)];

/** @type {(input: Input, source: Source) => Input} */
export const withSource = (input, source) => ({ ...input, [sourceField(input.command)]: source });

/**
 * A text that the user wrote is no longer the file or the example that it began as, so it gets a neutral name.
 * @type {(input: Input, text: string) => Input}
 */
export const withText = (input, text) => withSource(input, { name: sourceField(input.command), text });

/** @type {(input: Input, question: Question) => Input} */
export function withQuestion(input, { name, text, command = "check", model = input.model, spec = "", mapping = "", more = "" }) {
  return withSource({ ...input, command, model, spec, mapping, more }, { name, text });
}

/**
 * The question of an input, unless it has opened files.
 * @type {(input: Input) => Question | undefined}
 */
export function questionOf(input) {
  const source = sourceOf(input);
  const { command, model, spec, mapping, more } = input;
  return "text" in source ? { ...source, command, model, spec, mapping, more } : undefined;
}

/**
 * The program's arguments. They name the files of {@link filesOf}.
 * @param {Input} input
 */
export function argumentsOf(input) {
  const args = [input.command];
  if (input.command === "check") args.push("-m", input.model);
  if (input.command !== "quorum" && input.spec) args.push("--spec", input.spec);
  if (hasMapping(input)) args.push("--mapping", mappingName(input));

  const paths = rootsOf(input).map((path) => (path.startsWith("-") ? `./${path}` : path));
  return [...args, ...paths, ...words(input.more)];
}

/** @type {(input: Input) => InputFile[]} */
export function filesOf(input) {
  /** @type {(name: string, text: string) => InputFile} */
  const file = (name, text) => ({ name, bytes: new TextEncoder().encode(text) });
  const source = sourceOf(input);
  const files = "text" in source ? [file(source.name, source.text)] : source.files;
  return hasMapping(input) ? [...files, file(mappingName(input), input.mapping)] : files;
}

/**
 * The name, or one like it that is not taken. A file that replaced another would go unchecked.
 * @type {(name: string, taken: string[]) => string}
 */
export function freeName(name, taken) {
  let free = name;
  for (let number = 2; taken.includes(free); number += 1) free = `${number}-${name}`;
  return free;
}

/** @param {Input} input */
const hasMapping = (input) => input.command !== "quorum" && input.mapping.trim() !== "";

/** @param {Input} input */
const mappingName = (input) => freeName("mapping.toml", rootsOf(input));

/**
 * The files and folders that the user gave.
 * @param {Input} input
 */
function rootsOf(input) {
  const source = sourceOf(input);
  return [...new Set(("text" in source ? [source] : source.files).map(({ name }) => name.split("/")[0]))];
}

/**
 * Splits options at spaces outside quotes, and removes the quotes.
 * @param {string} text
 */
function words(text) {
  const quoted = text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
  return quoted.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"));
}
