// A secret that is shown this once: to copy, by a button or by hand. Nobody can read it again, not even who runs Tavolo.
import { useEffect, useRef } from "preact/hooks";
import { copy } from "../parts/copy";
import { Button } from "../parts/form";
import { t } from "../words";

interface Props {
  title: string;
  what: string;
  // What is to be copied, each under its own name.
  secrets: { id: string; label: string; value: string }[];
  close: () => void;
}

export function Once({ title, what, secrets, close }: Props) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), []);
  return (
    <article class="block">
      <h3 ref={heading} tabIndex={-1}>{title}</h3>
      <p>{what}</p>
      {secrets.map((s) => (
        <div key={s.id} class="ask">
          <label for={s.id}>{s.label}</label>
          <input id={s.id} class="form-control" readOnly value={s.value} onFocus={(e) => e.currentTarget.select()} />
          <p class="buttons"><Button name={t("web/following-copy-of", { what: s.label })} onClick={() => void copy(s.id, "web/following-copied", "web/following-copy-yourself")}>{t("web/following-copy")}</Button></p>
        </div>
      ))}
      <p class="buttons"><Button look="plain" onClick={close}>{t("web/following-kept")}</Button></p>
    </article>
  );
}
