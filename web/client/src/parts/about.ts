// Says what an outcome is about, like outcometext.About.
import type { MatterJson } from "../gen/tavolo/event/v1/decision_pb";
import { type Key, t } from "../words";

const sentences: Partial<Record<MatterJson, Key>> = {
  MATTER_GROUP: "web/outcome-about-group",
  MATTER_SERVICE: "web/outcome-about-service",
  MATTER_PLANS: "web/outcome-about-plans",
};

export function aboutWords(matter: MatterJson | undefined): string {
  const key = matter && sentences[matter];
  return key ? t(key) : "";
}
