import { signal } from "@preact/signals";

// closingMeeting is the id of the meeting that this page is closing. Its room stays until the minutes replace the page.
export const closingMeeting = signal("");
