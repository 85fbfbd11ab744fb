// An imported stylesheet adds its rules to the page (build.mjs).
declare module "*.css";
