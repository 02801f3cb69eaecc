// Reads the files and folders that the user opens or drops.
import { freeName } from "./input.js";

/** @import { InputFile, Source } from "./input.js" */

/** A longer text is not shown for editing. */
const EDITABLE = 300_000;

/**
 * One short text can be edited. Anything else is a list of files.
 * @type {(items: (File | FileSystemEntry)[]) => Promise<Source>}
 */
export async function readSource(items) {
  /** @type {string[]} */
  const names = [];
  for (const item of items) names.push(freeName(item.name, names));
  const files = (await Promise.all(items.map((item, at) => read(item, names[at])))).flat();
  if (files.length === 0) throw new Error("the folder has no files");

  const [{ name, bytes }] = files;
  if (files.length > 1 || name.includes("/") || bytes.length > EDITABLE) return { files };
  try {
    return { name, text: new TextDecoder("utf-8", { fatal: true }).decode(bytes) };
  } catch {
    // It is no text, but the program may know its format.
    return { files };
  }
}

/**
 * The files and folders of a drop. They can be asked for only during its event.
 * @param {DataTransfer} transfer
 */
export function droppedItems(transfer) {
  return [...transfer.items].map((item) => item.webkitGetAsEntry() ?? item.getAsFile()).filter((item) => item !== null);
}

/** @type {(item: File | FileSystemEntry, name: string) => Promise<InputFile[]>} */
async function read(item, name) {
  if (item instanceof File) return [{ name, bytes: await item.bytes() }];
  if (item.isFile) {
    const entry = /** @type {FileSystemFileEntry} */ (item);
    return read(await new Promise((resolve, reject) => entry.file(resolve, reject)), name);
  }

  const reader = /** @type {FileSystemDirectoryEntry} */ (item).createReader();
  const files = [];
  // A listing comes in parts, and ends with an empty one.
  for (;;) {
    /** @type {FileSystemEntry[]} */
    const entries = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0) return files.flat();
    for (const entry of entries) files.push(await read(entry, `${name}/${entry.name}`));
  }
}
