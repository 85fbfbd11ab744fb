// What a person wrote and can no longer see in the notebook: it sends what a tab left unfinished, and shows refusals.
import { useEffect } from "preact/hooks";
import type { Here } from "../meeting/here";
import { sendDrafts } from "../offline/entries";
import { RefusedEntries } from "./refused";

export function LeftOver({ here }: { here: Here }) {
  useEffect(() => sendDrafts(here), []);
  return <RefusedEntries here={here} />;
}
