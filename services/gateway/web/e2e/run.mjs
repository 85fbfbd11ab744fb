// Runs the browser tests: all of them, or the files named on the command line.
// Prints each failure with its cause, then the totals and the slowest tests. No test runs twice: one that fails only
// now and then needs a fix.
import { readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { run } from "node:test";
import { inspect } from "node:util";

const filesAtOnce = 4; // for two processors: a test often waits for a page while another one computes
const longestFile = 15 * 60_000; // milliseconds
const slowestShown = 12;

const named = process.argv.slice(2).map((file) => resolve(file));
const all = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith(".test.mjs"))
  .map((file) => join(import.meta.dirname, file))
  .sort((a, b) => statSync(b).size - statSync(a).size); // largest first, so that no long one runs alone at the end

const took = [];
const tests = run({ files: named.length > 0 ? named : all, concurrency: filesAtOnce, timeout: longestFile });
tests.on("test:pass", ({ name, file, nesting, details }) => {
  if (nesting === 0) took.push({ name, file, seconds: details.duration_ms / 1000 });
});
tests.on("test:fail", ({ name, file, details }) => {
  process.exitCode = 1;
  if (details.error?.failureType === "subtestsFailed") return; // the failed subtest has been printed already
  console.log(`\nFAILED ${basename(file)}: ${name}\n${inspect(details.error?.cause ?? details.error)}`);
});
tests.on("test:stderr", ({ message }) => process.stderr.write(message));
tests.on("test:diagnostic", ({ message, nesting }) => {
  if (nesting === 0 && /^(tests|pass|fail|skipped) \d+$/.test(message)) console.log(`# ${message}`);
});
for await (const _ of tests); // the events above fire only while the stream is read

took.sort((a, b) => b.seconds - a.seconds);
console.log("slowest browser tests, in seconds:");
for (const { name, file, seconds } of took.slice(0, slowestShown))
  console.log(`${seconds.toFixed(1).padStart(6)}  ${basename(file)}: ${name}`);
