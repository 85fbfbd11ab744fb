// Finds the browser for the tests. Run as a program, it prints the path or fails, which tells deploy/test-programs.sh
// whether to install one.
import { existsSync, realpathSync } from "node:fs";
import { delimiter, join } from "node:path";

// The browser alone, without what a window needs, takes half the processor time.
const headlessShells = ["chromium-headless-shell", "chrome-headless-shell"];
const wholeBrowsers = ["chromium", "google-chrome", "google-chrome-stable", "chromium-browser", "chrome"];

// findBrowser returns the path in CHROMIUM, or that of a Chrome or Chromium on the PATH, or undefined.
export function findBrowser({ whole = false } = {}) {
  const names = whole ? wholeBrowsers : [...headlessShells, ...wholeBrowsers];
  const folders = (process.env.PATH ?? "").split(delimiter).filter(Boolean);
  return process.env.CHROMIUM || names.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
}

if (process.argv[1] && realpathSync(process.argv[1]) === import.meta.filename) {
  const path = findBrowser({ whole: process.argv[2] === "whole" });
  if (path) console.log(path);
  else process.exitCode = 1;
}
