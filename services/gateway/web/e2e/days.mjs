// dayIn returns the day so many days from now, as yyyy-mm-dd. It is the day in Italy, as on Tavolo's pages: after
// midnight there, UTC still has the day before.
export const dayIn = (days) =>
  new Date(Date.now() + days * 86_400_000).toLocaleDateString("sv", { timeZone: "Europe/Rome" });
