// The one direction of the client's imports (DESIGN.md). `task imports` checks it, with types and lazy imports.

// Every folder that is not named here is a feature, and every other file directly in src/ belongs to the connection.
const screens = "^src/(screens/|(main|app|frame|page[a-z]+)\\.tsx?$)";
const features = "^src/(?!(screens|parts|marks|sheets|offline|record)/)[^/]+/";
const sharedParts = "^src/(parts|marks|sheets)/";

// onlyFrom lets a layer be imported only by itself and by the layers above it.
const onlyFrom = (name, layer, ...above) => ({ name, from: { pathNot: [layer, ...above] }, to: { path: layer } });

const rules = [
  { name: "no-circle", from: {}, to: { circular: true } },
  { name: "no-unresolved-import", from: {}, to: { couldNotResolve: true } },
  onlyFrom("screen-imported-from-below", screens),
  onlyFrom("feature-imported-from-below", features, screens),
  onlyFrom("shared-part-imported-from-below", sharedParts, features, screens),
  { name: "offline-only-through-its-top-files", from: { pathNot: "^src/offline/" }, to: { path: "^src/offline/.+/" } },
];

export default {
  forbidden: rules.map((rule) => ({ ...rule, severity: "error" })),
  options: {
    tsPreCompilationDeps: true,
    doNotFollow: { path: "node_modules" },
    exclude: { path: "^src/gen/" },
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "default"] },
  },
};
