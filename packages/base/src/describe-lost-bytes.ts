/**
 * Node.js puts U+FFFD for each byte of an argument or a variable that is not UTF-8. So does npm,
 * before it starts us. The bytes are lost then, and the text would name another key or file.
 *
 * Returns the reason to refuse `text`, or undefined. It does not show the text, which may be secret.
 */
export function describeLostBytes(subject: string, text: string | undefined): string | undefined {
  if (!text?.includes("\uFFFD")) return undefined;
  return `${subject} has bytes that are not UTF-8, or the character U+FFFD that replaces them`;
}
