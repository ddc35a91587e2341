/** A number with its noun: `1 pod`, `3 pods`. For nouns whose plural ends in s. */
export function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
