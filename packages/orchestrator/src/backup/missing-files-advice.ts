/** `claims` is a list of `NAMESPACE/CLAIM`. */
export function missingFilesAdvice(claims: string): string {
  return `The pods of these claims wait for their files: ${claims}. Restore them or give them up: sagong why pods -A shows the commands.`;
}
