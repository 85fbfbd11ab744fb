// Takes every field of the client from its source, so that a new field for a name needs the privacy notice too. The
// server's pages are checked in e2e/everypage.test.mjs.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

const sources = join(import.meta.dirname, "src");

// These labels speak of a name, but not of a person's.
const ofThings = ["web/group-name", "web/workspace-name", "web/following-name"];
const isPersonal = (label: string) => /name|mail|newcomer/.test(label) && !ofThings.includes(label);

function personalFields(source: string): { label: string; hasNotice: boolean }[] {
  const components = source.replace(/^\/\/.*/gm, "").split(/^(?:export )?function /m);
  return components.flatMap((component) =>
    [...component.matchAll(/<Field\b[\s\S]*?label=\{t\("([^"]+)"/g)]
      .map(({ 1: label = "", index }) => ({ label, hasNotice: component.slice(0, index).includes("<NoticeLink") }))
      .filter(({ label }) => isPersonal(label)),
  );
}

test("The privacy notice is linked before every field for a person's name or address", () => {
  const fields = readdirSync(sources, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".tsx"))
    .flatMap((file) => personalFields(readFileSync(join(sources, file), "utf8")).map((field) => ({ file, ...field })));

  assert.ok(fields.length >= 6, `found only ${fields.length} fields`);
  assert.deepEqual(
    fields.filter((field) => !field.hasNotice),
    [],
  );
});
