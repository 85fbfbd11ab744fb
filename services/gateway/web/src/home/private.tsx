// Offers the private questions to a member who has not been asked about research, such as one who has just entered.
import { useState } from "preact/hooks";
import { research, useUnasked } from "../entering/unasked";
import type { HomeGroupJson } from "../gen/tavolo/api/v1/home_pb";
import { may, seat } from "../me";
import { Button } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { t } from "../words";
import { type Start, whichGroup } from "./groups";
import { Details } from "./row";

const step = () => import("../entering/private");

export function PrivateQuestions({ start, group }: { start: Start; group: HomeGroupJson }) {
  const { workspace = "", initiative = "", ended } = group;
  const takesPart = !ended && may("GRANT_TAKE_PART", workspace, initiative);
  const member = { workspace, initiative, mine: seat(workspace, initiative), takesPart };
  const unasked = useUnasked(member);
  const [open, turn] = useState(false);
  if (!takesPart || !unasked.includes(research)) return null;

  return (
    <div class="private-questions stack tight pt-3">
      <Button look="plain" expanded={open} onClick={() => turn(!open)}>
        {t("web/private")}
      </Button>
      <Details parts={[t("web/capacity-can-skip"), whichGroup(start, workspace, initiative)]} />
      {open && (
        <Loaded file={step}>
          {(m) => <m.PrivateStep key={member.mine} member={member} unasked={unasked} done={() => turn(false)} />}
        </Loaded>
      )}
    </div>
  );
}
