// Lists what each screen of the built client loads, and fails if that is over its budget. It is no part of the build,
// because the sizes depend on the zlib that node links.
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

/**
 * The most KB that a screen may load, compressed, without fonts. Phones on poor lines must not wait noticeably longer
 * after an update.
 * @type {Record<string, number>}
 */
const budgets = {
  frame: 13,
  decision: 64.5,
  enter: 64.9,
  following: 60.2,
  home: 71.9,
  settings: 64,
  me: 72.3,
  nowhere: 54.3,
  past: 95,
  projector: 67.2,
  session: 69.7,
  "session with preparing": 88.1,
  "session with charter": 90,
};

/**
 * The build writes this list. Each part of the words has one file for each language, and the largest counts.
 * @type {Record<string, {files: string[], words: string[][]}>}
 */
const screens = JSON.parse(readFileSync(".screens.json", "utf8"));

/** @param {string} file */
const kilobytes = (file) => gzipSync(readFileSync(`dist/assets/${file}`)).length / 1024;

for (const [name, { files, words }] of Object.entries(screens)) {
  const sizes = [...files.map(kilobytes), ...words.map((part) => Math.max(...part.map(kilobytes)))];
  const weight = sizes.reduce((sum, size) => sum + size);
  const fits = weight <= budgets[name];

  console.log(`${name.padEnd(22)} ${weight.toFixed(2)} of ${budgets[name]} KB${fits ? "" : ": too heavy"}`);
  if (!fits) process.exitCode = 1;
}
