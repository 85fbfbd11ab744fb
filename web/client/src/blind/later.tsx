// Loads the option of a blind vote only on a server that offers such votes.
import { me } from "../me";
import { Loaded } from "../parts/loaded";
import { withWords } from "../words";
import type { OptionProps } from "./option";

const option = () => withWords(import("./option"), "blind");

export const Blindly = (props: OptionProps) =>
  me.value?.blindVotes ? <Loaded file={option}>{(m) => <m.BlindOption {...props} />}</Loaded> : null;
