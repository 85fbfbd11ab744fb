// The receipt of a secret ballot.
import { t } from "../words";

// codeOf returns the first 16 characters of a receipt in groups of four, so that people can compare it by eye.
export const codeOf = (receipt: string): string => (receipt.slice(0, 16).match(/.{4}/g) ?? []).join(" ");

export function OwnReceipt({ receipt }: { receipt: string }) {
  return (
    <details class="fold">
      <summary>{t("web/secret-receipt")}</summary>
      <p>
        <code>{codeOf(receipt)}</code>
      </p>
      <p>{t("web/secret-receipt-what")}</p>
    </details>
  );
}
