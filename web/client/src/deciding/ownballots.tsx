// The ballots that the person here casts on a decision's card: their own, and those of people who gave them a proxy.
import { Fragment } from "preact";
import { Choosing, Secret, several } from "../choosing/later";
import { me } from "../me";
import { Spoken } from "../parts/voice";
import { t } from "../words";
import { boxed, onSlips } from "./box";
import { choiceName } from "./choicename";
import { ownBallot, standingHere } from "./delivered";
import { type Desk, castBy, followsRoom, listed } from "./desk";
import { Proxied } from "./proxied";
import { Ballot, useOwn, whoLeads } from "./voting";

export function Voting({ desk }: { desk: Desk }) {
  const { d, mine } = desk,
    electors = d.electors ?? [];
  const own = mine === undefined ? undefined : electors.find((e) => e.participant === mine);
  const cast = mine === undefined ? [] : castBy(mine, electors);
  const ballots = useOwn(desk);
  if (!desk.takesPart || !mine || !listed(d)) return null;
  if (!own && cast.length === 0)
    return (
      <>
        <Proxied desk={desk} />
        <p class="note d-block">
          {t(followsRoom(desk.d.charter) ? "web/vote-come-in" : "web/vote-not-listed", { who: whoLeads(desk) })}
        </p>
      </>
    );
  if (d.reworded)
    return (
      <p class="notice">
        <Spoken>{t("web/reworded")}</Spoken>
      </p>
    );
  if (onSlips(d) && cast.length > 0) return <Proxied desk={desk} />;
  if (boxed(d) && cast.length > 0)
    return (
      <>
        <Proxied desk={desk} />
        <Secret desk={desk} />
      </>
    );
  if (several(d))
    return (
      <>
        <Proxied desk={desk} />
        <Choosing desk={desk} />
      </>
    );
  return (
    <>
      <Proxied desk={desk} />
      {own?.recused && <p class="note d-block">{t("web/vote-recused")}</p>}
      {own && !own.recused && own.standing === "STANDING_INFORMED" && (
        <p class="note d-block">{t("web/vote-informed")}</p>
      )}
      {own?.standing === "STANDING_CONSULTED" && <Ballot desk={desk} e={own} ballots={ballots} />}
      {cast.map((e) => {
        const ballot = ownBallot(ballots, d, e);
        if (e.participant === mine && !e.present && !ballot?.open) {
          const given = standingHere(d, e, ballots); // whoever voted and left has voted
          if (given.is === "sent")
            return (
              <p key={e.participant} class="notice">
                {t(me.value?.shared ? "web/vote-recorded-shared" : "web/vote-recorded", {
                  choice: choiceName(desk, given.choice),
                })}{" "}
                {t("web/vote-kept")}
              </p>
            );
          return (
            <Fragment key={e.participant}>
              <p class="notice">{t(ballot?.withheld ? "web/vote-withheld" : "web/vote-absent")}</p>
              {!e.proxy && <Proxied desk={desk} give />}
            </Fragment>
          );
        }
        return <Ballot key={`${e.participant} ${d.consentRound}`} desk={desk} e={e} ballots={ballots} />;
      })}
    </>
  );
}
