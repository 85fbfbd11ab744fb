// A facilitator's questions about those who arrive, on her start page and in a meeting (docs/rules/ownership.md, 8).
import { useState } from "preact/hooks";
import { ask, useAsked } from "../api";
import type { ListArrivalsResponseJson, SeatClaimJson } from "../gen/tavolo/api/v1/arrival_pb";
import { announce } from "../parts/announce";
import { Button, Refused, Select, useSending } from "../parts/form";
import { type People, named, people, someone } from "../parts/people";
import { Problem } from "../parts/screen";
import { Settle } from "../parts/settle";
import { own } from "../typed";
import { type Key, day, dayAndTime, t } from "../words";
import { Newcomers, admit, asksToFacilitate } from "./newcomers";
import "./cards.css";

interface Props {
  group: { workspace: string; initiative: string };
  done?: (() => void) | undefined;
}

interface ListProps extends Props {
  list: ListArrivalsResponseJson;
}

interface ArrivalsProps extends ListProps {
  title: string | undefined;
  withoutDoubles?: boolean;
}

// Letting in and merging both give a seat to a phone, so they have the same warnings.
function warningAbout(seat: string | undefined, list: ListArrivalsResponseJson): Key | undefined {
  const { claims = [], doubles = [], members = [] } = list;
  const wanted = [...claims.map((claim) => claim.participant), ...doubles.map((double) => double.with)];
  if (seat && wanted.filter((other) => other === seat).length > 1) return "web/arrival-contested";
  return members.find((m) => m.participant === seat)?.hasDevice ? "web/arrival-has-device" : undefined;
}

// A card that moves into the place of an answered one ignores the second half of a double tap.
export function Arrivals({ title, withoutDoubles, ...props }: ArrivalsProps) {
  const { claims = [], newcomers = [], members } = props.list;
  const doubles = withoutDoubles ? [] : (props.list.doubles ?? []);
  const groupName = title && <p class="small">{own(title)}</p>;
  const singly = newcomers.filter((n) => n.contested || asksToFacilitate(n));
  const together = newcomers.filter((n) => !singly.includes(n));
  const batches = [together, ...singly.map((n) => [n])].filter((batch) => batch.length > 0);
  const shown = newcomers.map((n) => n.newcomerId).join();
  return (
    <>
      {batches.map((batch) => (
        <div key={batch === together ? "together" : batch[0]?.newcomerId} class="waiting-card">
          {groupName}
          <Settle by={shown}>
            <Newcomers group={props.group} waiting={batch} done={props.done} />
          </Settle>
        </div>
      ))}
      {claims.map((claim, i) => (
        <div key={claim.returnId} class="waiting-card">
          {groupName}
          <Settle by={`${shown} ${i}`}>
            <Claim {...props} claim={claim} />
          </Settle>
        </div>
      ))}
      {doubles.map((double, i) => (
        <div key={`${double.participant} ${double.with}`} class="waiting-card">
          {groupName}
          <Settle by={`${shown} ${claims.length + i}`}>
            <Double {...props} double={double} all={people(members)} warning={warningAbout(double.with, props.list)} />
          </Settle>
        </div>
      ))}
    </>
  );
}

// ArrivalsInMeeting reads again whenever `waiting` changes. The meeting has its own list of doubles.
export function ArrivalsInMeeting({ group, waiting }: Props & { waiting: string }) {
  const asked = useAsked(waiting, (signal) => ask("AccountService/ListArrivals", group, signal));
  if (!asked.data) return <Problem asked={asked} />;
  return <Arrivals group={group} list={asked.data} title={undefined} withoutDoubles />;
}

function Claim({ group, list, claim, done }: ListProps & { claim: SeatClaimJson }) {
  const { returnId = "", name = "", at = "", contested, newcomerId = "" } = claim;
  const [chosen, choose] = useState("");
  const sending = useSending();
  const seat = claim.participant || chosen;
  const warning = contested ? "web/arrival-contested" : warningAbout(seat, list);

  const answer = (participant: string) =>
    void sending.send(async () => {
      await ask("AccountService/ConfirmReturn", { ...group, returnId, participant });
      announce({ key: participant ? "web/arrival-admitted" : "web/arrival-refused", with: { name } });
      done?.();
    });
  const admitAsNamesake = () =>
    void sending.send(async () => {
      await admit(group, [claim]);
      done?.();
    });

  return (
    <>
      <p>
        <b>{t("web/waiting-kind-return", { name })}</b>
      </p>
      <p class="small">{t("web/arrival-check", { name, when: dayAndTime(at) })}</p>
      {warning && <p class="notice bad">{t(warning, { name })}</p>}
      {!claim.participant && (
        <Select
          id={`claim-${returnId}`}
          label={t("web/waits-person")}
          value={chosen}
          set={choose}
          options={someone(list.members ?? [], "web/room-choose")}
        />
      )}
      <div class="acts">
        <Button look="plain" busy={sending.busy} disabled={!seat} onClick={() => answer(seat)}>
          {t("web/arrival-admit")}
        </Button>
        <Button look="plain" busy={sending.busy} onClick={() => answer("")}>
          {t("web/arrival-refuse", { name })}
        </Button>
      </div>
      {newcomerId && (
        <details class="more">
          <summary>{t("web/arrival-namesake")}</summary>
          {asksToFacilitate(claim) && <p class="notice bad">{t("web/newcomer-facilitates", { name })}</p>}
          <Button look="plain" busy={sending.busy} onClick={admitAsNamesake}>
            {t("web/arrival-namesake-admit")}
          </Button>
        </details>
      )}
      <Refused sending={sending} />
    </>
  );
}

interface DoubleProps extends Props {
  double: { participant?: string; with?: string; at?: string };
  all: People;
  warning?: Key | undefined;
}

export const doubleQuestion = ({ double, all }: Omit<DoubleProps, "group">): string =>
  t("web/waiting-kind-twice", { one: named(all, double.participant), other: named(all, double.with) });

export function Double({ group, double, all, warning, done }: DoubleProps) {
  const { participant = "", with: earlier = "", at } = double;
  const sending = useSending();
  const answer = (isSame: boolean) =>
    void sending.send(async () => {
      if (isSame) await ask("AccountService/MergeSeats", { ...group, participant, with: earlier });
      else await ask("AccountService/SplitSeats", { ...group, participant, from: earlier });
      announce({ key: isSame ? "web/twice-merged" : "web/twice-split" });
      done?.();
    });

  return (
    <>
      <p>
        <b>{doubleQuestion({ double, all })}</b>
      </p>
      {at && <p class="small">{t("web/twice-since", { day: day(at), name: named(all, earlier) })}</p>}
      {warning && <p class="notice bad">{t(warning, { name: named(all, earlier) })}</p>}
      <div class="acts">
        <Button look="plain" busy={sending.busy} onClick={() => answer(true)}>
          {t("web/twice-one")}
        </Button>
        <Button look="plain" busy={sending.busy} onClick={() => answer(false)}>
          {t("web/twice-two")}
        </Button>
      </div>
      <Refused sending={sending} />
    </>
  );
}
