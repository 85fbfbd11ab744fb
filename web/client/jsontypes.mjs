// Keeps only the JSON types of the generated files in src/gen: the client reads and writes JSON. `npm run gen` runs it.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const folder = "src/gen";
const declaration =
  /^(?:\/\*\*\n(?: \*.*\n)*? \*\/\n)?export (?:declare )?(?:type|const|enum) (\w+)(?:.*;|.*\{[\s\S]*?\n\};?)\n\n?/gm;
const imports = /^import type \{ (.+) \} from (.+);\n/gm;

for (const name of readdirSync(folder, { recursive: true }).filter((file) => file.endsWith(".d.ts"))) {
  const path = join(folder, name);
  const kept = readFileSync(path, "utf8").replace(declaration, (text, type) => (type.endsWith("Json") ? text : ""));
  const used = (type) => kept.match(new RegExp(`\\b${type}\\b`, "g")).length > 1;
  const slim = kept.replace(imports, (_, types, from) => {
    const needed = types.split(", ").filter((type) => type.endsWith("Json") && used(type));
    return needed.length > 0 ? `import type { ${needed.join(", ")} } from ${from};\n` : "";
  });
  writeFileSync(path, slim);
}
