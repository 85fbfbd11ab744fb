// A meeting's place with a web address gets a line of its own, because rows are links already. The server's counterpart
// is pkg/formats/doc/place.go.
import { own } from "../typed";

const webAddress = /(https?:\/\/[^\s<>\\]*[^\s<>\\.,;:!?)'"»”’\]])/i;

// plainPlace returns "" for a place that OnlinePlace shows.
export const plainPlace = (place = ""): string => (webAddress.test(place) ? "" : own(place));

// An address with "…" has lost a hidden name, and leads nowhere.
export function OnlinePlace({ place = "" }: { place?: string | undefined }) {
  if (!webAddress.test(place)) return null;
  return (
    <p class="text">
      {place.split(webAddress).map((part, i) =>
        i % 2 && !part.includes("…") ? (
          <a key={i} href={part} target="_blank" rel="noreferrer">
            {part}
          </a>
        ) : (
          part
        ),
      )}
    </p>
  );
}
