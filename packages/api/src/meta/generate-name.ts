import { type Random, randomBelow } from "@sagong/base";

/**
 * Kubernetes' alphabet for generated names. It omits vowels, so that no words appear. It also omits
 * characters that look alike.
 */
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

/**
 * Encodes a hash for use in names, as Kubernetes does. Each decimal digit's character code selects
 * a letter.
 */
export function safeEncode(value: number): string {
  return encodeDigits(value, "0".charCodeAt(0));
}

/**
 * Encodes the name suffix of an endpoint slice. The digit 0 maps to the first letter of the
 * alphabet, to match the names from earlier releases.
 */
export function sliceSuffix(value: number): string {
  return encodeDigits(value, 0).slice(0, SUFFIX);
}

function encodeDigits(value: number, offset: number): string {
  return String(value).replaceAll(/\d/g, (digit) =>
    ALPHABET.charAt((offset + Number(digit)) % ALPHABET.length),
  );
}
