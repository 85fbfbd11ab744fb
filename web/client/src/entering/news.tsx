// Optional notices by e-mail and browser push. Neither says what it is about.
import { useState } from "preact/hooks";
import { ask, Refusal, useAsked } from "../api";
import type { AskForNewsRequestJson, NewsViewJson, PushBrowserJson } from "../gen/tavolo/api/v1/account_pb";
import { me } from "../me";
import { announce } from "../parts/announce";
import { Button, Field, Form, Refused, useSending } from "../parts/form";
import { NoticeLink } from "../parts/noticelink";
import { workerAddress } from "../worker";
import { uuid } from "../uuid";
import { type Key, spoken, t } from "../words";

// hereNoMore removes the service worker, so that a browser shows no notices for a person who has signed out.
export const hereNoMore = async (): Promise<void> =>
  void (await (await navigator.serviceWorker?.getRegistration())?.unregister());

// subscribe replaces a subscription that was made with another server key, because browsers refuse a second one.
async function subscribe(push: PushManager, key: string): Promise<PushSubscription> {
  const options = { userVisibleOnly: true, applicationServerKey: key };
  try {
    return await push.subscribe(options);
  } catch {
    await (await push.getSubscription())?.unsubscribe();
    return await push.subscribe(options);
  }
}

// inTabOfApple reports whether this is a browser tab on an iPhone or iPad, where only apps on the home screen can
// receive notices. No other system defines `standalone`.
const inTabOfApple = (): boolean =>
  (navigator as { standalone?: boolean }).standalone === false && !("PushManager" in window);

async function thisBrowser(key: string): Promise<PushBrowserJson> {
  if ((await Notification.requestPermission()) !== "granted") throw new Refusal({ key: "web/news-denied" });
  try {
    const id = uuid();
    const registered = await navigator.serviceWorker.register(workerAddress(`/worker.js?id=${id}`));
    await navigator.serviceWorker.ready;
    const { endpoint = "", keys = {} } = (await subscribe(registered.pushManager, key)).toJSON();
    return { endpoint, p256dh: keys.p256dh ?? "", auth: keys.auth ?? "", worker: id };
  } catch {
    throw new Refusal({ key: "web/news-no-browser" });
  }
}

export function News() {
  const asked = useAsked("news", (signal) => ask("AccountService/GetNews", {}, signal)),
    [changed, change] = useState<NewsViewJson | undefined>(undefined);
  const [address, set] = useState(""),
    sending = useSending(),
    view = changed ?? asked.data;
  const browser = Boolean(view?.pushKey) && !me.value?.shared && "PushManager" in window && "Notification" in window;
  const onApple = Boolean(view?.pushKey) && !me.value?.shared && inTabOfApple();
  if (!view) return null;
  if (!view.mail && !browser && !onApple && !view.ways?.length) {
    return <p>{t("web/news-none")}</p>;
  }

  const put = async (what: AskForNewsRequestJson, says: Key) => {
    change(await ask("AccountService/AskForNews", { ...what, language: spoken.value.language }));
    announce({ key: says });
  };
  return (
    <>
      <p>{t("web/news-what")}</p>
      {(view.ways ?? []).length > 0 && (
        <ul class="lines">
          {view.ways?.map((w) => (
            <li key={w.id} class="with-button">
              <div>
                <strong>{w.mail || t("web/news-browser")}</strong>
                {w.waits && <span class="under d-block">{t("web/news-waits")}</span>}
              </div>
              <Button
                look="away"
                name={t("web/news-stop-of", { what: w.mail || t("web/news-browser") })}
                onClick={() =>
                  void sending.send(async () => {
                    change(await ask("AccountService/StopNews", { id: w.id ?? "" }));
                    announce({ key: "web/news-stopped" });
                  })
                }
              >
                {t("web/news-stop")}
              </Button>
            </li>
          ))}
        </ul>
      )}
      {browser && (
        <p class="buttons">
          <Button
            look="plain"
            busy={sending.busy}
            onClick={() =>
              void sending.send(async () =>
                put({ browser: await thisBrowser(view.pushKey ?? "") }, "web/news-browser-on"),
              )
            }
          >
            {t("web/news-here")}
          </Button>
        </p>
      )}
      {onApple && <p>{t("web/news-iphone")}</p>}
      <Refused sending={sending} />
      {view.mail && (
        <Form
          action={t("web/news-mail-send")}
          label={t("web/news-mail-send")}
          check={() => (address.includes("@") ? {} : { "news-mail": { key: "web/news-mail-missing" } })}
          send={async () => {
            await put({ mail: address.trim() }, "web/news-mail-sent");
            set("");
          }}
        >
          <NoticeLink />
          <Field
            id="news-mail"
            type="email"
            label={t("web/news-mail")}
            hint={t("web/news-mail-hint")}
            value={address}
            set={set}
            max={254}
            autoComplete="email"
          />
        </Form>
      )}
    </>
  );
}
