import { withWords } from "../words";

// course loads what a meeting needs if it goes otherwise than announced.
export const course = () => withWords(import("../preparing/course"), "preparing", "behind");
