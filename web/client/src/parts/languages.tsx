// The buttons that choose the language: in the header of every screen, and inside a fold during a session.
import { ask } from "../api";
import { me } from "../me";
import { type Key, type Language, languages, speak, spoken, t } from "../words";
import { announce } from "./announce";

export const languageNames: Record<Language, Key> = {
  it: "web/language-it",
  en: "web/language-en",
  "it-x-facile": "web/language-easy",
};

// chooseLanguage shows a language, and has the server keep it for the person and for this browser.
function chooseLanguage(language: Language): void {
  const keep = async () => {
    me.value = await ask("AccountService/SetLanguage", { language });
  };
  Promise.all([speak(language), keep()]).catch(() => announce({ key: "web/error-network" }));
}

export function LanguageList() {
  return (
    <ul class="languages">
      {languages.map((l) => (
        <li key={l}>
          <button type="button" lang={l} aria-pressed={spoken.value.language === l} onClick={() => chooseLanguage(l)}>
            {t(languageNames[l])}
          </button>
        </li>
      ))}
    </ul>
  );
}

export function Languages() {
  return (
    <nav aria-label={t("web/languages")}>
      <LanguageList />
    </nav>
  );
}
