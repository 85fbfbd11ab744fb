// The sheet with each person's side and proxy. It is a sheet because neighbours see the notebook.
import { useState } from "preact/hooks";
import { Button, Field, Select } from "../parts/form";
import { Many } from "../parts/many";
import { NoticeLink } from "../parts/noticelink";
import { Dialog } from "../sheets/dialog";
import { own } from "../typed";
import { constituency, t } from "../words";
import { unlisted } from "./attendance";
import type { Draft } from "./draft";
import { type Person, mayStateSide, presentIn, unnamedIn, withPerson, withoutPerson } from "./meeting";

const sides = [
  "user",
  "family",
  "psw",
  "professional",
  "director",
  "researcher",
  "citizen",
  "association",
  "institution",
];
const sideOptions = () => [
  { value: "", label: t("web/past-unwritten") },
  ...sides.map((value) => ({ value, label: constituency(value) })),
];

const noProxy = "none";

const keyOf = (p: Person): string => p.known || p.id;
const lacksSide = (p: Person): boolean => !p.away && !p.side && mayStateSide(p);

export function PeopleSheet({ draft }: { draft: Draft }) {
  const { m, put, open } = draft;
  // The order is that at the opening, so that no row moves under a finger.
  const [order] = useState(() =>
    [...m.people.filter(lacksSide), ...m.people.filter((p) => !lacksSide(p)), ...unlisted(draft)].map(keyOf),
  );
  const hasRow = (p: Person) => p.away || mayStateSide(p);
  const people = [...m.people.filter(hasRow), ...unlisted(draft)].sort(
    (a, b) => order.indexOf(keyOf(a)) - order.indexOf(keyOf(b)),
  );
  const close = () => open(undefined);

  return (
    <Dialog title={t("web/past-people")} close={close} leave={{ label: t("web/done"), run: close }}>
      <NoticeLink workspace={draft.workspace} />
      {m.people.filter(lacksSide).length > 1 && (
        <Select
          id="past-rest-side"
          label={t("web/past-rest-side")}
          value=""
          set={(side) => put({ ...m, people: m.people.map((p) => (lacksSide(p) ? { ...p, side } : p)) })}
          options={sideOptions()}
        />
      )}
      <Many all={people} name={(p) => p.name} first={24}>
        {(some) => some.map((p) => <PersonRow key={keyOf(p)} draft={draft} p={p} />)}
      </Many>
      <Field
        id="past-others"
        type="number"
        label={t("web/past-others")}
        hint={t("web/past-others-hint")}
        value={m.total && m.others ? String(unnamedIn(m)) : m.others}
        set={(others) => put({ ...m, others, total: undefined })}
      />
      {unnamedIn(m) > 0 && (
        <Select
          id="past-others-side"
          label={t("web/past-others-side")}
          value={m.othersSide}
          set={(othersSide) => put({ ...m, othersSide })}
          options={sideOptions()}
        />
      )}
    </Dialog>
  );
}

function PersonRow({ draft: { m, put }, p }: { draft: Draft; p: Person }) {
  const isListed = m.people.includes(p);
  const setProxy = (holder: string) =>
    put(
      withPerson(m, {
        ...p,
        away: true,
        proxy: holder !== noProxy,
        proxyHolder: holder === noProxy ? undefined : holder,
      }),
    );

  return (
    <fieldset class="past-person">
      <legend>{own(p.name)}</legend>
      <div class="past-fields">
        {isListed && mayStateSide(p) && (
          <Select
            id={`past-side-${p.id}`}
            label={t("web/past-side-of")}
            value={p.side}
            set={(side) => put(withPerson(m, { ...p, side }))}
            options={sideOptions()}
          />
        )}
        {(p.away || !isListed) && (
          <Select
            id={`past-holder-${keyOf(p)}`}
            label={t("web/past-holder")}
            value={p.proxy ? (p.proxyHolder ?? "") : noProxy}
            set={setProxy}
            options={[
              { value: noProxy, label: t("web/past-no-proxy") },
              { value: "", label: t("web/past-unwritten") },
              ...presentIn(m).map(({ id, name }) => ({ value: id, label: name })),
            ]}
          />
        )}
      </div>
      {!p.known && (
        <Button look="small" name={`${t("web/past-dismiss")}: ${p.name}`} onClick={() => put(withoutPerson(m, p))}>
          {t("web/past-dismiss")}
        </Button>
      )}
    </fieldset>
  );
}
