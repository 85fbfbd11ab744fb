// Builds dist/: bundled scripts, the part of bootstrap-italia that the screens use, fonts, and the page. `npm run build`.
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, constants } from "node:zlib";
import * as esbuild from "esbuild";
import { PurgeCSS } from "purgecss";
import { forOldest, missingInScript, missingInStyle } from "./browsers.mjs";
import { copies } from "./copies.mjs";
import { languages, partsApart, shortKeys, wordsModule, wordsOf } from "./words.mjs";

const out = "dist", assets = join(out, "assets");
for (const name of readdirSync(out)) if (name !== ".keep") rmSync(join(out, name), { recursive: true });
mkdirSync(assets, { recursive: true });

const hashOf = (data) => createHash("sha256").update(data).digest("hex").slice(0, 8).toUpperCase();

// The words of each language, and those of each part that comes later, are files of their own.
const wordsFiles = new Map(languages.flatMap((language) => [undefined, ...partsApart].map((part) => [[language, part].filter(Boolean).join("-"), wordsModule(language, part)])));
const wordsVersion = hashOf([...wordsFiles.values()].join());
const wordsFile = (name) => `words-${name}-${wordsVersion}.js`;
for (const [name, module] of wordsFiles) writeFileSync(join(assets, wordsFile(name)), (await esbuild.transform(module, { minify: true, ...forOldest })).code);

// source gives a file of the client with the short keys of its words.
const source = (path) => readFileSync(path, "utf8").replace(/"(web\/[a-z0-9-]+)"/g, (all, key) => shortKeys[key] ? `"${shortKeys[key]}"` : all);

// together has every file that is fetched by itself also reach what shares, so that esbuild, which makes one file of what the same files reach, makes one of
// it all: on a poor line thirty small answers take longer than four.
const together = (shares) => ({
  name: "together",
  setup(build) {
    build.onResolve({ filter: /^together:/ }, ({ path }) => ({ path: path.slice(9), namespace: "together" }));
    build.onLoad({ filter: /./, namespace: "together" }, ({ path }) => ({ contents: shares[path].of.map((file) => `import "./${file}";`).join(""), resolveDir: ".", loader: "js" }));
    build.onLoad({ filter: /src\/.*\.tsx?$/ }, ({ path, pluginData }) => {
      const file = relative(".", path), reaches = Object.keys(shares).filter((name) => shares[name].by.includes(file));
      return { contents: reaches.map((name) => `import "together:${name}";`).join("") + source(path), loader: path.endsWith("x") ? "tsx" : "ts", pluginData };
    });
  },
});

const importedStyles = new Map();

// styles makes a script of each imported .css file, which adds its rules to the stylesheet. So only the screens that use them load them.
const styles = {
  name: "styles",
  setup(build) {
    build.onLoad({ filter: /src\/.*\.css$/ }, async ({ path }) => {
      const { code } = await esbuild.transform(`@media all{${readFileSync(path, "utf8")}}`, { loader: "css", minify: true, ...forOldest });
      importedStyles.set(relative(".", path), code);
      return { contents: `const { sheet } = document.querySelector("link[rel=stylesheet]"); sheet?.insertRule(${JSON.stringify(code)}, sheet.cssRules.length);`, loader: "js" };
    });
  },
};

const bundle = (plugins, write) => esbuild.build({
  entryPoints: { app: "src/main.tsx" },
  outdir: assets, entryNames: "[name]-[hash]", chunkNames: "[name]-[hash]",
  bundle: true, splitting: true, format: "esm", minify: true, ...forOldest, legalComments: "none", metafile: true, write,
  // The library of ballot papers mentions require, for Node.js. Without this, every screen would load a stand-in for it.
  jsx: "automatic", jsxImportSource: "preact", define: { wordsVersion: JSON.stringify(wordsVersion), require: "undefined" }, plugins: [...plugins, styles],
});

