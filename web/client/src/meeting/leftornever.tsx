// Asks about a person who is no longer in the room. One who left keeps their part in the agreements so far.
import { useEffect, useRef } from "preact/hooks";
import { Button } from "../parts/form";
import { type Key, t } from "../words";

interface Props {
  who: string;
  asks?: Key | undefined;
  left: () => void;
  never: () => void;
  // Absent: the screen cannot ask for which outcomes she was there.
  inPart?: (() => void) | undefined;
}

export function LeftOrNever({ who, asks = "web/absent-ask", left, never, inPart }: Props) {
  const question = useRef<HTMLFieldSetElement>(null);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    question.current?.focus();
    return () => opener?.focus();
  }, [who]);

  return (
    <fieldset class="ask left-or-never" ref={question} tabIndex={-1}>
      <legend>{t(asks, { who })}</legend>
      <div class="acts">
        <Button look="plain" onClick={left}>
          {t("web/absent-left")}
        </Button>
        {inPart && (
          <Button look="plain" onClick={inPart}>
            {t("web/absent-in-part")}
          </Button>
        )}
        <Button look="plain" onClick={never}>
          {t("web/absent-never")}
        </Button>
      </div>
    </fieldset>
  );
}
