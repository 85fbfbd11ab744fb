// Runs the browser tests: all of them, the files named on the command line, or with --except all the others.
// Prints each failure with its cause, then the totals and the slowest tests. No test runs twice: one that fails only
// now and then needs a fix.
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { run } from "node:test";
import { inspect, parseArgs } from "node:util";

// One more than processors, because tests also wait. With even more, each test costs more processor time.
const mostWorkers = Math.min(availableParallelism() + 1, 8);
const longestRun = (process.env.EVERY_CHECK ? 90 : 30) * 60_000; // milliseconds
const slowestShown = 12;

const { values, positionals } = parseArgs({ options: { except: { type: "boolean" } }, allowPositionals: true });
const named = positionals.map((file) => resolve(file));
const all = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith(".test.mjs"))
  .map((file) => join(import.meta.dirname, file))
  .sort((a, b) => statSync(b).size - statSync(a).size); // largest first, so that no long one runs alone at the end
const files = named.length > 0 && !values.except ? named : all.filter((file) => !named.includes(file));

const taken = mkdtempSync(join(tmpdir(), "tavolo-workers-"));
process.env.TAVOLO_BROWSER_TESTS = JSON.stringify({ files, taken });
const workers = Array(Math.min(mostWorkers, files.length)).fill(join(import.meta.dirname, "worker.mjs"));
const tests = run({ files: workers, concurrency: workers.length, timeout: longestRun });

const took = [];
const unfinished = new Set(files.map((file) => basename(file)));
let passed = 0;
let failed = 0;
tests.on("test:pass", ({ name, file, nesting, details }) => {
  const seconds = details.duration_ms / 1000;
  if (nesting > 0) passed++;
  else if (unfinished.delete(name))
    console.log(`passed ${name} in ${seconds.toFixed(0)} s (${files.length - unfinished.size} of ${files.length})`);
  if (nesting === 1) took.push({ name, file, seconds });
});
tests.on("test:fail", ({ name, file, details }) => {
  if (details.error?.failureType === "subtestsFailed") return; // the failed subtest has been printed already
  failed++;
  console.log(`\nFAILED ${basename(file)}: ${name}\n${inspect(details.error?.cause ?? details.error)}`);
});
tests.on("test:stderr", ({ message }) => process.stderr.write(message));
for await (const _ of tests); // the events above fire only while the stream is read
rmSync(taken, { recursive: true });

console.log(`${passed} browser tests passed, ${failed} failed`);
if (unfinished.size > 0) console.log(`files that did not pass: ${[...unfinished].join(", ")}`);
process.exitCode = failed > 0 || unfinished.size > 0 ? 1 : 0;

took.sort((a, b) => b.seconds - a.seconds);
console.log("slowest browser tests, in seconds:");
for (const { name, file, seconds } of took.slice(0, slowestShown))
  console.log(`${seconds.toFixed(1).padStart(6)}  ${basename(file)}: ${name}`);
