// The colours of constituencies, which are the same on every screen. No role uses them.
const colours: Record<string, string> = {
  user: "#0066cc",
  family: "#8a3ffc",
  psw: "#00838f",
  professional: "#5d4037",
  association: "#b0487d",
  citizen: "#17324d",
  director: "#857000",
  institution: "#4b0082",
  researcher: "#2b93b8",
};

// tone returns the colour of a constituency, or grey for people who did not state theirs.
export const tone = (code: string): string => colours[code] ?? "#8a8a8a";
