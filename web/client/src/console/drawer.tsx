// A part of the console that the menu opens, and that stays open until it is closed.
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { Button } from "../parts/form";
import type { useOpened } from "../parts/opened";
import { type Key, t } from "../words";

export type DrawerName = "more" | "decisions";
export type DrawerState = ReturnType<typeof useOpened>;

export const drawerTitles: Record<DrawerName, Key> = {
  more: "web/console-more",
  decisions: "web/console-details",
};

interface Props {
  name: DrawerName;
  state: DrawerState;
  children: ComponentChildren;
}

// Drawer takes the focus when it opens, and gives it to the menu when it closes.
export function Drawer({ name, state: [open, setOpen], children }: Props) {
  const wasOpen = useRef(open);
  const id = `hide-${name}`;
  useEffect(() => {
    if (open !== wasOpen.current) document.getElementById(open ? id : "console-menu")?.focus();
    wasOpen.current = open;
  }, [open]);

  if (!open) return null;
  return (
    <div class="console-drawer">
      <Button
        id={id}
        look="small"
        name={`${t("web/console-hide")}: ${t(drawerTitles[name])}`}
        onClick={() => setOpen(false)}
      >
        {t("web/console-hide")}
      </Button>
      {children}
    </div>
  );
}
