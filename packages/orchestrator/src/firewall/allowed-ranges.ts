/** The ranges that an operator admits to a machine with `--firewall`. Pure. */
import { parseRange, rangeText } from "@sagong/api/meta";

/** Annotation of the machine's own node. Its value has the format of `--firewall-allow`. */
export const FIREWALL_ALLOW = "sagong.dev/firewall-allow";

export const ADMISSION_COMMAND: string = `sagong annotate nodes --all --overwrite ${FIREWALL_ALLOW}=ADDRESS`;

/** The cure for a join that gets no answer. */
export const ADMISSION_ADVICE: string = `A cluster of \`sagong init\` is closed, so admit this machine's address there first: ${ADMISSION_COMMAND}`;

export interface AllowedRanges {
  /** In canonical notation, which is safe in a rule. */
  readonly ranges: readonly string[];
  readonly invalid: readonly string[];
}

/** Parses comma-separated addresses and ranges. */
export function parseAllowedRanges(text: string): AllowedRanges {
  const ranges: string[] = [];
  const invalid: string[] = [];
  for (const word of text.split(",").map((one) => one.trim())) {
    const range = parseRange(word) ?? parseRange(`${word}/${word.includes(":") ? 128 : 32}`);
    if (range) ranges.push(rangeText(range));
    else if (word !== "") invalid.push(word);
  }
  return { ranges, invalid };
}
