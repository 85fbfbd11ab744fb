// Adds to the attendance list what a tap on a member cannot: a guest, a new member, a late arrival and apologies.
// A live meeting and a past one each provide their Roll.
import { useState } from "preact/hooks";
import type { ParticipantViewJson } from "../gen/tavolo/api/v1/record_pb";
import { announce } from "../parts/announce";
import { Button, Field, Form } from "../parts/form";
import { NoticeLink } from "../parts/noticelink";
import { called } from "../parts/people";
import { usePopup } from "../parts/popup";
import { type Key, t } from "../words";
import { PeopleChips } from "./chips";
import { Dialog } from "./dialog";

type Addition = "guest" | "member" | "late" | "excused";

export interface Roll {
  workspace: string;
  offered: Addition[];
  // The guests of all meetings, and the members who are not at this one.
  guests: ParticipantViewJson[];
  missing: ParticipantViewJson[];
  // Set if addNew takes several names.
  namesHint?: string;
  is: (addition: Addition, who: string) => boolean;
  set: (addition: Addition, who: string, isOn: boolean) => void;
  addNew: (name: string, asGuest: boolean) => void;
}

const titles: Record<Addition, Key> = {
  guest: "web/here-add-guest",
  member: "web/here-add-member",
  late: "web/here-add-late",
  excused: "web/here-add-excused",
};
const hints: Partial<Record<Addition, Key>> = { guest: "web/here-add-guest-what", member: "web/here-add-member-what" };

export function Adding({ roll }: { roll: Roll }) {
  const [addition, add] = useState<Addition>();
  return (
    <>
      <AddMenu offered={roll.offered} add={add} />
      {addition && <AddSheet roll={roll} addition={addition} close={() => add(undefined)} />}
    </>
  );
}

function AddMenu({ offered, add }: { offered: Addition[]; add: (addition: Addition) => void }) {
  const { box, open, toggle, choose } = usePopup("here-add");
  return (
    <div class="add-menu" ref={box}>
      <Button id="here-add" look="small" expanded={open} onClick={toggle}>
        <span aria-hidden="true">+</span> {t("web/here-add")}
      </Button>
      {open && (
        <div>
          {offered.map((addition) => (
            <button key={addition} type="button" onClick={choose(() => add(addition))}>
              {t(titles[addition])} {hints[addition] && <span class="small">{t(hints[addition])}</span>}
            </button>
          ))}
        </div>
      )}
    </div>
  );
}

interface SheetProps {
  roll: Roll;
  addition: Addition;
  close: () => void;
}

function AddSheet(props: SheetProps) {
  const { addition, close } = props;
  const asksName = addition === "guest" || addition === "member";
  return (
    <Dialog
      title={t(titles[addition])}
      close={close}
      leave={asksName ? undefined : { label: t("web/here-done"), run: close }}
      focus="new-name"
    >
      {asksName ? <NewPerson {...props} /> : <Missing {...props} />}
    </Dialog>
  );
}

const isSameName = (a: string, b: string): boolean =>
  a.localeCompare(b, "it", { sensitivity: "base", ignorePunctuation: true }) === 0;

function NewPerson({ roll, addition, close }: SheetProps) {
  const [typed, type] = useState("");
  const { guests, namesHint } = roll;
  const name = typed.trim();
  const asGuest = addition === "guest";
  const namesake = name ? guests.find((guest) => isSameName(guest.name ?? "", name)) : undefined;
  const away = guests.filter(({ participant = "" }) => !roll.is("guest", participant));

  const add = (participant: string | undefined) => {
    const known = guests.find((guest) => guest.participant === participant);
    if (participant) roll.set(addition, participant, true);
    else roll.addNew(name, asGuest);
    close();
    announce({ key: "web/here-added", with: { name: known ? called(known) : name } });
  };

  return (
    <>
      <p>{t(asGuest ? "web/here-add-guest-what" : "web/here-add-member-what")}</p>
      {asGuest && away.length > 0 && (
        <fieldset class="ask">
          <legend>{t("web/here-guest-before")}</legend>
          <PeopleChips people={away} isOn={() => false} press={add} />
        </fieldset>
      )}
      <Form
        action={t("web/here-add")}
        check={() => (name ? {} : { "new-name": { key: "web/here-name-missing" } })}
        send={async () => add(namesake?.participant)}
      >
        <NoticeLink workspace={roll.workspace} />
        <Field
          id="new-name"
          label={t("web/here-name")}
          value={typed}
          set={type}
          max={namesHint ? 400 : 80}
          draft={false}
        />
        <p class="hint" role="status">
          {namesake ? t("web/here-guest-known", { name: called(namesake) }) : namesHint}
        </p>
      </Form>
    </>
  );
}

// Missing keeps the people with whom it opened, so that a second tap takes the first one back.
function Missing({ roll, addition }: SheetProps) {
  const [missing] = useState(roll.missing);
  if (missing.length === 0) return <p>{t("web/here-none-missing")}</p>;

  const isOn = (who: string) => roll.is(addition, who);
  return <PeopleChips people={missing} isOn={isOn} press={(who) => roll.set(addition, who, !isOn(who))} />;
}
