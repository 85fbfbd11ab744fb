// The line above a form's button that says who reads the entry, and whether with the member's name
// (docs/rules/promises.md). The server's counterpart is site/doc/readers.go.
interface Props {
  // The group reads the entry with her name.
  named?: boolean;
  says: string;
}

export function Readers({ named = false, says }: Props) {
  const end = says.indexOf(". ") + 1 || says.length;
  return (
    <p class={named ? "readers named" : "readers"}>
      <b>{says.slice(0, end)}</b>
      {says.slice(end)}
    </p>
  );
}
