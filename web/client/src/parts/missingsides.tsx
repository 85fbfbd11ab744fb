// Says how many people have not been asked for their side, and leads to the question. It names no one, because
// neighbours see the laptop.
import { address } from "../route";

interface Props {
  workspace: string;
  initiative: string;
  says: string;
  link: string;
}

export function MissingSides({ workspace, initiative, says, link }: Props) {
  const back = new URLSearchParams({ back: location.pathname + location.search });
  return (
    <p class="missing-sides">
      {says} <a href={`${address.initiative(workspace, initiative)}/people/sides?${back}`}>{link}</a>
    </p>
  );
}
