// What a browser does slowly the first time and at once afterwards: reading its tables of dates and numbers, and what this site keeps. Done here while the line
// still brings the rest; it changes nothing but when. On a slow phone this is a tenth of the time until the room can be used.
new Intl.DateTimeFormat("it", { dateStyle: "long", timeStyle: "short", timeZone: "Europe/Rome" }).format(0);
new Intl.NumberFormat("it").format(1);
new Intl.PluralRules("it").select(1);
try {
  localStorage.getItem("tavolo-language");
} catch {
  // a browser that keeps nothing
}
