import { type Random, randomBelow } from "@sagong/base";

/** Kubernetes' alphabet. It has no vowels, so that no words appear, and no characters that look alike. */
const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
const SUFFIX = 5;
const MAX_BASE = 63 - SUFFIX;

/** Returns `base`, shortened if necessary, followed by five random characters. */
export function generateName(base: string, random: Random): string {
  return base.slice(0, MAX_BASE) + randomSuffix(random);
}

function randomSuffix(random: Random, length: number = SUFFIX): string {
  let text = "";
  for (let i = 0; i < length; i++) text += ALPHABET.charAt(randomBelow(random, ALPHABET.length));
  return text;
}

/** A hash as Kubernetes writes it in names: each decimal digit becomes a letter, chosen by its character code. */
export function safeEncode(value: number): string {
  return encodeDigits(value, "0".charCodeAt(0));
}

/**
 * The suffix for the name of an endpoint slice. The digit 0 maps to the first letter of the
 * alphabet, because released versions name slices this way.
 */
export function sliceSuffix(value: number): string {
  return encodeDigits(value, 0).slice(0, SUFFIX);
}

function encodeDigits(value: number, offset: number): string {
  return String(value).replaceAll(/\d/g, (digit) =>
    ALPHABET.charAt((offset + Number(digit)) % ALPHABET.length),
  );
}
