// The person's profile: their language and their answers. Everything else opens as a page of its own.
import type { ComponentChildren } from "preact";
import { nameInMinutes, wordsInMinutes } from "../entering/answer";
import { Forgetting, OwnData } from "../entering/forgetting";
import { News } from "../entering/news";
import { PrivateStep } from "../entering/private";
import { useSignals } from "../entering/tutoring";
import { besideName, open, research, useUnasked } from "../entering/unasked";
import { WayBack } from "../entering/wayback";
import { me, signedIn } from "../me";
import { LanguageList } from "../parts/languages";
import { Loaded } from "../parts/loaded";
import { A, Loading, Problem, Screen, Section } from "../parts/screen";
import { Answer, AnswerForm, GroupAnswers, NameForm } from "../profile/answers";
import { Devices } from "../profile/devices";
import "../profile/profile.css";
import { type Seat, ownSeats, profileAddress, useGroup } from "../profile/seats";
import { Support } from "../profile/support";
import { WhyWithheld } from "../profile/withheld";
import { address, go, route } from "../route";
import { own } from "../typed";
import { type Key, t, withWords } from "../words";

const passkeys = () => withWords(import("../entering/passkeys"), "passkeys");

// pages has the title and the content for each value of the address's parameter "show".
const pages = {
  name: ["web/answer-name", () => <NameForm />],
  side: ["web/me-capacity", (seat) => seat && <AnswerForm seat={seat} />],
  minutes: [
    "web/answer-minutes",
    (seat) => seat && <AnswerForm seat={seat} consents={[nameInMinutes, wordsInMinutes]} />,
  ],
  research: ["web/answer-research", (seat) => seat && <AnswerForm seat={seat} consents={["research"]} />],
  private: ["web/private", (seat) => seat && <PrivateQuestions key={seat.participant} seat={seat} />],
  notices: ["web/news", () => <News />],
  support: ["web/tutor", () => ownSeats().map((seat) => <Support key={seat.participant} seat={seat} />)],
  devices: ["web/me-devices", () => <SigningIn />],
  data: ["web/me-data", () => <DataRights />],
} satisfies Record<string, [Key, (seat: Seat | undefined) => ComponentChildren]>;

type Page = keyof typeof pages;
const isPage = (show: string): show is Page => Object.hasOwn(pages, show);

export function Me() {
  if (!signedIn()) {
    return (
      <Screen kind={t("web/frame-profile")}>
        <p>{t("web/me-nobody")}</p>
        <p>
          <A class="btn btn-primary" href={address.enter(address.me)}>
            {t("web/enter")}
          </A>
        </p>
      </Screen>
    );
  }

  const { show = "", seat } = route.value.screen === "me" ? route.value : {};
  if (!isPage(show)) return <Profile />;

  const [title, content] = pages[show];
  return (
    <Screen key={show} kind={t(title)}>
      <div class="narrow">{content(ownSeats().find(({ participant }) => participant === seat) ?? ownSeats()[0])}</div>
    </Screen>
  );
}

function Profile() {
  const seats = ownSeats();
  const several = seats.length > 1;
  const name = <Answer label="web/answer-name" text={own(me.value?.name ?? "")} href={profileAddress("name")} />;
  return (
    <Screen kind={t("web/frame-profile")}>
      <div class="cols profile">
        <div class="stack">
          <fieldset>
            <legend>{t("web/me-language")}</legend>
            <LanguageList />
          </fieldset>
        </div>
        <section>
          <h2>{t("web/me-answers")}</h2>
          <WhyWithheld />
          {seats.length !== 1 && <dl class="summary-list">{name}</dl>}
          {seats.map((seat) => (
            <SeatAnswers key={seat.participant} seat={seat} first={several ? undefined : name} />
          ))}
          <ul class="rows">
            <PageRow show="notices" />
            {seats.length > 0 && (
              <PageRow show="support">
                {seats.map((seat) => (
                  <SignalCount key={seat.participant} seat={seat} />
                ))}
              </PageRow>
            )}
            <PageRow show="devices" />
            <PageRow show="data" />
          </ul>
        </section>
      </div>
    </Screen>
  );
}

// PrivateQuestions asks both again if neither is open, as after a reload.
function PrivateQuestions({ seat: { workspace, initiative, participant } }: { seat: Seat }) {
  const member = { workspace, initiative, mine: participant, takesPart: true };
  const unasked = useUnasked(member);
  if (!open.value[participant]) return <Loading />;

  const due = unasked.includes(research) || unasked.includes(besideName) ? unasked : [besideName, research];
  return <PrivateStep member={member} unasked={due} done={() => go(address.initiative(workspace, initiative))} />;
}

// SeatAnswers begins with the answer `first`, or else with the group's title.
function SeatAnswers({ seat, first }: { seat: Seat; first: ComponentChildren }) {
  const asked = useGroup(seat);
  return (
    <>
      {!first && asked.data && <h3>{own(asked.data.initiative?.title ?? "")}</h3>}
      {(first || asked.data) && (
        <dl class="summary-list">
          {first}
          {asked.data && <GroupAnswers seat={seat} group={asked.data} />}
        </dl>
      )}
      {asked.problem ? <Problem asked={asked} /> : !asked.data && <Loading />}
    </>
  );
}

function PageRow({ show, children }: { show: Page; children?: ComponentChildren }) {
  return (
    <li>
      <A class="row" href={profileAddress(show)}>
        <div>
          <b>{t(pages[show][0])}</b>
          {children}
        </div>
      </A>
    </li>
  );
}

function SignalCount({ seat }: { seat: Seat }) {
  const n = useSignals(seat)?.length;
  return n ? <span class="small">{t("web/me-signals", { n })}</span> : null;
}

function SigningIn() {
  const { administers, memberships = [], login } = me.value ?? {};
  const hasDuties = administers || memberships.some(({ grant }) => grant !== "GRANT_TAKE_PART");
  return (
    <>
      <Section id="way" title={t("web/way")}>
        <WayBack />
      </Section>
      <Section id="devices" title={t("web/devices")}>
        <Devices />
      </Section>
      {hasDuties && <Loaded file={passkeys}>{(m) => <m.Passkeys />}</Loaded>}
      {login && (hasDuties || login.linked) && <Loaded file={passkeys}>{(m) => <m.LinkLogin />}</Loaded>}
    </>
  );
}

function DataRights() {
  return (
    <>
      <Section id="data" title={t("web/data")}>
        <OwnData />
        {me.value?.admitted && <WhyWithheld />}
      </Section>
      <Section id="forgetting" title={t("web/forget")}>
        <Forgetting />
      </Section>
    </>
  );
}
