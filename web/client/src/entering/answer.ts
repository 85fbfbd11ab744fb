// Records the consents that people were not asked for when they signed in.
import { tell } from "../api";
import { type Member, besideName, open, research } from "./unasked";

export const nameInMinutes = "name_in_minutes",
  wordsInMinutes = "words_in_minutes";
export const askedLater = [nameInMinutes, wordsInMinutes, research, besideName];

// consentsVersion is the version of the wording. Increase it with every change of what a consent means.
export const consentsVersion = 3;

// researchVersion is the wording of the consent that names evaluators. The server has a copy in web/pages/membership.
const researchVersion = 5;

// answer records the given responses, and returns the sequence of their commit.
export async function answer(
  { workspace, initiative, mine = "" }: Omit<Member, "takesPart">,
  said: Record<string, boolean>,
): Promise<string | undefined> {
  const consents = Object.entries(said).map(([consent, given]) => ({
    participant: mine,
    consent,
    given,
    version: consent === research ? researchVersion : consentsVersion,
  }));
  const receipt = await tell("InitiativeService/StateConsents", { workspace, initiative, participant: mine, consents });

  const unasked = open.value[mine];
  if (unasked) open.value = { ...open.value, [mine]: unasked.filter((c) => !(c in said)) };
  return receipt.sequence;
}
