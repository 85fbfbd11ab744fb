// A member answers for her side and for research, one question at a time. Each answer saves alone.
import { useState } from "preact/hooks";
import { tell } from "../api";
import { announce } from "../parts/announce";
import { Form, type Problems } from "../parts/form";
import { uuid } from "../uuid";
import { t } from "../words";
import { answer } from "./answer";
import { Question } from "./question";
import { type Member, besideName, research } from "./unasked";
import { Research, ShowSide, SideReaders, Whom, researchFold, sideFold, sitsFor, useWhom, whomProblems } from "./whom";

interface Props {
  // With a session, the side applies to it at once.
  member: Member & { session?: string };
  unasked: string[];
  // A vote that counts sides is waiting, so she is also asked whether the group may know hers.
  sidesCount?: boolean | undefined;
  done: () => void;
}

export function PrivateStep({ member, unasked, sidesCount, done }: Props) {
  const [codes] = useState(() => [besideName, research].filter((code) => unasked.includes(code)));
  const [index, setIndex] = useState(0);
  const [whom, setWhom] = useWhom();
  const [shows, setShows] = useState(false);
  const [agrees, setAgrees] = useState<boolean | undefined>(undefined);
  const [id] = useState(uuid); // a ballot can open its own step above this one
  const { workspace, initiative, session = "", mine: participant = "" } = member;
  const asksSide = codes[index] === besideName;
  const mayShow = Boolean(asksSide && sidesCount && sitsFor(whom).constituency);
  const isLast = index === codes.length - 1;

  const check = (): Problems => {
    if (asksSide && (whom.side || !isLast)) return whomProblems(id, whom);
    return asksSide || agrees === undefined ? { [id]: { key: "web/private-unanswered" } } : {};
  };
  const save = async () => {
    if (asksSide && whom.side) {
      // This is her first answer, so it corrects one that another person guessed for her.
      const side = { workspace, initiative, session, participant, ...sitsFor(whom), corrects: true };
      await tell("InitiativeService/DeclareCapacity", side);
      await answer(member, { [besideName]: mayShow && shows });
      // Only a declaration reaches the open vote, and the consent must not come first: it could show an earlier side.
      if (mayShow && shows) await tell("InitiativeService/DeclareCapacity", side);
    } else if (agrees !== undefined) {
      await answer(member, { [research]: agrees });
    }
    if (!isLast) return setIndex(index + 1);
    done();
    announce({ key: "web/saved" });
  };

  return (
    <Question number={index + 1} all={codes.length} fold={asksSide ? sideFold : researchFold}>
      <Form
        key={index}
        action={t(isLast ? "web/save" : "web/question-next")}
        label={t("web/private")}
        check={check}
        send={save}
        cancel={done}
        instead={t("web/private-later")}
      >
        {asksSide ? <Whom id={id} answer={whom} set={setWhom} /> : <Research id={id} answer={agrees} set={setAgrees} />}
        {mayShow && <ShowSide id={`${id}-show`} value={shows} set={setShows} />}
        {asksSide && <SideReaders />}
      </Form>
    </Question>
  );
}
