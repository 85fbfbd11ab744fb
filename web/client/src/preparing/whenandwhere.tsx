// The day, hour and place of a meeting, which save by themselves.
import { useEffect, useRef, useState } from "preact/hooks";
import { tell } from "../api";
import { abroad, dayAndHour, momentOf } from "../hours";
import type { Here } from "../meeting/here";
import { Refused, useSending } from "../parts/form";
import { OnlinePlace } from "../parts/place";
import { type Key, say, t } from "../words";
import { dateProblems, mayHaveBeenOn, movesToPast } from "./when";

type Fields = Record<"day" | "hour" | "place", string>;

// A phone's date picker closes without the field losing the focus, so a pause saves too.
const pause = 2000; // milliseconds
const maxPlace = 400; // characters

export function WhenAndWhere({ here: { workspace, session, view } }: { here: Here }) {
  const { title = "", untitled, kind, minutes = 0, startsAt, place = "" } = view.session ?? {};
  const [day, hour] = dayAndHour(startsAt);
  const recorded: Fields = { day, hour, place };
  const [edits, setEdits] = useState<Partial<Fields>>({});
  const [wasSaved, setSaved] = useState(false);
  const sending = useSending();

  const shown = { ...recorded, ...edits };
  const isMoved = shown.day !== day || shown.hour !== hour;
  const isChanged = isMoved || shown.place.trim() !== place;
  const tookPlace = movesToPast(view.session ?? {}, shown.day);
  const isPast = tookPlace && !mayHaveBeenOn(view.session ?? {}, shown.day);
  const [problem] = isPast ? [{ key: "web/plan-past" as Key }] : Object.values(dateProblems("", shown.day, shown.hour));

  const lastSent = useRef("");
  const lastTried = useRef(edits);
  const save = useRef(() => {});
  save.current = () => {
    const fields = JSON.stringify(shown);
    if (!isChanged || problem || lastSent.current === fields) return;

    const start = isMoved ? momentOf(shown.day, shown.hour) : startsAt;
    void sending.send(async () => {
      if (tookPlace) lastTried.current = edits;
      await tell("SessionService/DescribeSession", {
        workspace,
        session,
        ...(!untitled && { title: { clear: title } }),
        minutes,
        ...(kind && { kind }),
        ...(start && { startsAt: start }),
        ...(tookPlace && { tookPlace }),
        ...(shown.place.trim() && { place: { clear: shown.place.trim() } }),
      });
      lastSent.current = fields;
      setSaved(true);
    });
  };

  useEffect(() => {
    if (lastTried.current === edits) return; // a refused day is not sent again and again

    const timer = setTimeout(() => save.current(), pause);
    return () => clearTimeout(timer);
  }, [edits, sending.busy]);
  useEffect(() => () => save.current(), []);
  // Once the record has caught up, the fields follow it again, and so show another facilitator's change.
  useEffect(() => {
    if (isChanged) return;
    lastSent.current = "";
    setEdits(({ place: typed }) => (typed !== undefined && typed !== place ? { place: typed } : {}));
  }, [day, hour, place]);

  const field = (name: keyof Fields, label: Key, type: string) => (
    <div class="ask">
      <label for={`plan-${name}`}>{t(label)}</label>
      <input
        id={`plan-${name}`}
        class="form-control"
        type={type as "text"}
        maxLength={maxPlace}
        autoComplete="off"
        value={shown[name]}
        aria-describedby="plan-state"
        onInput={({ currentTarget: { value } }) => setEdits((before) => ({ ...before, [name]: value }))}
      />
    </div>
  );

  const state = isChanged ? t("web/plan-unsaved") : wasSaved && t("web/plan-saved");
  return (
    <div class="plan-when">
      <div
        class="when-and-where"
        onFocusOut={({ currentTarget, relatedTarget }) => {
          if (!currentTarget.contains(relatedTarget as Node | null)) save.current();
        }}
      >
        {field("day", "web/day", "date")}
        {field("hour", "web/hour", "time")}
        {field("place", "web/place", "text")}
      </div>
      <OnlinePlace place={place} />
      <p id="plan-state" class="small" role="status">
        {state} {isChanged && problem && say(problem)} {abroad() && t("web/hour-of-italy")}
      </p>
      <Refused sending={sending} />
    </div>
  );
}
