// Offers the private questions to a member who has not been asked about research, such as one who has just entered.
import { useState } from "preact/hooks";
import { research, useUnasked } from "../entering/unasked";
import { may, seat } from "../me";
import { Button } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { t } from "../words";
import { Details } from "./row";
import type { GroupRef } from "./start";

const step = () => import("../entering/private");

export function PrivateQuestions({ workspace, initiative }: GroupRef) {
  const takesPart = may("GRANT_TAKE_PART", workspace, initiative);
  const member = { workspace, initiative, mine: seat(workspace, initiative), takesPart };
  const unasked = useUnasked(member);
  const [open, turn] = useState(false);
  if (!takesPart || !unasked.includes(research)) return null;

  return (
    <div class="private-questions stack tight pt-3">
      <Button look="plain" expanded={open} onClick={() => turn(!open)}>
        {t("web/private")}
      </Button>
      <Details parts={[t("web/capacity-can-skip")]} />
      {open && (
        <Loaded file={step}>
          {(m) => <m.PrivateStep key={member.mine} member={member} unasked={unasked} done={() => turn(false)} />}
        </Loaded>
      )}
    </div>
  );
}