// First to see which files are shared by which, then in earnest: the start and what every screen may need in one file, what screens with decisions need in
// another, and what the room shares with what is behind its links in a third.
const first = (await bundle([], false)).metafile.outputs;
const needsOf = (outputs, file, all = new Set()) => {
  if (all.has(file)) return all;
  all.add(file);
  for (const i of outputs[file].imports) if (i.kind === "import-statement") needsOf(outputs, i.path, all);
  return all;
};
const apartFiles = Object.keys(first).filter((name) => first[name].entryPoint?.startsWith("src/"));
const session = apartFiles.find((name) => first[name].entryPoint === "src/screens/session.tsx");
const shared = [...needsOf(first, session)].filter((name) => !first[name].entryPoint).flatMap((name) => Object.keys(first[name].inputs)).filter((file) => file.startsWith("src/"));
const start = [...needsOf(first, apartFiles.find((name) => first[name].entryPoint === "src/main.tsx"))].flatMap((name) => Object.keys(first[name].inputs)).filter((file) => file.startsWith("src/"));
const inputsOf = (name) => new Set([...needsOf(first, name)].flatMap((n) => Object.keys(first[n].inputs)));
const meets = shared.filter((file) => /^src\/(deciding|meeting)\//.test(file)), ofDecision = inputsOf(apartFiles.find((name) => first[name].entryPoint === "src/screens/decision.tsx"));
const ofVotes = meets.filter((file) => ofDecision.has(file)), ofRoom = meets.filter((file) => !ofDecision.has(file));
const reaching = (files) => apartFiles.filter((name) => files.some((file) => inputsOf(name).has(file))).map((name) => first[name].entryPoint);
const grouped = together({
  frame: { of: [...new Set([...start, ...shared.filter((file) => !meets.includes(file))])], by: apartFiles.map((name) => first[name].entryPoint) },
  votes: { of: ofVotes, by: reaching(meets) },
  room: { of: ofRoom, by: reaching(ofRoom) },
});
const scripts = await bundle([grouped, copies((await bundle([grouped], false)).metafile.outputs)], true);

// For the server's pages, which load nothing else of the client.
const forPages = { outdir: assets, entryNames: "[name]-[hash]", bundle: true, format: "esm", minify: true, ...forOldest };
await esbuild.build({
  ...forPages, entryPoints: ["src/pagedevice.ts"], splitting: true, chunkNames: "page-[hash]", legalComments: "none",
  jsx: "automatic", jsxImportSource: "preact", define: { wordsVersion: JSON.stringify(wordsVersion) }, plugins: [together({}), styles],
});

const hashed = (name, data) => {
  const [stem, end] = name.split(/\.(?=[^.]+$)/);
  const file = `${stem}-${hashOf(data)}.${end}`;
  writeFileSync(join(assets, file), data);
  return file;
};

// By itself: it comes before everything, needs nothing of the rest, and runs in any browser.
const warm = hashed("warm.js", (await esbuild.transform(source("src/oldbrowser.ts") + source("src/warm.ts"), { loader: "ts", format: "iife", minify: true, target: "es5" })).code);

const fontDir = "node_modules/bootstrap-italia/dist/fonts/Titillium_Web";
const face = ([weight, name]) => {
  const file = hashed(`titillium-web-${weight}.woff2`, readFileSync(join(fontDir, `titillium-web-v10-latin-ext_latin-${name}.woff2`)));
  return `@font-face{font-family:"Titillium Web";font-weight:${weight};font-style:normal;font-display:swap;src:url(${file}) format("woff2")}`;
};
const fonts = [[400, "regular"], [600, "600"], [700, "700"]].map(face).join("");
hashed("titillium-web-licence.txt", readFileSync(join(fontDir, "OFL.txt")));

const [kit] = await new PurgeCSS().purge({
  content: ["src/**/*.tsx", "src/index.html", "../pages/*/*.html", "../../pkg/formats/doc/*.html", "../../services/gateway/site/forms/*.html", "../../services/gateway/internal/owndata/*.html"],
  css: ["node_modules/bootstrap-italia/dist/css/bootstrap-italia.min.css"],
  variables: true, keyframes: true, fontFace: true,
  blocklist: "active alert autocomplete border close forward placeholder lead small btn-check card col com disabled github icon io is-invalid just-validate-success-field order-first progress rounded row section show upload visible".split(" "), // words of the sources that are also classes of the kit
});
const own = readFileSync("src/style.css", "utf8");
const { code } = await esbuild.transform(fonts + kit.css + own, { loader: "css", minify: true, ...forOldest, legalComments: "none" });
const style = hashed("app.css", code);
const frameRules = ["icons", "screens", "frame", "pages", "squares", "overview", "evaluation", "report"].map((name) => readFileSync(`src/${name}.css`, "utf8")).join("");
const frameStyle = hashed("frame.css", (await esbuild.transform(frameRules, { loader: "css", minify: true, ...forOldest })).code);
for (const names of [["minutes.css", "numbering.css"], ["people.css"]]) {
  const rules = names.map((name) => readFileSync(`src/${name}`, "utf8")).join("");
  hashed(names[0], (await esbuild.transform(rules, { loader: "css", minify: true, ...forOldest })).code);
}

const outputs = scripts.metafile.outputs;
const entry = basename(Object.keys(outputs).find((name) => Object.keys(outputs[name].inputs).includes("src/main.tsx")));
const built = (source) => Object.keys(outputs).find((name) => outputs[name].entryPoint === source);
rmSync(built("src/main.tsx")); // it only names the file in which the build put what begins
const needs = (file, all) => needsOf(outputs, file, all);
const apart = { following: ["-following"], past: ["-past", "-notebook", "-attendance"], home: ["-entering", "-home"], enter: ["-entering"], me: ["-entering", "-forgetting", "-profile"], settings: ["-entering", "-preparing"] };
// The page, and one a screen and language which names at once all that it will need, so that nothing is asked for only when something else has come.
const escape = (text) => text.replace(/&/g, "&amp;").replace(/</g, "&lt;");
const page = (ahead, framed = true) => readFileSync("src/index.html", "utf8")
  .replace('href="{frame-style}"', `${framed ? "href" : "data-later"}="/assets/${frameStyle}"`)
  .replace("{warm}", `/assets/${warm}`).replace("{script}", `/assets/${entry}`).replace("{style}", `/assets/${style}`).replace("{icon}", `data:image/svg+xml,${encodeURIComponent(readFileSync("src/icon.svg", "utf8").trim())}`)
  .replace("{ahead}", ahead.map((file) => `\n<link rel="modulepreload" href="/assets/${basename(file)}">`).join(""))
  .replace(/\{(unloaded(?:-again)?|old-browser|no-script(?:-link)?)-(it|en)\}/g, (_, key, language) => escape(wordsOf(language)[`web/${key}`]));
const screens = readdirSync("src/screens").filter((file) => file.endsWith(".tsx")).map((file) => file.replace(".tsx", "")).sort();
const scriptsOf = (screen) => needs(built(`src/screens/${screen}.tsx`)); // with what begins, for all screens share it
writeFileSync(join(out, "index.html"), page([]));
for (const screen of screens) for (const language of languages) {
  const framed = screen !== "session" && screen !== "projector";
  const files = [...scriptsOf(screen), ...framed ? [built("src/frame.tsx")] : [], wordsFile(language), ...(apart[screen] ?? []).map((part) => wordsFile(language + part))];
  writeFileSync(join(out, `${screen}.${language}.html`), page(files.filter((file) => basename(file) !== entry), framed));
}

// The notebook is the session's screen of a person who leads. Its page also names what src/meeting/room.tsx loads for her.
const notebookScripts = ["src/console/console.tsx", "src/screens/session.tsx", "src/notetaker/start.ts", "src/frame.tsx"].flatMap((source) => [...needs(built(source))]);
const notebookWords = ["", "-attendance", "-behind", "-charter", "-correcting", "-hands", "-leading", "-notebook", "-since", "-unsent"];
for (const language of languages) {
  const files = [...new Set(notebookScripts), ...notebookWords.map((part) => wordsFile(language + part))];
  writeFileSync(join(out, `notebook.${language}.html`), page(files.filter((file) => basename(file) !== entry)));
}

// What an evening can load, for the copy on the device (src/offline/copy/client.ts): all that the session's screen reaches, however late, but no other screen.
const reachedFrom = (file, all = new Set()) => {
  if (all.has(file) || !outputs[file] || /^src\/screens\/(?!session)/.test(outputs[file].entryPoint ?? "")) return all;
  all.add(file);
  for (const { path } of outputs[file].imports) reachedFrom(path, all);
  return all;
};
const inAssets = (files) => [...files].map((file) => `/assets/${basename(file)}`);
writeFileSync(join(assets, entry.replace(/\.js$/, ".json")), JSON.stringify({
  page: page([]).replace("<body>", '<body data-copy="yes">'),
  files: inAssets([...reachedFrom(built("src/screens/session.tsx")), warm, style, frameStyle, ...readdirSync(assets).filter((file) => file.endsWith(".woff2"))]),
  words: Object.fromEntries(languages.map((l) => [l, inAssets([l, ...partsApart.map((part) => `${l}-${part}`)].map(wordsFile))])),
}));

const shipped = [assets, "../pages/public"].flatMap((folder) => readdirSync(folder).filter((name) => /^(?!words-).*\.(css|js)$/.test(name)).map((name) => join(folder, name)));
const missing = [...shipped.map((file) => [file, readFileSync(file, "utf8")]), ...importedStyles]
  .flatMap(([file, code]) => (file.endsWith(".css") ? missingInStyle : missingInScript)(code).map((what) => `${file}: ${what}`));
if (missing.length > 0) throw new Error(`Do without these, or test for them first (in CSS with @supports):\n${missing.join("\n")}`);

// Packed as well as can be, once, for browsers that take it; who takes gzip only is served by the program itself (embed.go).
await Promise.all(readdirSync(assets).filter((name) => /\.(css|js)$/.test(name)).map(async (file) => {
  const data = readFileSync(join(assets, file));
  writeFileSync(join(assets, `${file}.br`), await promisify(brotliCompress)(data, { params: { [constants.BROTLI_PARAM_MODE]: constants.BROTLI_MODE_TEXT, [constants.BROTLI_PARAM_SIZE_HINT]: data.length } }));
}));

// For weights.mjs: a screen loads the start, its own file, what these share with others, the style and the words of one language.
const loading = (files, parts) => ({ files: [...files, style, warm].map((file) => basename(file)), words: ["", ...parts].map((part) => languages.map((l) => wordsFile(l + part))) });
const inSession = (file) => needs(built(file), scriptsOf("session"));
writeFileSync(".screens.json", JSON.stringify({
  frame: { files: [basename(built("src/frame.tsx")), frameStyle], words: [] }, // in addition to every screen but the room and the projector
  ...Object.fromEntries(screens.map((name) => [name, loading(scriptsOf(name), apart[name] ?? [])])),
  // Before a meeting participants prepare on the same page, with what that needs; and while it goes on, the facilitator writes a charter.
  "session with preparing": loading(inSession("src/preparing/prepare.tsx"), ["-behind", "-preparing"]),
  "session with charter": loading(inSession("src/deciding/wizard.tsx"), ["-behind", "-charter"]),
}));
