// A sheet: one short question over the page.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Button } from "../parts/form";
import { Above } from "../parts/heading";
import { DialogVoice, useSpoken } from "../parts/voice";
import { t } from "../words";
import "./sheets.css";

interface Props {
  title: string;
  close: () => void;
  // Replaces the button that cancels. Escape still closes the sheet.
  leave?: { label: string; run: () => void } | undefined;
  // The id of the field that gets the focus. Without it the title does, and a phone keeps its keyboard closed.
  focus?: string | undefined;
  children: ComponentChildren;
}

export function Dialog({ title, close, leave, focus, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const heading = useRef<HTMLHeadingElement>(null);

  useLayoutEffect(() => {
    const shown = dialog.current;
    shown?.showModal();
    return () => shown?.close();
  }, []);
  useLayoutEffect(() => (document.getElementById(focus ?? "") ?? heading.current)?.focus(), [title]);
  useSpoken(title); // Orca follows the focus in silence, because the button that had it turns inert at the same moment

  return (
    <dialog class="over-page" ref={dialog} aria-labelledby="over-title" onCancel={close}>
      <div class="over-top">
        <h2 id="over-title" ref={heading} tabIndex={-1}>
          {title}
        </h2>
        <Button look="small" class="as-text" onClick={leave?.run ?? close}>
          {leave?.label ?? t("web/sheet-cancel")}
        </Button>
      </div>
      <Above.Provider value={2}>{children}</Above.Provider>
      <DialogVoice />
    </dialog>
  );
}
