// The line above a form's button that says who reads the entry, and whether with the member's name
// (docs/rules/promises.md). The server's counterpart is pkg/formats/doc/readers.go.
import { useId, useLayoutEffect, useRef } from "preact/hooks";

interface Props {
  // The group reads the entry with her name.
  named?: boolean;
  says: string;
}

// A screen reader that moves from field to field skips a paragraph, so the line describes its form's text fields and
// buttons. These come and go, and rewrite their own descriptions. describeControls returns the function that undoes it.
function describeControls(line: HTMLElement): () => void {
  const form = line.closest("form");
  const scope = form ?? line.parentElement ?? line;
  const attribute = "aria-describedby";
  const describe = (...added: string[]) => {
    for (const control of scope.querySelectorAll(`textarea,[type=text],${form ? "[type=submit]" : "button"}`)) {
      const ids = control.getAttribute(attribute)?.match(/\S+/g) ?? ([] as string[]);
      const wanted = [...ids.filter((id) => id !== line.id), ...added];
      if (wanted.length !== ids.length) control.setAttribute(attribute, wanted.join(" "));
    }
  };

  const observer = new MutationObserver(() => describe(line.id));
  observer.observe(scope, { subtree: true, childList: true, attributeFilter: [attribute] });
  describe(line.id);
  return () => {
    observer.disconnect();
    describe();
  };
}

export function Readers({ named = false, says }: Props) {
  const line = useRef<HTMLParagraphElement>(null);
  useLayoutEffect(() => (line.current ? describeControls(line.current) : undefined), []);
  const end = says.indexOf(". ") + 1 || says.length;
  return (
    <p ref={line} id={useId()} class={named ? "readers named" : "readers"}>
      <b>{says.slice(0, end)}</b>
      {says.slice(end)}
    </p>
  );
}
