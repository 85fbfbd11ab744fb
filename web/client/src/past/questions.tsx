// The two answers that are asked once for the whole meeting.
import { useState } from "preact/hooks";
import { Button } from "../parts/form";
import { enumerate } from "../parts/many";
import { Chip } from "../sheets/chips";
import { own } from "../typed";
import { label, t } from "../words";
import { Chips } from "./attendance";
import { possibleGuests } from "./guests";
import type { Draft } from "./draft";
import { type Answer, Guess } from "./guess";
import { type Person, type Way, presentIn, withPerson } from "./meeting";

const namesOf = (people: Person[]): string => enumerate(people.map((p) => own(p.name)));

export function Questions({ draft }: { draft: Draft }) {
  const { m, terms, put, open } = draft;
  const method = terms.usual?.rule?.method;
  const votingRule = label("method", !method || method === "METHOD_AGREEMENT" ? "METHOD_MAJORITY" : method) ?? "";
  const ways: [Way, string][] = [
    ["agreed", t("web/past-way-agreed")],
    ["voted", t("web/past-way-voted", { rule: votingRule })],
  ];
  if (!terms.usual) ways.push(["unknown", t("web/past-unknown")]);

  return (
    <section class="past-questions" aria-labelledby="past-questions">
      <h2 id="past-questions">{t("web/past-questions")}</h2>
      <p class="hint">{t("web/past-questions-what")}</p>
      <Say draft={draft} />
      <fieldset id="past-way" tabIndex={-1}>
        <legend>{t("web/past-how")}</legend>
        <div class="pills">
          {ways.map(([way, says]) => (
            <Chip key={way} on={terms.way === way} press={() => put({ ...m, way })}>
              {says}
            </Chip>
          ))}
        </div>
      </fieldset>
      <p class="hint">
        {t(terms.usual ? "web/past-as-usual" : "web/past-no-usual")}{" "}
        <Button look="small" onClick={() => open({ name: "rule" })}>
          {t(terms.usual ? "web/past-usual-change" : "web/past-usual-write")}
        </Button>
      </p>
    </section>
  );
}

function Say({ draft }: { draft: Draft }) {
  const { m, put } = draft;
  const [isChanging, setChanging] = useState(false);
  const present = presentIn(m);
  const guests = present.filter((p) => p.guest);

  return (
    <fieldset>
      <legend>{t("web/past-say")}</legend>
      <p class="over-fact">
        <span>{guests.length > 0 ? t("web/past-say-except", { who: namesOf(guests) }) : t("web/past-say-all")}</span>
        {present.length > 0 && (
          <Button
            look="small"
            name={t("web/row-change", { what: t("web/past-say") })}
            expanded={isChanging}
            onClick={() => setChanging(!isChanging)}
          >
            {t("web/sheet-change")}
          </Button>
        )}
      </p>
      {possibleGuests(m).map(({ words, people }) => (
        <Guess
          key={words}
          isUnseen
          about={words}
          next="past-way"
          answers={[
            ...people.map(
              (p): Answer => [
                t("web/past-without-say", { who: own(p.name) }),
                () => put(withPerson(m, { ...p, guest: true })),
              ],
            ),
            [t("web/past-no"), () => put({ ...m, answered: [...(m.answered ?? []), words] })],
          ]}
        >
          <p>
            <q>{own(words)}</q> {t("web/past-was-guest")}?
          </p>
        </Guess>
      ))}
      {isChanging && (
        <Chips
          draft={draft}
          people={present}
          isOn={(p) => !p.guest}
          press={(p) => put(withPerson(m, { ...p, guest: !p.guest }))}
        />
      )}
    </fieldset>
  );
}
