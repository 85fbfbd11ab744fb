import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";

const client = resolve(import.meta.dirname, "..");

// Other tests serve the real build, so this one builds a copy.
function copyOfClient(root) {
  const copy = join(root, "web/client");
  mkdirSync(join(copy, "dist"), { recursive: true });
  for (const name of readdirSync(client).filter((name) => /^src$|\.(mjs|json)$/.test(name)))
    cpSync(join(client, name), join(copy, name), { recursive: true });
  for (const path of ["node_modules", "../pages", "../../pkg", "../../services"])
    symlinkSync(join(client, path), join(copy, path));
  return copy;
}

test("a heavy client is built, and fails only the check", async (t) => {
  const root = mkdtempSync(join(tmpdir(), "tavolo-weights-"));
  t.after(() => rmSync(root, { recursive: true }));
  const cwd = copyOfClient(root);
  const run = (script) => promisify(execFile)(process.execPath, [script], { cwd });
  const incompressible = createHash("shake256", { outputLength: 8192 }).digest("hex");
  appendFileSync(join(cwd, "src/style.css"), `.ballast::after{content:"${incompressible}"}`);

  await run("build.mjs");

  await assert.rejects(run("weights.mjs"), { code: 1, stdout: /^session .* too heavy$/m });
});
