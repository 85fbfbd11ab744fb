// Requests the figures of an evaluator's page.
import { useLayoutEffect } from "preact/hooks";
import { type Asked, useAsked } from "../api";

// useFigures works like useAsked: after a filter changes, the earlier figures stay until the new ones arrive, so that
// the page keeps its place. Meanwhile the page is pale and marked as busy, or they would be read as the new ones.
export function useFigures<T>(key: string, request: (signal: AbortSignal) => Promise<T>): Asked<T> {
  const asked = useAsked(key, async (signal) => ({ key, figures: await request(signal) }));
  const outdated = asked.data !== undefined && asked.data.key !== key;
  useLayoutEffect(() => {
    if (!outdated) return;
    countOutdated(1);
    return () => countOutdated(-1);
  }, [outdated]);
  return { ...asked, data: asked.data?.figures };
}

let outdatedParts = 0;

function countOutdated(change: number): void {
  outdatedParts += change;
  const main = document.getElementById("main");
  if (!main) return;
  const busy = outdatedParts > 0;
  main.setAttribute("aria-busy", String(busy));
  main.style.transition = busy ? "opacity 0s 0.3s" : ""; // on a fast line nothing flickers
  main.style.opacity = busy ? "0.5" : "";
}
