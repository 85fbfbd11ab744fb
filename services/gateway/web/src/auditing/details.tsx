// Closed sections on the pages of evaluators.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { t } from "../words";

// Details is a closed section. Its content is rendered, and so loaded, when the reader first opens it. An address
// with its id as the fragment opens it too.
export function Details({ id, title, children }: { id: string; title: string; children: ComponentChildren }) {
  const [wasOpened, setWasOpened] = useState(false);
  const section = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    if (location.hash !== `#${id}` || !section.current) return;
    section.current.open = true;
    section.current.scrollIntoView();
  }, [id]);
  return (
    <div class="details">
      <details ref={section} onToggle={() => setWasOpened(true)}>
        <summary id={id}>{title}</summary>
        {wasOpened && children}
      </details>
    </div>
  );
}

// Codes is the only section that shows the version of the role rules, and that of the list of areas if a page uses one.
export function Codes({ rules = "", areaList }: { rules: string | undefined; areaList?: string | false }) {
  return (
    <Details id="codes" title={t("web/codes")}>
      <p>
        {t("web/codes-rules")} <code>{rules}</code>
      </p>
      {areaList && (
        <p>
          {t("web/codes-areas")} <code>{areaList}</code>
        </p>
      )}
    </Details>
  );
}
