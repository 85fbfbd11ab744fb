// The last line of the notebook, in which a new item is typed.
import { useState } from "preact/hooks";
import { FieldNames } from "../marks/fields";
import { Button } from "../parts/form";
import { fieldKey, useKept } from "../parts/kept";
import { over } from "../typed";
import { t } from "../words";

const maxTitle = 400; // characters

export function NewItem({ add }: { add: (title: string) => void }) {
  const [title, setTitle] = useState("");
  const keep = useKept(fieldKey("new-item"), true, title, setTitle);
  const excess = over(title, maxTitle);

  const submit = (event: Event) => {
    event.preventDefault();
    if (!title.trim()) return;
    add(title.trim());
    keep("");
    setTitle("");
  };

  return (
    <form class="topic new-item" onSubmit={submit}>
      <span class="topic-dot" aria-hidden="true">
        <span data-number="+" />
      </span>
      <input
        id="new-item"
        value={title}
        aria-label={t("web/item-new")}
        placeholder={t("web/item-new")}
        autoComplete="off"
        enterKeyHint="next"
        data-over={excess || undefined}
        onInput={({ currentTarget: { value } }) => {
          keep(value);
          setTitle(value);
        }}
      />
      {title.trim() && (
        <Button look="small" submit>
          {t("web/item-new-add")}
        </Button>
      )}
      {title && <FieldNames field="new-item" text={title} />}
      {excess > 0 && (
        <p class="wrong" role="alert">
          {t("web/too-long", { n: excess, most: maxTitle })}
        </p>
      )}
    </form>
  );
}
