// Runs test files one after the other in one process, so that Playwright is loaded and compiled once. run.mjs starts
// several workers. Each takes the next file that no other one has taken.
import { mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { after, describe } from "node:test";
import { backToNoon } from "./clock.mjs";
import { forgetTyped } from "./typed.mjs";

const { files, taken } = JSON.parse(process.env.TAVOLO_BROWSER_TESTS);

// take reports whether this worker is the first to ask for a file.
const take = (file) => {
  try {
    mkdirSync(join(taken, basename(file)));
    return true;
  } catch (error) {
    if (error.code !== "EEXIST") throw error;
    return false;
  }
};

for (const file of files) {
  if (!take(file)) continue;
  forgetTyped();
  backToNoon();
  await new Promise((ended) => {
    describe(basename(file), async () => {
      try {
        await import(file);
      } finally {
        after(ended); // runs after the file's own hooks
      }
    });
  });
}

// A file whose setup failed may leave a browser open, which would keep this process alive until the run's timeout.
const timeToReport = 10_000; // milliseconds
setTimeout(() => process.exit(), timeToReport).unref();
