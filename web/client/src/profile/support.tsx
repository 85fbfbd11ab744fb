// The supporter whom the person chose in one group, the signals that both see, and the people whom the person supports.
import { Accompanied, ChooseTutor, Signals, useTutoring } from "../entering/tutoring";
import { announce } from "../parts/announce";
import { named, people } from "../parts/people";
import { Loading, Problem } from "../parts/screen";
import { own } from "../typed";
import { t } from "../words";
import { type Seat, useGroup } from "./seats";
import { WhyWithheld, isWithheld } from "./withheld";

export function Support({ seat }: { seat: Seat }) {
  const asked = useGroup(seat);
  const { known, chosen } = useTutoring(seat);
  if (asked.problem) return <Problem asked={asked} />;
  if (!asked.data) return <Loading />;

  const all = people(asked.data.participants);
  const saved = (sequence: string) => {
    chosen(sequence);
    announce({ key: "web/saved" });
  };
  return (
    <section class="part">
      <h2>{own(asked.data.initiative?.title ?? "")}</h2>
      {isWithheld(seat) && <p>{t("web/withheld-support")}</p>}
      {known && <ChooseTutor id={seat.participant} of={seat} all={all} tutor={known.tutor ?? ""} chosen={saved} />}
      <Signals of={seat} tutor={known?.tutor && named(all, known.tutor)} />
      <Accompanied of={seat} all={all} who={known?.chosenBy ?? []} />
      {isWithheld(seat) && <WhyWithheld />}
    </section>
  );
}
