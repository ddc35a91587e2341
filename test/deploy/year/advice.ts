/** Finds the commands that an output tells the user to type. Pure. */

/** A command follows "see", "run" or a colon, or stands in backticks. It ends with its sentence. */
const COMMAND = /(?:\b[Ss]ee:? |\brun |: |`)sagong ([a-z].*?)(?=`|[.,;](?: |$)|$)/gm;

export function findAdvice(output: string): readonly (readonly string[])[] {
  const lines = new Set([...output.matchAll(COMMAND)].map(([, line = ""]) => line));
  return [...lines].map((line) => line.split(" "));
}

/** Whether the command only reads. The user types these whenever they are printed. */
export function isQuestion(words: readonly string[]): boolean {
  return /^(?:(?:deploy )?why|backup list|releases|get)\b/.test(words.join(" "));
}

export function isRestore(words: readonly string[]): boolean {
  return words.join(" ").startsWith("backup restore");
}
