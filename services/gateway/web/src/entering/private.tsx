// The one step in which a member answers for their side and for research. Either answer saves alone.
import { useState } from "preact/hooks";
import { tell } from "../api";
import { announce } from "../parts/announce";
import { Form, type Problems } from "../parts/form";
import { uuid } from "../uuid";
import { t } from "../words";
import { answer } from "./answer";
import { type Member, besideName, research } from "./unasked";
import { Research, Whom, sitsFor, useWhom, whomProblems } from "./whom";

interface Props {
  // With a session, the side applies to it at once.
  member: Member & { session?: string };
  unasked: string[];
  done: () => void;
}

export function PrivateStep({ member, unasked, done }: Props) {
  const [whom, setWhom] = useWhom();
  const [agrees, setAgrees] = useState<boolean | undefined>(undefined);
  const { workspace, initiative, session = "", mine: participant = "" } = member;
  const [id] = useState(uuid); // a ballot can open its own step above this one
  const [sideId, researchId] = [`${id}-side`, `${id}-research`];
  const asksSide = unasked.includes(besideName);

  const check = (): Problems =>
    whom.side || agrees !== undefined
      ? whomProblems(sideId, whom)
      : { [asksSide ? sideId : researchId]: { key: "web/private-unanswered" } };
  const save = async () => {
    if (whom.side) {
      const side = sitsFor(whom);
      await tell("InitiativeService/DeclareCapacity", { workspace, initiative, session, participant, ...side });
    }
    await answer(member, {
      ...(whom.side && { [besideName]: false }),
      ...(agrees !== undefined && { [research]: agrees }),
    });
    done();
    announce({ key: "web/saved" });
  };

  return (
    <Form
      action={t("web/save")}
      label={t("web/private")}
      check={check}
      send={save}
      cancel={done}
      instead={t("web/private-later")}
    >
      {asksSide && <Whom id={sideId} answer={whom} set={setWhom} />}
      {unasked.includes(research) && <Research id={researchId} answer={agrees} set={setAgrees} />}
    </Form>
  );
}
