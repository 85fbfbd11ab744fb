// Asks which new names belong to the group today, because old minutes cannot say so.
import { Button } from "../parts/form";
import { enumerate } from "../parts/many";
import { own } from "../typed";
import { t } from "../words";
import { Chips } from "./attendance";
import type { Draft } from "./draft";
import { type Person, lacksMembership, newMembersIn } from "./meeting";

export function NewMembers({ draft }: { draft: Draft }) {
  const { m, put } = draft;
  const people = newMembersIn(m);
  if (people.length === 0) return null;

  const former = people.filter((p) => p.belongsToday === false);
  const answer = (belongs: (p: Person) => boolean) =>
    put({ ...m, people: m.people.map((p) => (people.includes(p) ? { ...p, belongsToday: belongs(p) } : p)) });
  const isOn = (p: Person) => p.belongsToday === true;
  const isOpen = lacksMembership(m);
  const answerRest = () => {
    document.getElementById("past-today")?.focus({ preventScroll: true });
    answer(isOn);
  };

  return (
    <fieldset id="past-today" class={isOpen ? "guess" : "guess is-answered"} tabIndex={-1}>
      <legend>{t("web/past-today")}</legend>
      <p>{t("web/past-today-what")}</p>
      <Chips draft={draft} people={people} isOn={isOn} press={(tapped) => answer((p) => isOn(p) !== (p === tapped))} />
      <p class="guess-answers">
        <Button look="plain" onClick={() => answer(() => true)}>
          {t("web/past-today-all")}
        </Button>
        {isOpen && (
          <Button look="plain" onClick={answerRest}>
            {t(people.some(isOn) ? "web/past-today-no-other" : "web/past-today-none")}
          </Button>
        )}
      </p>
      <p role="status">
        {former.length > 0 && t("web/past-today-former", { who: enumerate(former.map((p) => own(p.name))) })}
      </p>
    </fieldset>
  );
}
