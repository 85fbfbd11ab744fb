// Warnings for administrators before something fails, such as a disk that fills up or a broken backup. An empty list
// means that there are none.
import { chosen } from "../words";

export async function advised(): Promise<string[]> {
  const answer = await fetch("/v1/status", { headers: { "Accept-Language": chosen() } });
  return answer.ok ? ((await answer.json()) as { todo: string[] }).todo : [];
}
