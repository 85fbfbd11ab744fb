// The oldest browsers that the client supports, and what they lack in a built file by MDN's data. The check reads built
// files, so it also covers the libraries. src/oldbrowser.ts recognises older browsers.
import { createRequire } from "node:module";
import { parse } from "acorn";
import { ancestor } from "acorn-walk";
import postcss from "postcss";

const { api, css, javascript } = createRequire(import.meta.url)("@mdn/browser-compat-data");

export const oldest = { chrome: 109, edge: 109, firefox: 121, safari: 16.4 };

// With these options, esbuild rewrites or refuses newer syntax. It would refuse \p{L} for lacking the latest scripts.
export const forOldest = {
  target: ["es2022", ...Object.entries(oldest).map(([browser, version]) => browser + version)],
  supported: { "regexp-unicode-property-escapes": true },
  logOverride: { "unsupported-regexp": "error" },
};

const isSupported = ({ version_added, version_removed, flags }, version) =>
  !flags &&
  Number.parseFloat(`${version_added}`.replace("≤", "")) <= version &&
  !(Number.parseFloat(version_removed) <= version);

// lacking returns the browsers that lack a feature in their oldest version. It returns none for an unknown name.
function lacking(feature) {
  const { support } = feature?.__compat ?? {};
  const lacks = (browser) => ![support[browser] ?? []].flat().some((entry) => isSupported(entry, oldest[browser]));
  return support ? Object.keys(oldest).filter(lacks) : [];
}

const describe = (uses) => [
  ...new Set(
    uses.flatMap(([name, feature]) => {
      const browsers = lacking(feature).map((browser) => `${browser} ${oldest[browser]}`);
      return browsers.length > 0 ? [`${name} is missing in ${browsers.join(", ")}`] : [];
    }),
  ),
];

const globals = { ...api.Window, ...api, ...javascript.builtins };
const instances = { document: api.Document, navigator: api.Navigator, window: globals, globalThis: globals };

// Built code has no types. So a method is judged by the best supported one of its name, on objects that all browsers have.
const methods = new Map();
for (const owner of [...Object.values(javascript.builtins), ...Object.values(api)]) {
  if (lacking(owner).length > 0 || owner === globals.Iterator) continue;
  for (const [name, method] of Object.entries(owner)) {
    if (!methods.has(name) || lacking(method).length === 0) methods.set(name, method);
  }
}

const isIterator = ({ callee, arguments: args }) =>
  callee?.property?.name === "matchAll" ||
  (/^(keys|values|entries)$/.test(callee?.property?.name) && args.length === 0);

function featureOf({ object, property: { name } }, isCalled) {
  if (object.type === "ThisExpression") return undefined;
  if (isIterator(object)) return globals.Iterator[name];

  const owner = /^[A-Z]\w\w/.test(object.name ?? "") ? globals[object.name] : undefined;
  if (owner) return owner[`${name}_static`] ?? owner[name] ?? owner;
  return instances[object.name]?.[name] ?? (isCalled ? methods.get(name) : undefined);
}

const isTested = (node, parent) =>
  (parent.optional && (parent.callee ?? parent.object) === node) ||
  parent.test === node ||
  parent.type === "LogicalExpression" ||
  ["typeof", "!"].includes(parent.operator);

// missingInScript accepts a name that the script tests for, or that it gives to a method of its own.
export function missingInScript(code) {
  const uses = [];
  const accepted = new Set();
  const use = (name, feature, node, parent) =>
    isTested(node, parent) ? accepted.add(name) : uses.push([name, feature]);

  ancestor(parse(code, { ecmaVersion: 2022, sourceType: "module" }), {
    MemberExpression(node, _, path) {
      const parent = path.at(-2);
      const feature = !node.computed && featureOf(node, parent.callee === node);
      if (parent.left === node && /Function/.test(parent.right.type)) accepted.add(node.property.name);
      else if (!node.computed) use(node.property.name, feature, node, parent);
    },
    Identifier: (node, _, path) => use(node.name, globals[node.name], node, path.at(-2)),
    BinaryExpression: ({ operator, left }) => operator === "in" && accepted.add(left.value),
    MethodDefinition: ({ key }) => accepted.add(key.name),
    Property: ({ key, value }) => /Function/.test(value.type) && accepted.add(key.name),
  });
  return describe(uses.filter(([name]) => !accepted.has(name)));
}

const functions = { ...css.types.color, ...css.types.image, ...css.types.gradient, ...css.types };
const matches = (text, pattern) => [...text.replace(/url\([^)]*\)|"[^"]*"/g, "").matchAll(pattern)].map((m) => m[1]);

function usesIn(node) {
  if (node.type === "atrule") return [[`@${node.name}`, css["at-rules"][node.name]]];
  if (node.type === "rule") return matches(node.selector, /:([a-z][a-z-]*)/g).map((n) => [`:${n}`, css.selectors[n]]);
  if (node.type !== "decl") return [];

  const property = node.prop.startsWith("-") ? undefined : css.properties[node.prop];
  return [
    [node.prop, property],
    ...matches(node.value, /([a-z-]+)/g).map((word) => [`${node.prop}: ${word}`, property?.[word]]),
    ...matches(node.value, /([a-z-]+)\(/g).map((name) => [`${name}()`, functions[name]]),
    ...matches(node.value, /\d([a-z]+)\b/g).map((unit) => [`the unit ${unit}`, css.types.length[unit]]),
  ];
}

// A page is whole without these hints on page breaks, colours, fonts and scrolling.
const hints = /^(page|break-\w+|\w+-color-adjust|font-family|overflow-anchor)$/;
const isOptional = ({ name, prop }) => name === "supports" || hints.test(name ?? prop);

// missingInStyle accepts whatever stands within @supports.
export function missingInStyle(code) {
  const uses = (node) => (isOptional(node) ? [] : [...usesIn(node), ...(node.nodes ?? []).flatMap(uses)]);
  return describe(uses(postcss.parse(code)));
}
