// What a start page shows about getting in and staying in. Each part is loaded only for a person whom it concerns.
import { useEffect, useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import { me } from "../me";
import { Loaded } from "../parts/loaded";
import { Section } from "../parts/screen";
import { t, withWords } from "../words";
import { WayBack, needsWords, offersWordsFirst } from "./wayback";

const arrivals = () => withWords(import("./arrivals"), "leading");
const handover = () => withWords(import("./handover"), "leading");

const askEvery = 10_000; // milliseconds. A request to be let in is not in the record, so no live document announces it.

interface GroupProps {
  workspace: string;
  initiative: string;
  // Names the group on a page that has several.
  title?: string | undefined;
}

// GroupCards asks a facilitator about the people who wait to be let in, and about those who may have joined twice.
export function GroupCards({ workspace, initiative, title }: GroupProps) {
  const [turn, setTurn] = useState(0);
  const reload = () => document.hidden || setTurn((n) => n + 1);
  const list = useAsked(`${initiative} ${turn}`, (signal) =>
    ask("AccountService/ListArrivals", { workspace, initiative }, signal),
  ).data;
  useEffect(() => {
    const timer = setInterval(reload, askEvery);
    document.addEventListener("visibilitychange", reload);
    return () => {
      clearInterval(timer);
      document.removeEventListener("visibilitychange", reload);
    };
  }, []);

  if (!list?.claims?.length && !list?.newcomers?.length && !list?.doubles?.length) return null;
  return (
    <Loaded file={arrivals}>
      {(m) => <m.Arrivals group={{ workspace, initiative }} list={list} title={title} done={reload} />}
    </Loaded>
  );
}

export function AccountCards() {
  const offer = me.value?.handover;
  return offer ? <Loaded file={handover}>{(m) => <m.Handover offer={offer} />}</Loaded> : null;
}

export function OwnWords() {
  return needsWords() && !offersWordsFirst() ? (
    <Section id="way" title={t("web/way")}>
      <WayBack />
    </Section>
  ) : null;
}
