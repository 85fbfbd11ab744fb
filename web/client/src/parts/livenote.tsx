// Shows whether what is on the screen follows the record, and what is new. Both are messages, so that they change with the language.
import { useEffect, useRef } from "preact/hooks";
import { state } from "../live";
import { may } from "../me";
import { initiativeOf, route } from "../route";
import { say, t } from "../words";
import { connectionWords } from "./connection";
import type { News } from "./news";
import { isOld } from "./shown";
import { sentence } from "./voice";

// useReader loads the page again when its reader may no longer read it. Then the server says so, and the page shows nothing old.
function useReader(): void {
  const r = route.value, page = "id" in r ? `${r.workspace} ${r.id}` : "", read = useRef("");
  const reads = "id" in r && may("GRANT_READ", r.workspace, initiativeOf(r.id));
  useEffect(() => {
    if (reads) read.current = page;
    else if (page && read.current === page) location.reload();
  }, [page, reads]);
}

export function LiveNote({ news = [] }: { news?: News[] }) {
  useReader();
  const old = isOld() && state.value === "live";
  return (
    <div class="live">
      {/* Not "live" beside a notice that what is shown is old. */}
      <p class={old ? undefined : `live-state ${state.value}`}>{!old && t(connectionWords[state.value])}</p>
      <p class="news">{news.map((m, i) => !m.shown && <span key={i}>{sentence(say(m))} </span>)}</p>
    </div>
  );
}
