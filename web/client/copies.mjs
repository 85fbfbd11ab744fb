// Small modules that several files of the client share are copied into each of them. Otherwise every such module is a
// request of its own, and a facilitator's room needs thirty of them, most of a few hundred bytes.
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { parse } from "acorn";
import { transformSync } from "esbuild";

// A shared file of more bytes stays a file of its own.
const largestCopied = 2600;

// Lists, objects and regular expressions are not among these, because they can be changed.
const isConstant = (node) => node.type === "ArrowFunctionExpression" || (node.type === "Literal" && !node.regex);

// hasNoState reports whether a module only declares functions, texts and numbers, so that two copies behave like one.
export function hasNoState(source) {
  const { code } = transformSync(source, { loader: "tsx", jsx: "automatic" });
  return parse(code, { ecmaVersion: "latest", sourceType: "module" }).body.every((statement) => {
    const node = statement.declaration ?? statement;
    if (node.kind === "const") return node.declarations.every((d) => isConstant(d.init));
    return ["ImportDeclaration", "ExportNamedDeclaration", "FunctionDeclaration"].includes(node.type);
  });
}

// copies returns a plugin for esbuild. outputs describes a build without it. Plugins that load modules must pass on
// their pluginData.
export function copies(outputs) {
  const fileOf = new Map(); // by module: the number of the file that contains it
  const copied = new Map(); // by the path in an import, which has no extension: the module
  for (const [number, { inputs, bytes, entryPoint }] of Object.values(outputs).entries()) {
    const modules = Object.keys(inputs);
    for (const module of modules) fileOf.set(module, number);
    const own = modules.every((module) => /^src\/.*\.tsx?$/.test(module));
    if (entryPoint || bytes > largestCopied || !own) continue;
    if (modules.every((module) => hasNoState(readFileSync(module, "utf8"))))
      for (const module of modules) copied.set(join(process.cwd(), module).replace(/\.tsx?$/, ""), module);
  }
  return {
    name: "copies",
    setup(build) {
      build.onResolve({ filter: /^\./, namespace: "file" }, ({ path, resolveDir, importer, kind, pluginData }) => {
        const module = copied.get(join(resolveDir, path));
        if (!module || kind !== "import-statement") return undefined;
        const file = pluginData ?? fileOf.get(relative(".", importer)); // what a copy imports goes into the same file
        return { path: join(process.cwd(), module), suffix: `?${file}`, pluginData: file };
      });
    },
  };
}
