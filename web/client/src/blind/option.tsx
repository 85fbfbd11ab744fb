// The option to hold a secret vote as a blind one.
import { Check } from "../parts/form";
import { t } from "../words";

export interface OptionProps {
  id: string;
  value: boolean;
  set: (value: boolean) => void;
}

export const BlindOption = (props: OptionProps) => (
  <Check {...props} label={t("web/blind-vote")} hint={t("web/blind-what")} />
);
