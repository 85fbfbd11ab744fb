// Says on an outcome's sheet that too few people are there, before the room is asked. Without a connection the server's
// refusal would come when all have gone home.
import type { Problems } from "../parts/form";
import { say, t } from "../words";
import { type Book, presentIn } from "./book";

const id = "sheet-quorum";

// quorumProblems is empty for an empty room, for which the sheet asks who is there.
export function quorumProblems(book: Book): Problems {
  const [n, needed] = [presentIn(book).length, book.view.peopleNeeded ?? 0];
  return n > 0 && n < needed ? { [id]: { key: "web/sheet-lacks-quorum", with: { n, needed } } } : {};
}

export const lacksQuorum = (book: Book): boolean => id in quorumProblems(book);

export function QuorumNotice({ book }: { book: Book }) {
  const { peopleNeeded, usualRule } = book.view;
  if (!peopleNeeded) return usualRule?.rule?.quorum ? <p class="hint">{t("web/sheet-quorum-later")}</p> : null;

  const problem = quorumProblems(book)[id];
  return (
    <div role="status" id={id} tabIndex={-1}>
      {problem && <p class="notice know">{say(problem)}</p>}
    </div>
  );
}
