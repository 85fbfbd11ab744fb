// The way in, by a link or a code. A member passes through, and anyone else gives a name.
import { useEffect, useState } from "preact/hooks";
import { type Asked, ask, useAsked } from "../api";
import { Code } from "../entering/code";
import { isCode } from "../entering/coded";
import { destination } from "../entering/destination";
import { ByIcon, isIcon } from "../entering/icon";
import { Join } from "../entering/join";
import { Left } from "../entering/left";
import { Been, ByPicture, isPicture } from "../entering/return";
import { cameBack, whySignedOut } from "../entering/signedout";
import { Wait } from "../entering/wait";
import type { AskedBackJson, InvitationViewJson } from "../gen/tavolo/api/v1/account_pb";
import { me, signedIn } from "../me";
import { Notice } from "../parts/form";
import { Loaded } from "../parts/loaded";
import { Loading, Problem, Screen } from "../parts/screen";
import { address, go, secret } from "../route";
import { say, t, withWords } from "../words";
import "../entering/enter.css";

const login = () => withWords(import("../entering/passkeys"), "passkeys");

interface Props {
  back?: string | undefined;
}

export function Enter({ back }: Props) {
  const brought = secret.value;
  const account = me.value?.account;
  // A person who waits may have an account already, from another group.
  const access = `${account} ${me.value?.memberships?.map((m) => `${m.initiative} ${m.grant}`)}`;
  const [firstAccess] = useState(access);
  const hasSignedIn = Boolean(account) && access !== firstAccess;

  if (isIcon(brought)) return <ByIcon brought={brought} />;
  if (isPicture(brought))
    return (
      <Screen kind={t("web/enter-title")}>
        <ByPicture brought={brought} back={back} />
      </Screen>
    );
  return (
    <div class="way-in">
      {brought ? (
        <ByInvitation key={`${brought} ${access}`} brought={brought} back={back} hasSignedIn={hasSignedIn} />
      ) : (
        <ByCode back={back} hasSignedIn={hasSignedIn} />
      )}
    </div>
  );
}

async function lookAtCode(code: string): Promise<void> {
  await ask("AccountService/LookAtInvitation", { secret: code });
  secret.value = code;
}

// useRequest returns this device's request to be let in, until the next person at a shared device sets it aside.
function useRequest() {
  const [asideFor, setAside] = useState<AskedBackJson>();
  const request = me.value?.askedBack;
  return [request === asideFor ? undefined : request, () => setAside(request)] as const;
}

function ByCode({ back, hasSignedIn }: Props & { hasSignedIn: boolean }) {
  const [fromLogin] = useState(() => new URLSearchParams(location.search).has("state"));
  const [request, setAside] = useRequest();
  const [hasWaited] = useState(Boolean(request));
  useEffect(() => {
    if (hasWaited && hasSignedIn && me.value) cameBack(me.value, back);
  }, [hasSignedIn]);

  if (request && !fromLogin)
    return (
      <Wait request={request} back={back} setAside={setAside}>
        {request.newcomerId && (
          <details class="more">
            <summary>{t("web/wait-code")}</summary>
            <Code look={lookAtCode} />
          </details>
        )}
      </Wait>
    );
  return (
    <Screen kind={t("web/enter-title")}>
      {fromLogin && <Loaded file={login}>{(m) => <m.ByLogin cameBack={cameBack} />}</Loaded>}
      {back && !signedIn() && !whySignedOut() && (
        <Notice look="know">
          <p>{t("web/enter-needed")}</p>
        </Notice>
      )}
      <Left />
      {!me.value?.demo && <p class="lead">{t("web/enter-what")}</p>}
      <Code look={lookAtCode} />
      <p>{t("web/enter-link")}</p>
      <Been back={back} />
    </Screen>
  );
}

function ByInvitation({ brought, back, hasSignedIn }: Props & { brought: string; hasSignedIn: boolean }) {
  const asked = useAsked(brought, (signal) =>
    ask("AccountService/LookAtInvitation", { secret: brought, recogniseMember: true }, signal),
  );
  const invitation = asked.data;
  const [request, setAside] = useRequest();
  // A newcomer who waits can still come in by the room's code, or by a link of her own.
  const [earlierRequest] = useState(request?.newcomerId);
  const endsWait = earlierRequest && earlierRequest === request?.newcomerId && invitation && !invitation.waits;
  const waitsHere = request && !endsWait && (asked.problem || request.initiative === invitation?.initiative);
  const thisLink = back ?? `${address.enter()}#${brought}`;

  // A shared device, or a typed code, may be in the hands of the next person.
  const isHerOwn = hasSignedIn || !(me.value?.shared || isCode(brought));
  const passes = invitation?.member && (isHerOwn || (invitation.ended && !waitsHere));
  useEffect(() => {
    if (passes) void passThrough(invitation, back, hasSignedIn);
  }, [passes]);

  if (passes || !(invitation || asked.problem)) return <Loading />;
  if (waitsHere) return <Wait request={request} back={thisLink} setAside={setAside} />;
  if (!invitation) return <Unusable asked={asked} thisLink={thisLink} />;
  return <Join invitation={invitation} brought={brought} back={back} thisLink={thisLink} />;
}

async function passThrough(invitation: InvitationViewJson, back: string | undefined, greets: boolean): Promise<void> {
  const href = back ?? (await destination(invitation, me.value?.account));
  if (greets && me.value) return cameBack(me.value, href);

  go(href, true);
  if (location.pathname !== address.enter()) secret.value = "";
}

// Unusable offers a retry only after a broken connection, because the same invitation would be refused again.
function Unusable({ asked, thisLink }: { asked: Asked<unknown>; thisLink: string }) {
  const { problem } = asked;
  return (
    <Screen kind={t("web/enter-title")}>
      {problem?.code.startsWith("account/") ? (
        <>
          <div role="alert" class="problem">
            <p class="mb-0">{say(problem.says)}</p>
          </div>
          <p>{t("web/enter-again")}</p>
          <Code look={lookAtCode} />
          {!signedIn() && <Been back={thisLink} />}
        </>
      ) : (
        <Problem asked={asked} />
      )}
      <Left />
    </Screen>
  );
}
