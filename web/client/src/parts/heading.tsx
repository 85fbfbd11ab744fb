// A heading whose level follows from its context. The parts of a decision appear in a session, where the question is
// an h4, and on the decision's own page, where it is the title. Screen readers jump from heading to heading, and a
// skipped level sounds like missing content.
import { type ComponentChildren, createContext, type Ref } from "preact";
import { useContext } from "preact/hooks";

// Above is the level of the heading above.
export const Above = createContext(4);

interface Props {
  id?: string;
  class?: string;
  tabIndex?: number;
  // How many levels below that heading this one is.
  down?: 1 | 2;
  at?: Ref<HTMLHeadingElement>;
  children?: ComponentChildren;
}

export function Heading({ down = 1, at = null, class: look = "sub", ...rest }: Props) {
  const Level = `h${useContext(Above) + down}` as "h5";
  return <Level ref={at} class={look} {...rest} />;
}
