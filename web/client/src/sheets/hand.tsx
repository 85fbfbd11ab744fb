// The vote of one person, inside a fieldset of the class hands-of.
import "./hand.css";

interface Props<Choice> {
  name: string;
  options: [Choice, label: string][];
  value: Choice | undefined;
  set: (choice: Choice) => void;
}

export function Hand<Choice extends string>({ name, options, value, set }: Props<Choice>) {
  return (
    <div>
      {options.map(([choice, label]) => (
        <label key={choice}>
          <input type="radio" name={name} checked={value === choice} onChange={() => set(choice)} />
          {label}
        </label>
      ))}
    </div>
  );
}
