// The warning for a person who signs in on a device that another person has marked as shared.
import { me } from "../me";
import { t } from "../words";

export const SharedHere = () => (me.value?.shared ? <p class="hint">{t("web/shared-here")}</p> : null);
