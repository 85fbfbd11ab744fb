// What the sheets of an item's outcomes share. They ask their questions and return the answers; they send nothing, and
// know nothing of the live meeting.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { FieldNames } from "../marks/fields";
import { Button, Field, type Problems } from "../parts/form";
import { fieldKey, keep } from "../parts/kept";
import { t } from "../words";

export const maxWording = 500; // characters

export interface SheetProps<Answers> {
  // Starts the ids of the fields, under which typed words are kept.
  id: string;
  first: Answers;
  save: (answers: Answers) => void;
  // Reports each answer at once, to a caller whose further questions depend on it.
  onChange?: (changed: Partial<Answers>) => void;
  // Removes the outcome that is being changed. Absent for a new one.
  takeBack?: (() => void) | undefined;
  // The outcome has open tasks, which go with it.
  hasTasks?: boolean;
  // Replaces the words on the button that saves.
  action?: string | undefined;
  close: () => void;
  // What has to be settled first. It stands above the questions.
  children?: ComponentChildren;
  // Further questions, below those of the sheet.
  more?: ComponentChildren;
  checkMore?: () => Problems;
  maxWording?: number;
}

// discardWording forgets the draft of a cancelled sheet, so that the next one starts from the notes again.
export const discardWording = (id: string): void => keep(fieldKey(`${id}-wording`), undefined);

export function useAnswers<Answers>({ id, first, onChange, close }: SheetProps<Answers>) {
  const [changes, setChanges] = useState<Partial<Answers>>({});
  return {
    answers: { ...first, ...changes },
    change: (changed: Partial<Answers>) => {
      setChanges((before) => ({ ...before, ...changed }));
      onChange?.(changed);
    },
    close: () => {
      discardWording(id);
      close();
    },
  };
}

interface WordingProps {
  id: string;
  label: string;
  value: string;
  set: (value: string) => void;
  max: number | undefined;
}

export function Wording({ id, label, value, set, max = maxWording }: WordingProps) {
  return (
    <div class="over-wording">
      <Field id={`${id}-wording`} label={label} value={value} set={set} lines={2} max={max} />
      <FieldNames field={`${id}-wording`} text={value} isPublished />
    </div>
  );
}

// TakeBack asks before it drops tasks, because their texts are destroyed with the outcome's.
export function TakeBack({ run, dropsTasks }: { run: (() => void) | undefined; dropsTasks?: boolean | undefined }) {
  if (!run) return null;

  const runIfSure = () => (!dropsTasks || confirm(t("web/sheet-take-back-sure"))) && run();
  return (
    <Button look="small" class="as-text over-other" onClick={runIfSure}>
      {t(dropsTasks ? "web/sheet-take-back-tasks" : "web/sheet-take-back")}
    </Button>
  );
}
