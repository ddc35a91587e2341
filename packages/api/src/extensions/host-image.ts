/**
 * Whether the image is named `host`, with or without a tag. Such containers run as host processes,
 * and nothing is downloaded.
 */
export function isHostImage(image: string): boolean {
  return /^host(?::[\w.-]+)?$/.test(image);
}
