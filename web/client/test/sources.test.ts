import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { build } from "esbuild";

const wildcards: Record<string, string> = { "**/": "(.+/)?", "*": "[^/]*", ".": "\\." };

function watchedByTask(): RegExp[] {
  const tasks = readFileSync(join(import.meta.dirname, "../../Taskfile.yml"), "utf8");
  const [, sources = ""] = /\n {2}client:\n.*?sources:(.*?)generates:/s.exec(tasks) ?? [];
  const globs = sources.match(/(?<=- )\S+/g) ?? [];
  return globs.map((glob) => new RegExp(`^${glob.replace(/\*\*\/|[*.]/g, (sign) => wildcards[sign] ?? sign)}$`));
}

// Files that the build reads without importing them, such as the catalogue, are not found here.
test("the task client watches every imported file", async () => {
  const { metafile } = await build({
    absWorkingDir: import.meta.dirname,
    entryPoints: ["build.mjs", "src/*.ts", "src/*.tsx"],
    bundle: true,
    packages: "external",
    format: "esm",
    loader: { ".css": "empty" },
    outdir: "unwritten",
    write: false,
    metafile: true,
  });
  const imported = Object.keys(metafile.inputs);
  assert.ok(
    imported.some((file) => file.startsWith("../")),
    "found no import from outside the client",
  );

  const watched = watchedByTask();
  const unwatched = imported.filter((file) => !watched.some((glob) => glob.test(file)));
  assert.deepEqual(unwatched, [], `add to the sources of the task client in Taskfile.yml: ${unwatched}`);
});
