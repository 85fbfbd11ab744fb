// A meeting as an evaluator reads it: its items and outcomes, and the people only as counts.
import type { ItemViewJson, SessionViewJson } from "../gen/tavolo/api/v1/record_pb";
import { Phase } from "../parts/badges";
import { LiveNote } from "../parts/livenote";
import { A, Empty, Section } from "../parts/screen";
import { moment } from "../parts/sessions";
import { asks, titleOf } from "../parts/summary";
import { address } from "../route";
import { own } from "../typed";
import { day, t } from "../words";
import { PeopleBySide } from "./people";
import { TalkBySide, talkOf } from "./talk";

export function Counts({ workspace, view }: { workspace: string; view: SessionViewJson }) {
  const { session, items = [], sides = [] } = view;
  const began = moment(session);
  const { perspectives } = talkOf(view);
  const seconds = perspectives.reduce((sum, side) => sum + side.seconds, 0);

  return (
    <>
      <p class="under">
        {began && day(began)} <Phase phase={session?.phase} />
      </p>
      <LiveNote />
      <Section id="agenda" title={t("web/agenda")}>
        {items.length === 0 ? (
          <Empty>{t("web/no-items")}</Empty>
        ) : (
          <ol class="lines">
            {items.map((item) => (
              <Item key={item.id} workspace={workspace} item={item} />
            ))}
          </ol>
        )}
      </Section>
      {sides.length > 0 && (
        <Section id="there" title={t("web/was-there")}>
          <PeopleBySide sides={sides} />
        </Section>
      )}
      {seconds > 0 && (
        <Section id="speaking" title={t("web/speaking")}>
          <TalkBySide perspectives={perspectives} total={seconds} />
        </Section>
      )}
    </>
  );
}

function Item({ workspace, item }: { workspace: string; item: ItemViewJson }) {
  return (
    <li>
      <strong>{titleOf(item)}</strong>
      {(item.decisions ?? []).map((decision) => (
        <p key={decision.id}>
          <A href={address.decision(workspace, decision.id ?? "")}>{own(asks(decision))}</A>
        </p>
      ))}
    </li>
  );
}
